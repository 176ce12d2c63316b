/**
 * corosync.conf.example: the configuration of the walkthrough (test/e2e/walkthrough.ts) with encryption and our own comments, ready
 * to be renamed and edited.
 */

export interface ExampleAddresses {
  /** The network of the ring. Corosync uses the interface that has an address in it. */
  readonly network: string;
}

/** Returns a configuration in the legacy form: UDP multicast, and corosync starts Pacemaker. */
export function exampleConfiguration({ network }: ExampleAddresses): string {
  return `# corosync.conf.example: rename this file to corosync.conf and set bindnetaddr.
# All nodes need the same file, and the same /etc/corosync/authkey. Create that key once, with corosync-keygen.
totem {
    version: 2          # version of the protocol; must be 2
    secauth: on         # packets are encrypted and authenticated with the authkey
    threads: 0          # accepted, but has no effect
    interface {
        ringnumber: 0           # the first ring is 0
        bindnetaddr: ${network}   # network of the ring; the interface with an address in it is used
        mcastaddr: 226.94.1.1   # multicast address of the ring, the same on all nodes
        mcastport: 5405         # multicast port; the next lower port is used too
        ttl: 1                  # packets stay in this network
    }
}

logging {
    fileline: off
    to_stderr: no
    to_logfile: yes
    to_syslog: yes
    logfile: /var/log/cluster/corosync.log
    debug: off
    timestamp: on
    logger_subsys {
        subsys: AMF
        debug: off
    }
}

amf {
    mode: disabled      # accepted, but has no effect
}

# ver 0: corosync starts Pacemaker. ver 1: you start it yourself (service pacemaker start).
service {
    ver: 0
    name: pacemaker
}

# The user and group that the services run as.
aisexec {
    user: root
    group: root
}
`;
}
