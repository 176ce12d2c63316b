/* The calls of libquorum and libvotequorum. */
#include "probe.h"
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

static void on_quorum_v0(quorum_handle_t h, uint32_t quorate, uint64_t sequence, uint32_t count,
                         uint32_t *members) {
  callback(h, "quorum");
  printf(" quorate=%u", quorate);
  print_ring(0, sequence);
  print_nodes("members", count, members);
}

static void on_quorum_v1(quorum_handle_t h, uint32_t quorate, struct quorum_ring_id ring,
                         uint32_t count, const uint32_t *members) {
  callback(h, "quorum");
  printf(" quorate=%u", quorate);
  print_ring(ring.nodeid, ring.seq);
  print_nodes("members", count, members);
}

static void on_nodes(quorum_handle_t h, struct quorum_ring_id ring, uint32_t count,
                     const uint32_t *members, uint32_t joined_count, const uint32_t *joined,
                     uint32_t left_count, const uint32_t *left) {
  callback(h, "nodes");
  print_ring(ring.nodeid, ring.seq);
  print_nodes("members", count, members);
  print_nodes("joined", joined_count, joined);
  print_nodes("left", left_count, left);
}

void call_quorum(void) {
  quorum_callbacks_t callbacks = {on_quorum_v0};
  quorum_model_v0_data_t v0 = {.quorum_notify_fn = on_quorum_v0};
  quorum_model_v1_data_t v1 = {.quorum_notify_fn = on_quorum_v1, .nodelist_notify_fn = on_nodes};
  void *model = number(2) == QUORUM_MODEL_V0 ? (void *)&v0 : &v1;
  uint32_t type;
  int quorate;
  CONNECTION_CALLS(quorum);
  CONTEXT_CALLS(quorum);
  CALL(quorum_initialize, connection(quorum_dispatch), &callbacks, &type) printf(" type=%u", type);
  CALL(quorum_model_initialize, connection(quorum_dispatch), number(2), model, &type, (void *)7) {
    printf(" type=%u", type);
  }
  CALL(quorum_getquorate, H, &quorate) printf(" %d", quorate);
  CALL(quorum_trackstart, H, number(2));
  CALL(quorum_trackstop, H);
}

/* The ring of the last callback, for polls. */
static votequorum_ring_id_t last_ring;

static void on_votes(votequorum_handle_t h, uint64_t context, uint32_t quorate, uint32_t count,
                     votequorum_node_t nodes[]) {
  callback(h, "quorum");
  printf(" context=%" PRIu64 " quorate=%u node:state", context, quorate);
  for (uint32_t i = 0; i < count; i++) printf(" %u:%u", nodes[i].nodeid, nodes[i].state);
}

static void on_expected(votequorum_handle_t h, uint64_t context, uint32_t votes) {
  callback(h, "expected");
  printf(" context=%" PRIu64 " votes=%u", context, votes);
}

static void on_voters(votequorum_handle_t h, uint64_t context, votequorum_ring_id_t ring,
                      uint32_t count, uint32_t members[]) {
  last_ring = ring;
  callback(h, "nodes");
  printf(" context=%" PRIu64, context);
  print_ring(ring.nodeid, ring.seq);
  print_nodes("members", count, members);
}

static void print_info(const struct votequorum_info *info) {
  printf(" node=%u state=%u votes=%u expected=%u highest=%u total=%u quorum=%u flags=%u device=%u",
         info->node_id, info->node_state, info->node_votes, info->node_expected_votes,
         info->highest_expected, info->total_votes, info->quorum, info->flags, info->qdevice_votes);
  print_bytes(info->qdevice_name, strnlen(info->qdevice_name, sizeof info->qdevice_name));
}

void call_votequorum(void) {
  votequorum_callbacks_t callbacks = {on_votes, on_expected, on_voters};
  struct votequorum_info info = {0};
  /* The last argument of a poll is added to the number of the ring. */
  votequorum_ring_id_t ring = {last_ring.nodeid, last_ring.seq + number(4)};
  CONNECTION_CALLS(votequorum);
  CONTEXT_CALLS(votequorum);
  CALL(votequorum_initialize, connection(votequorum_dispatch), &callbacks);
  CALL(votequorum_getinfo, H, number(2), &info) print_info(&info);
  CALL(votequorum_setexpected, H, number(2));
  CALL(votequorum_setvotes, H, number(2), number(3));
  CALL(votequorum_trackstart, H, number(2), number(3));
  CALL(votequorum_trackstop, H);
  CALL(votequorum_qdevice_register, H, text(2));
  CALL(votequorum_qdevice_unregister, H, text(2));
  CALL(votequorum_qdevice_update, H, text(2), text(3));
  CALL(votequorum_qdevice_poll, H, text(2), number(3), ring);
  CALL(votequorum_qdevice_master_wins, H, text(2), number(3));
}
