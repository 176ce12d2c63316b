/**
 * The main timeouts and limits, with the unit in the name and the reason in a comment. The sizes of files are in input-kinds.ts,
 * and many limits that only one module uses are constants there.
 */
export const limits = {
  /** The CIB of a running cluster, or any other XML document from a client or peer. The largest real CIBs are below 20 MB. */
  xmlDocumentBytes: 64 * 1024 * 1024,
  /**
   * A CIB that a tool reads from a file or standard input: with 64 nodes and 5,000 resources
   * the history alone takes 180 MB.
   */
  xmlFileBytes: 512 * 1024 * 1024,
  /** The same before it is unpacked; a CIB shrinks to a twentieth or less. */
  packedXmlBytes: 64 * 1024 * 1024,
  /** A script of crm, or any other text that a tool reads; 5,000 resources take 2 MB. */
  textFileBytes: 64 * 1024 * 1024,
  /** The settings of a service, such as /etc/default/sbd; with all their comments they have 20 kB. */
  settingsBytes: 1024 * 1024,
  /** A single value from a file or standard input: a secret, a token, certificates. */
  valueFileBytes: 4 * 1024 * 1024,
  /** What is kept of the output of a program, such as a filter of crm. */
  programOutputBytes: 10 * 1024 * 1024,
  /** What the CIB keeps of an agent's exit reason, as in Pacemaker; and what the log keeps of a line of its error output. */
  exitReasonCharacters: 128,
  agentLineCharacters: 1000,
  /** Any other file that a tool reads as a whole, such as a log for a report. */
  otherFileBytes: 2 * 1024 * 1024 * 1024,
  /**
   * Highest value of each number in a CIB's version, as Pacemaker's tools read signed 32-bit numbers.
   * When one reaches it, the next higher one is raised instead. Nothing is above admin_epoch, so users
   * may only set that up to half of this.
   */
  cibVersionPart: 2 ** 31 - 1,
  /**
   * A higher number of a quorate round is treated as damaged data and counts as 0, so that
   * there is always a next number.
   */
  quorateRound: 2 ** 48,
  /** A request of a user whom access rules allow no change. */
  readerRequestBytes: 256 * 1024,
  /** One of a user who may change only parts of the CIB, on top of the size of the CIB. */
  writerRequestBytes: 4 * 1024 * 1024,
  /** Nesting of elements; real CIBs stay below 20. */
  xmlDepth: 256,
  /** An XPath expression from a tool, a client or an access rule; real ones are below 300 characters. */
  xpathBytes: 64 * 1024,
  /** Nesting of parentheses and predicates in an XPath expression. */
  xpathDepth: 32,
  /** Elements that one XPath evaluation may visit: ten passes over the largest real CIB, which take a second or two. */
  xpathVisits: 5_000_000,
  /**
   * Instances of one clone: the first number, or the second for each node if that is more. The time for a plan grows with their square,
   * and is a second at 1,000.
   */
  cloneInstances: 1024,
  cloneInstancesPerNode: 64,
  /** Replicas of one bundle. Each is a node and up to four resources, so a plan for this many takes seconds. */
  bundleReplicas: 256,
  /** Chains of colocations from one resource that all count: those of a negative set of 13. */
  colocationChains: 4096,
  /** Members of a ring on the wire. */
  ringMembers: 384,
  /** Largest application message of the ring. */
  ringMessageBytes: 1024 * 1024,
  /** Clients must wait once a node's send queue for the ring has this size. */
  ringQueuedBytes: 4 * 1024 * 1024,
  /**
   * Size of that queue at which messages are refused. It is higher because sync must be able to send
   * when clients have filled the queue.
   */
  ringQueuedBytesMost: 16 * 1024 * 1024,
  /** Size of corosync.conf. */
  configurationBytes: 1024 * 1024,
  /** Clients of one IPC service at the same time, and how many of these places are reserved for root. */
  ipcClientsPerService: 512,
  ipcPlacesOfRoot: 32,
  /** Largest message size that a client may negotiate. */
  ipcMessageBytes: 32 * 1024 * 1024,
  /** Connections to a daemon that have not finished the setup exchange, and how long each may take to do so. */
  ipcPendingSetups: 128,
  ipcSetupMs: 10_000,
  /**
   * How long to wait when looking up a connecting user, how long an earlier answer is used if the directory does not
   * respond, and how many answers are remembered.
   */
  accountAnswerMs: 2000,
  accountMemoryMs: 60 * 60 * 1000,
  accountsKnown: 1024,
  /** Requests and bytes read from one client before it is the next one's turn. */
  ipcRequestsPerTurn: 64,
  ipcBytesPerTurn: 256 * 1024,
  /** Events and responses kept in memory for a client that does not read; beyond that it is disconnected. */
  ipcBacklogBytes: 64 * 1024 * 1024,
  /**
   * With this much waiting for it, a client is behind: other clients may not multicast until it has caught up to half
   * of that. A client that has read nothing for ipcStuckMs is not waited for.
   */
  ipcBehindBytes: 8 * 1024 * 1024,
  ipcStuckMs: 1000,
  /** Largest value in the configuration map; the original's clients send messages of at most 1 MiB. */
  cmapValueBytes: 1024 * 1024 - 512,
  /** Time to start or stop one container of a lab, even on a busy machine. */
  labBootMs: 20_000,
  /** Keys in the configuration map; a big cluster has a few thousand. */
  cmapKeys: 100_000,
  /** Iterations and trackers that one client of cmap or cpg may have open. */
  ipcHandlesPerClient: 1024,
  /** Buffers that all clients of cpg together may share with the daemon. */
  cpgBuffers: 256,
  /** Scheduling delays of the ring's process that are kept for the statistics. */
  scheduleMisses: 10,
  /** A pacemakerd that does not respond for this long is killed: before the other nodes would fence its node. */
  managerHangMs: 40_000,
  /** Longest delay before pacemakerd is restarted. */
  managerBackoffMs: 10_000,
  /**
   * Multicasts waiting for a busy ring: above the first limit clients that change the CIB have to wait, until
   * the queue has fallen below the second.
   */
  managerOutboxBytes: 4 * 1024 * 1024,
  managerOutboxLowBytes: 1024 * 1024,
  /** The longest message of another manager: a whole CIB, as long as one that a tool may read. */
  memberMessageBytes: 512 * 1024 * 1024,
  /** CIB changes held during startup until the other nodes have joined; beyond that clients have to try again. */
  managerChangesHeld: 200,
  /** How long the last multicasts may take when pacemakerd stops. */
  managerFarewellMs: 1000,
  /** Messages of this size fit every connection to pacemakerd; a larger CIB is sent compressed or not at all. */
  managerMessageBytes: 1024 * 1024,
  /** Time for the handshake of a connection to a remote node. */
  remoteHandshakeMs: 10_000,
  /** Connections to a remote node: those in the handshake, and all that have the key. Usually there is one. */
  remoteHandshakes: 32,
  remoteConnections: 16,
  /** A host that has not read this many bytes of a remote connection is disconnected. */
  remoteBacklogBytes: 128 * 1024 * 1024,
  /** Size of the key for remote nodes, and of each file with certificates. */
  remoteKeyBytes: 64 * 1024,
  /** Size of the ring's key: what corosync-keygen creates and the originals accept. */
  ringKeyMinimumBytes: 128,
  ringKeyMaximumBytes: 4096,
} as const;
