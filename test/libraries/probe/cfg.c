/* The calls of libcfg. */
#include "probe.h"
#include <netdb.h>
#include <netinet/in.h>

#include <corosync/cfg.h>

static void on_shutdown(corosync_cfg_handle_t h, corosync_cfg_shutdown_flags_t flags) {
  callback(h, "shutdown");
  printf(" flags=%u", flags);
}

static void print_status(const struct corosync_cfg_node_status_v1 *node) {
  printf(" version=%u node=%u reachable=%u remote=%u external=%u onwire=%u,%u,%u", node->version,
         node->nodeid, node->reachable, node->remote, node->external, node->onwire_min,
         node->onwire_max, node->onwire_ver);
  for (int i = 0; i < CFG_MAX_LINKS; i++) {
    const struct corosync_knet_link_status_v1 *link = &node->link_status[i];
    if (!link->enabled && link->src_ipaddr[0] == '\0') continue;
    /* The MTU is left out: it changes while it is being measured. */
    printf("\nlink %d enabled=%u connected=%u dynamic=%u from \"%s\" to \"%s\"", i, link->enabled,
           link->connected, link->dynconnected, link->src_ipaddr, link->dst_ipaddr);
  }
}

static void print_address(const corosync_cfg_node_address_t *address) {
  char host[NI_MAXHOST] = "none";
  getnameinfo((const void *)address->address, address->address_length, host, sizeof host, NULL, 0,
              NI_NUMERICHOST);
  printf(" %s", host);
}

void call_cfg(void) {
  corosync_cfg_callbacks_t callbacks = {on_shutdown};
  struct corosync_cfg_node_status_v1 status = {0};
  corosync_cfg_node_address_t addresses[CFG_MAX_LINKS] = {0};
  unsigned int node;
  int count;
  CONNECTION_CALLS(corosync_cfg);
  CALL(corosync_cfg_initialize, connection(corosync_cfg_dispatch), &callbacks);
  CALL(corosync_cfg_local_get, H, &node) printf(" %u", node);
  CALL(corosync_cfg_node_status_get, H, number(2), number(3), &status) print_status(&status);
  CALL(corosync_cfg_get_node_addrs, H, number(2), number(3), &count, addresses) {
    printf(" count=%d", count);
    for (int i = 0; i < count && i < CFG_MAX_LINKS; i++) print_address(&addresses[i]);
  }
  char **names, **texts;
  unsigned int links;
  CALL(corosync_cfg_ring_status_get, H, &names, &texts, &links) {
    for (unsigned int i = 0; i < links; i++) printf("\n\"%s\" \"%s\"", names[i], texts[i]);
  }
  CALL(corosync_cfg_kill_node, H, number(2), text(3));
  CALL(corosync_cfg_trackstart, H, number(2));
  CALL(corosync_cfg_trackstop, H);
  CALL(corosync_cfg_try_shutdown, H, number(2));
  CALL(corosync_cfg_replyto_shutdown, H, number(2));
  CALL(corosync_cfg_reload_config, H);
  CALL(corosync_cfg_reopen_log_files, H);
}
