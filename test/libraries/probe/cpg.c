/* The calls of libcpg. */
#include "probe.h"
#include <corosync/cpg.h>
#include <sys/uio.h>
#include <unistd.h>

static struct cpg_name *group_of(const char *name) {
  static struct cpg_name group;
  if (name == NULL) return NULL;
  group = (struct cpg_name){.length = strlen(name)};
  memcpy(group.value, name, strnlen(name, sizeof group.value));
  return &group;
}

static void print_processes(const char *label, const struct cpg_address *list, size_t count) {
  printf(" %s=[", label);
  for (size_t i = 0; i < count; i++) {
    printf("%s%u/pid%u:%u", i == 0 ? "" : " ", list[i].nodeid, list[i].pid, list[i].reason);
  }
  printf("]");
}

static void on_message(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid,
                       void *data, size_t length) {
  callback(h, "message");
  print_bytes(group->value, group->length);
  printf(" from %u/pid%u", node, pid);
  print_bytes(data, length);
}

static void on_group(cpg_handle_t h, const struct cpg_name *group,
                     const struct cpg_address *members, size_t count,
                     const struct cpg_address *left, size_t left_count,
                     const struct cpg_address *joined, size_t joined_count) {
  callback(h, "group");
  print_bytes(group->value, group->length);
  print_processes("members", members, count);
  print_processes("left", left, left_count);
  print_processes("joined", joined, joined_count);
}

static void on_ring(cpg_handle_t h, struct cpg_ring_id ring, uint32_t count,
                    const uint32_t *members) {
  callback(h, "ring");
  print_ring(ring.nodeid, ring.seq);
  print_nodes("members", count, members);
}

/* Returns the words from the third on as the parts of a message. */
static struct iovec *parts(void) {
  static struct iovec all[2];
  for (int i = 0; i < 2; i++) all[i] = (struct iovec){text(3 + i), strlen(text(3 + i))};
  return all;
}

/* Returns the buffer that the second word names, filled with the fourth. */
static void *filled_buffer(void) { return memcpy((void *)*handle(2), text(4), strlen(text(4))); }

static void print_entry(const struct cpg_iteration_description_t *entry) {
  print_bytes(entry->group.value, entry->group.length);
  printf(" %u/pid%u", entry->nodeid, entry->pid);
}

/* Prints the entries that an iteration has left. */
static cs_error_t cpg_iteration_rest(cpg_iteration_handle_t iteration) {
  struct cpg_iteration_description_t entry;
  cs_error_t error;
  while ((error = cpg_iteration_next(iteration, &entry)) == CS_OK) {
    printf("\nentry");
    print_entry(&entry);
  }
  return error;
}

void call_cpg(void) {
  cpg_callbacks_t callbacks = {on_message, on_group};
  cpg_model_v1_data_t model = {CPG_MODEL_V1, on_message, on_group, on_ring, number(3)};
  struct cpg_address members[CPG_MEMBERS_MAX] = {0};
  int count = CPG_MEMBERS_MAX;
  struct cpg_iteration_description_t entry = {0};
  cpg_flow_control_state_t flow;
  uint32_t value;
  CONNECTION_CALLS(cpg);
  CONTEXT_CALLS(cpg);
  CALL(cpg_initialize, connection(cpg_dispatch), &callbacks);
  CALL(cpg_model_initialize, connection(cpg_dispatch), number(2), (void *)&model, (void *)7);
  CALL(cpg_max_atomic_msgsize_get, H, &value) printf(" %u", value);
  CALL(cpg_local_get, H, &value) printf(" %u", value);
  CALL(cpg_flow_control_state_get, H, &flow) printf(" %u", flow);
  CALL(cpg_join, H, group_of(text(2)));
  CALL(cpg_leave, H, group_of(text(2)));
  CALL(cpg_mcast_joined, H, number(2), parts(), words[4][0] == '\0' ? 1 : 2);
  CALL(cpg_membership_get, H, group_of(text(2)), members, &count) {
    printf(" members=[");
    /* The reason is not defined in this list. */
    for (int i = 0; i < count; i++) printf(i == 0 ? "%u/pid%u" : " %u/pid%u", members[i].nodeid, members[i].pid);
    printf("]");
  }
  CALL(cpg_zcb_alloc, H, number(3), (void **)handle(2));
  CALL(cpg_zcb_free, H, (void *)*handle(2));
  CALL(cpg_zcb_mcast_joined, H, number(3), filled_buffer(), strlen(text(4)));
  CALL(cpg_iteration_initialize, H, number(3), group_of(text(4)), handle(2));
  CALL(cpg_iteration_finalize, H);
  CALL(cpg_iteration_next, H, &entry) print_entry(&entry);
  CALL(cpg_iteration_rest, H);
}

static bool is_back;
static uint32_t ring_size;
static uint32_t ring_members[CPG_MEMBERS_MAX];

static void on_return(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid,
                      void *data, size_t length) {
  if (pid == (uint32_t)getpid()) is_back = true;
}

static void note_ring(cpg_handle_t h, struct cpg_ring_id ring, uint32_t count,
                      const uint32_t *members) {
  ring_size = count;
  memcpy(ring_members, members, count * sizeof *members);
}

#define UNTIL_OK(call) while ((call) != CS_OK) usleep(10000)

void round_trip(void) {
  static cpg_handle_t h;
  if (h == 0) {
    cpg_model_v1_data_t model = {CPG_MODEL_V1, on_return, NULL, note_ring, 1};
    UNTIL_OK(cpg_model_initialize(&h, CPG_MODEL_V1, (void *)&model, NULL));
    UNTIL_OK(cpg_join(h, group_of("witness")));
  }
  is_back = false;
  cs_error_t error;
  while ((error = cpg_mcast_joined(h, CPG_TYPE_AGREED, &(struct iovec){"", 1}, 1)) == CS_ERR_TRY_AGAIN) {
    usleep(10000);
  }
  while (error == CS_OK && !is_back) error = cpg_dispatch(h, CS_DISPATCH_ONE);
  if (result(error)) print_nodes("members", ring_size, ring_members);
}
