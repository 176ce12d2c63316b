/** PostgreSQL on server6 to server8, run by PAF's agent `pgsqlms` from Debian's packages. */

export interface SetupStep {
  readonly hosts: readonly string[];
  readonly script: string;
}

/** PAF cannot stop a primary that has crashed, so the cluster must not start at boot: its host would be fenced each time. */
const SETTINGS = `crm cluster disable
systemctl disable postgresql
cd /etc/postgresql/15/main
echo manual > start.conf
cat > conf.d/cluster.conf <<END
listen_addresses = '*'
log_destination = syslog
wal_keep_size = 1GB
synchronous_standby_names = 'ANY 1 ("server6", "server7", "server8")'
primary_conninfo = 'host=172.25.12.210 target_session_attrs=primary user=replicator passfile=/var/lib/postgresql/.pgpass application_name=$(crm_node -n)'
END
echo 'host all,replication all 172.25.12.0/24 scram-sha-256' >> pg_hba.conf
install -o postgres -g postgres -m 600 /dev/null ~postgres/.pgpass
echo '*:*:replication:replicator:secret' > ~postgres/.pgpass`;

const PRIMARY = `su - postgres -c "psql -c \\"create role replicator replication login password 'secret'\\""
pg_ctlcluster 15 main restart`;

/** Returns the commands that replace the data of a stopped server with a copy of the primary's. */
export const copyFrom = (primary: string): string => `rm -r /var/lib/postgresql/15/main
su - postgres -c 'pg_basebackup -h ${primary} -U replicator -D 15/main -c fast'`;

const RESOURCES = `pg_ctlcluster 15 main stop
crm configure <<END
primitive pgsqld ocf:heartbeat:pgsqlms \
  params bindir=/usr/lib/postgresql/15/bin pgdata=/etc/postgresql/15/main \
    datadir=/var/lib/postgresql/15/main maxlag=64000000 \
  op start timeout=60s op stop timeout=60s op notify timeout=60s \
  op promote timeout=60s op demote timeout=120s \
  op monitor interval=15s timeout=30s role=Promoted \
  op monitor interval=16s timeout=30s role=Unpromoted
clone database pgsqld meta promotable=true notify=true
primitive database-address IPaddr2 params ip=172.25.12.210 op monitor interval=10s
colocation address-with-primary inf: database-address database:Promoted
order promote-then-address Mandatory: database:promote database-address:start symmetrical=false
order demote-then-address Mandatory: database:demote database-address:stop symmetrical=false
rsc_defaults resource-stickiness=10 migration-threshold=3 failure-timeout=10min
END
quorate check --acknowledge cluster-not-at-boot`;

/** These steps make server6 the primary, in a cluster that has fencing. */
export const PAF_SETUP: readonly SetupStep[] = [
  { hosts: ["server6", "server7", "server8"], script: SETTINGS },
  { hosts: ["server6"], script: PRIMARY },
  { hosts: ["server7", "server8"], script: `pg_ctlcluster 15 main stop\n${copyFrom("server6")}` },
  { hosts: ["server6"], script: RESOURCES },
];
