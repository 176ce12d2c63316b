/** What the entries of the sections `totem` and `totem.interface` are for (see descriptions.ts). */

const totem = {
  about:
    "The ring: how nodes reach each other, and how quickly they notice that one is lost. The timers depend on each other, so `quorate failover` sets them together. If you raise `token` by hand, also raise `consensus`.",
  entries: {
    version: "The version of this file's format.",
    cluster_name:
      "The name of the cluster. With `udp` and no `mcastaddr`, the multicast address is derived from it, so clusters on one network need different names.",
    cluster_uuid:
      "An identifier that pcs gives the cluster. Other programs read it from the configuration map.",
    config_version:
      "A number that you increase with each change of this file. A node whose number is lower than that of the others does not join them, so none starts with an old file.",
    transport:
      "How packets travel. `knet` uses up to eight networks at once; `udpu` sends them to each node in turn, `udp` to all at once by multicast. By default, it is `udp` without a `nodelist`, or with `bindnetaddr` and no node ids, and otherwise `knet`.",
    secauth:
      "Whether packets are encrypted and authenticated with the key in `keyfile`. `on` means aes256 and sha256. With `udp` and `udpu`, all nodes must run Quorate 0.4 or later, and turning it on or off needs a restart of all of them. It is on by default in a file that only corosync 1 or 2 can run: one without a `nodelist`, with neither node ids nor `transport`, or with two rings on `udp` or `udpu`. A host whose ring last ran without encryption keeps that with such a file, and warns. In all other files it is off by default, as in corosync 3.",
    crypto_cipher:
      "The cipher for packets, such as `aes256`. It needs `crypto_hash`. By default, `secauth` decides. `3des` is not secure any more: `knet` refuses it, and the other transports use `aes256`.",
    crypto_hash:
      "The hash that authenticates packets, such as `sha256`. Without one, anybody on the network can disturb the cluster. By default, `secauth` decides.",
    keyfile:
      "Path of the key, which corosync-keygen(8) creates. It must be the same on all nodes. To change it, copy the new key to all nodes, then reload.",
    key: "The key itself. This is refused: this file is often readable for everyone, so use `keyfile`.",
    link_mode:
      "Which links `knet` uses: the best one that works (`passive`), all at the same time (`active`), or each in turn (`rr`).",
    rrp_mode:
      "The redundant rings of corosync 1 and 2. If every node is listed with an address on both, they become two links of `knet`, with this `link_mode`.",
    ip_version:
      "Whether names are looked up as IPv4 or IPv6 addresses, and which of them is tried first. By default, it is `ipv4` with `udp`, and otherwise `ipv6-4`.",
    nodeid:
      "The number of this node, if there is no nodelist. By default, it is derived from the IPv4 address.",
    clear_node_high_bit:
      "Whether a node id that is derived from an address stays below 2147483648, which some programs need.",
    block_unlisted_ips:
      "Whether packets from hosts that are not in the nodelist are dropped. Leave it on: without encryption, nothing else keeps other hosts out.",
    netmtu:
      "The largest packet that the network carries, in bytes. By default, it is 1500. A larger value helps only if all switches in between support it.",
    knet_mtu:
      "The largest IP packet that `knet` sends on any link, in bytes. With 0, it finds that out for each link and peer. A size below 524 (544 with IPv6) counts as that size.",
    knet_pmtud_interval:
      "How often `knet` looks for a change of the largest packet that a link carries, in seconds. While it sends large packets, it notices a smaller size sooner.",
    knet_compression_model:
      "How `knet` compresses what this node sends. A node reads every model, so they need not agree. `zlib` and `zstd` are built in; the others use the system's library, and the log says if that is missing.",
    knet_compression_threshold:
      "Only datagrams of more than this many bytes are compressed. 0 stands for 100.",
    knet_compression_level:
      "How hard the model tries, by its own scale; for `lz4`, how much it hurries. 0 stands for the usual level, and one that the model lacks for the nearest. `lzma` goes up to 3, and `lzo2` has only one.",
    failover:
      "The time in milliseconds from which `quorate failover` has derived the timers, so that they follow when a quorum device is added. Change it with that command; remove it to set the timers by hand.",
    token:
      "How long the ring waits for the token, in milliseconds, until it looks for lost nodes. A smaller value means a faster failover, a larger one fewer false alarms on busy or virtual hosts. By default, it is 1000 if there is neither a `nodelist` nor a `quorum` section, and otherwise 3000.",
    token_coefficient:
      "How many milliseconds each node after the second adds to `token`. By default, it is 650, and 0 where `token` is 1000 by default.",
    token_warning:
      "The share of `token` in percent after which a late token is logged; 0 for never. By default, it is 75, and 0 where `token` is 1000 by default.",
    token_retransmit:
      "How long a node waits, in milliseconds, until it sends the token again. After one loss, and while a ring forms, it does so after half of `join`. By default, it is calculated from `token` and `token_retransmits_before_loss_const`; set that instead.",
    token_retransmits_before_loss_const:
      "How many times the token is sent again before it counts as lost. Increase it on networks that lose packets.",
    hold: "How long an idle ring holds the token, in milliseconds. By default, it is calculated from `token_retransmit`.",
    join: "How long a node waits for answers while a ring forms, in milliseconds.",
    send_join:
      "Nodes spread their first messages for a new ring over this many milliseconds. It spares the network with more than 32 nodes; keep it far below `consensus`.",
    cancel_token_hold_on_retransmit:
      "Whether the token is passed on at once, even on an idle ring, while a node asks for lost messages.",
    consensus:
      "How long the nodes can take to agree on a new ring, in milliseconds. By default, it is 1.2 times the whole token timeout; never set it lower than that. Unless the nodelist has exactly two nodes, the default also replaces a value that is not above the token timeout.",
    merge: "How often a ring looks for other rings, in milliseconds.",
    downcheck: "How often to check whether the network interface is up, in milliseconds.",
    fail_recv_const:
      "How many rotations of the token a node that receives no messages stays in the ring.",
    seqno_unchanged_const:
      "How many idle rotations of the token it takes until it is held for the time of hold. Before that, it pauses for up to 16 ms, unless a node has something to send.",
    miss_count_const: "How many rotations a message can be missing until it is requested again.",
    window_size:
      "How many messages all nodes together can send in one rotation of the token. With slow hosts, a smaller value avoids lost packets.",
    max_messages: "How many messages one node can send in one rotation of the token.",
  },
};

const link = {
  about:
    "One link of the ring. Without a nodelist, it is required and says which network to use. With `knet`, it is only needed to change the settings of a link; repeat it for each of them.",
  entries: {
    ringnumber:
      "The number of the link: 0 for `ring0_addr` in the nodelist, and so on. By default, it is 0.",
    linknumber: "The name of `ringnumber` in corosync 3.",
    bindnetaddr:
      "The network of the ring, such as 192.168.1.0; the interface with an address in it is used. Not needed with a nodelist.",
    broadcast: "Whether `udp` sends to the broadcast address instead of `mcastaddr`.",
    mcastaddr:
      "The multicast address of the ring with `udp`. It must be the same on all nodes, and another one for each cluster on the network. By default, it is derived from `cluster_name`.",
    mcastport:
      "The port of the link; `udp` also uses the port below it. By default, it is 5405 plus the number of the link. With `udp` and `udpu`, a change needs a restart.",
    ttl: "How many routers multicast packets can pass, plus one.",
    knet_link_priority:
      "The priority of the link; with `link_mode: passive`, the highest one that works is used.",
    knet_ping_interval:
      "How often the link is tested, in milliseconds. By default, it is calculated from `token`.",
    knet_ping_timeout:
      "How long a link stays up without an answer, in milliseconds. By default, it is calculated from `token`.",
    knet_ping_precision:
      "How many of the last answers the average latency in the statistics is made of.",
    knet_pong_count: "How many answers after the first one it takes until a link is used.",
  },
};

const member = {
  about:
    "One node of a ring with the transport `udpu`, as corosync 1 lists them. It counts only without a nodelist. With two rings, both lists have the same order.",
  entries: { memberaddr: "The node's IPv4 address or host name." },
};

export const totemDescriptions = {
  totem,
  "totem.interface": link,
  "totem.interface.member": member,
};
