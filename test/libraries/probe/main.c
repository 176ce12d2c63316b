/*
 * A client of corosync's libraries that is steered through stdin. Each line names a function and its arguments; the answer is the
 * result with the data that came back, and ends with a line that has only a dot. Two more commands exist: `round_trip`, and
 * `callbacks`, which dispatches on all connections whose name does not begin with a capital letter.
 */
#include "probe.h"
#include <ctype.h>

#define MOST_WORDS 8
#define MOST_HANDLES 256
/* Longer data is printed as its length and a checksum. */
#define MOST_PRINTED 64

char *words[MOST_WORDS];
dispatcher dispatching;

static struct slot {
  uint64_t value;
  char *name;
  dispatcher dispatch;
} slots[MOST_HANDLES];
static int slot_count;
static bool is_answered;

static struct slot *slot_of(const char *name) {
  for (int i = 0; i < slot_count; i++) {
    if (strcmp(slots[i].name, name) == 0) return &slots[i];
  }
  if (slot_count == MOST_HANDLES) abort();
  slots[slot_count] = (struct slot){.value = 0x123400005678, .name = strdup(name)};
  return &slots[slot_count++];
}

uint64_t *handle(int word) { return &slot_of(words[word])->value; }

uint64_t *connection(dispatcher dispatch) {
  slot_of(words[1])->dispatch = dispatch;
  return handle(1);
}

char *text(int word) {
  char *given = words[word];
  if (strcmp(given, "null") == 0) return NULL;
  if (strcmp(given, "empty") == 0) return "";
  if (given[0] == '\0' || given[1] != '*') return given;
  size_t length = strtoul(given + 2, NULL, 10);
  return memset(calloc(length + 1, 1), given[0], length);
}

uint64_t number(int word) { return strtoull(words[word], NULL, 0); }

bool result(cs_error_t error) {
  is_answered = true;
  printf("\n%s", cs_strerror(error));
  return error == CS_OK;
}

void callback(uint64_t connection, const char *what) {
  for (int i = 0; i < slot_count; i++) {
    if (slots[i].dispatch != dispatching || slots[i].value != connection) continue;
    printf("\n%s %s", slots[i].name, what);
  }
}

void print_bytes(const void *bytes, size_t length) {
  const unsigned char *all = bytes;
  if (length > MOST_PRINTED) {
    uint32_t sum = 0;
    for (size_t i = 0; i < length; i++) sum = sum * 31 + all[i];
    printf(" <%zu bytes, sum %08x>", length, sum);
    return;
  }
  printf(" \"");
  for (size_t i = 0; i < length; i++) printf(isprint(all[i]) ? "%c" : "\\x%02x", all[i]);
  printf("\"");
}

void print_nodes(const char *label, uint32_t count, const uint32_t *nodes) {
  printf(" %s=[", label);
  for (uint32_t i = 0; i < count; i++) printf(i == 0 ? "%u" : " %u", nodes[i]);
  printf("]");
}

void print_ring(uint32_t node, uint64_t sequence) { printf(" ring=%u.%" PRIu64, node, sequence); }

static void deliver_callbacks(void) {
  for (int i = 0; i < slot_count; i++) {
    dispatching = slots[i].dispatch;
    if (dispatching == NULL || isupper(slots[i].name[0])) continue;
    dispatching(slots[i].value, CS_DISPATCH_ALL);
  }
}

static void call(void) {
  is_answered = false;
  call_cfg();
  call_cmap();
  call_cpg();
  call_quorum();
  call_votequorum();
  if (is_answered) return;
  fprintf(stderr, "the probe does not know %s\n", words[0]);
  exit(2);
}

int main(void) {
  char line[1024];
  while (fgets(line, sizeof line, stdin) != NULL) {
    for (int i = 0; i < MOST_WORDS; i++) words[i] = strtok(i == 0 ? line : NULL, " \n") ?: "";
    if (strcmp(words[0], "callbacks") == 0) deliver_callbacks();
    else if (strcmp(words[0], "round_trip") == 0) round_trip();
    else call();
    printf("\n.\n");
    fflush(stdout);
  }
}
