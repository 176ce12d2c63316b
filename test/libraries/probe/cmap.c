/* The calls of libcmap. */
#include "probe.h"
#include <corosync/cmap.h>

static void print_value(const char *label, struct cmap_notify_value value) {
  printf(" %s=%u", label, value.type);
  print_bytes(value.data, value.len);
}

static void on_change(cmap_handle_t h, cmap_track_handle_t track, int32_t event, const char *key,
                      struct cmap_notify_value after, struct cmap_notify_value before, void *name) {
  callback(h, name);
  printf(" event=%d %s", event, key);
  print_value("new", after);
  print_value("old", before);
}

/* The two calls for one type of number. */
#define NUMBER_CALLS(name, type, format)                         \
  type name##_value;                                             \
  CALL(cmap_set_##name, H, text(2), strtold(words[3], NULL));    \
  CALL(cmap_get_##name, H, text(2), &name##_value) printf(" %" format, name##_value)

static void call_typed(void) {
  char *string;
  NUMBER_CALLS(int8, int8_t, PRId8);
  NUMBER_CALLS(uint8, uint8_t, PRIu8);
  NUMBER_CALLS(int16, int16_t, PRId16);
  NUMBER_CALLS(uint16, uint16_t, PRIu16);
  NUMBER_CALLS(int32, int32_t, PRId32);
  NUMBER_CALLS(uint32, uint32_t, PRIu32);
  NUMBER_CALLS(int64, int64_t, PRId64);
  NUMBER_CALLS(uint64, uint64_t, PRIu64);
  NUMBER_CALLS(float, float, "g");
  NUMBER_CALLS(double, double, "g");
  CALL(cmap_set_string, H, text(2), text(3));
  CALL(cmap_get_string, H, text(2), &string) print_bytes(string, strlen(string));
}

/* Prints the keys that an iteration has left, with their types. */
static cs_error_t cmap_iter_rest(cmap_handle_t h, cmap_iter_handle_t iteration) {
  char key[CMAP_KEYNAME_MAXLEN + 1];
  size_t length;
  cmap_value_types_t type;
  cs_error_t error;
  while ((error = cmap_iter_next(h, iteration, key, &length, &type)) == CS_OK) {
    printf("\n%s type=%u", key, type);
  }
  return error;
}

void call_cmap(void) {
  static char buffer[1 << 20];
  /* For cmap_get, the third word is the size of the buffer; without it there is no buffer. */
  size_t length = number(3);
  void *value = words[3][0] == '\0' ? NULL : buffer;
  cmap_value_types_t type;
  CONNECTION_CALLS(cmap);
  CONTEXT_CALLS(cmap);
  call_typed();
  CALL(cmap_initialize, connection(cmap_dispatch));
  CALL(cmap_initialize_map, connection(cmap_dispatch), number(2));
  CALL(cmap_set, H, text(2), text(3), number(4), number(5));
  CALL(cmap_get, H, text(2), value, &length, &type) {
    printf(" type=%u length=%zu", type, length);
    if (value != NULL) print_bytes(value, length);
  }
  CALL(cmap_delete, H, text(2));
  CALL(cmap_inc, H, text(2));
  CALL(cmap_dec, H, text(2));
  CALL(cmap_iter_init, H, text(3), handle(2));
  CALL(cmap_iter_next, H, *handle(2), buffer, &length, &type) {
    printf(" %s type=%u length=%zu", buffer, type, length);
  }
  CALL(cmap_iter_rest, H, *handle(2));
  CALL(cmap_iter_finalize, H, *handle(2));
  CALL(cmap_track_add, H, text(3), number(4), on_change, strdup(words[2]), handle(2));
  CALL(cmap_track_delete, H, *handle(2));
}
