/** Where both ends of the quorum device keep their certificates. pcs and crmsh know these paths too. */

/** The common name of the server's certificate, whatever its host is called. */
export const SERVER_NAME = "Qnetd Server";

export const SERVER_CERTIFICATES = {
  file: "/etc/corosync/qnetd/certificate.pem",
  database: "/etc/corosync/qnetd/nssdb",
  nickname: "QNetd Cert",
} as const;

export const NODE_CERTIFICATES = {
  file: "/etc/corosync/qdevice/net/certificate.pem",
  database: "/etc/corosync/qdevice/net/nssdb",
  nickname: "Cluster Cert",
} as const;

/** In the server's database: the certificate of the authority, and the one that it has signed for a cluster. */
export const AUTHORITY_FILE = "qnetd-cacert.crt";
export const clusterFile = (cluster: string): string => `cluster-${cluster}.crt`;

/** In the database of the node that has asked for the cluster's certificate: the request, and the certificate with its key. */
export const REQUEST_FILE = "qdevice-net-node.crq";
export const KEY_FILE = "qdevice-net-node.p12";
