/** The authority of the quorum device in an NSS database: makes it with the server's certificate, and signs those of the clusters. */

import { writeFileSync } from "node:fs";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { readTextFile } from "../../../runtime/disk.ts";
import { AUTHORITY, type NssDatabase, subjectOf } from "../../../runtime/nss-database.ts";
import {
  AUTHORITY_FILE,
  clusterFile,
  SERVER_CERTIFICATES,
  SERVER_NAME,
} from "../certificate-paths.ts";

/** Nobody renews them. */
const VALID = ["-v", "1200"];
/** certutil asks: is it an authority, how many others may be below it, is that critical? */
const AUTHORITY_ANSWERS = "y\n0\ny\n";
const SERIAL_BEFORE_FIRST = "100";

/** Returns the options for the next serial number. The original goes on with the same file. */
function nextSerial(database: NssDatabase): readonly string[] {
  const file = database.path("serial.txt");
  const last = (readTextFile(file, inputs.value) ?? SERIAL_BEFORE_FIRST).trim();
  if (!/^\d{1,9}$/.test(last)) {
    throw new CrmError(`${file} must contain the last serial number`, Exit.error);
  }
  const next = String(Number(last) + 1);
  writeFileSync(file, `${next}\n`, { mode: 0o640 });
  return ["-m", next];
}

/** Returns the path of the authority's certificate, which the nodes need. */
export async function makeAuthority(
  database: NssDatabase,
  isGroupWritable: boolean,
): Promise<string> {
  const make = (nickname: string, name: string, args: readonly string[], stdin = "") => {
    const names = ["-n", nickname, "-s", subjectOf(name)];
    return database.withNewKey(["-S", ...names, ...VALID, ...nextSerial(database), ...args], stdin);
  };
  await database.create(async () => {
    await make(AUTHORITY, AUTHORITY, ["-x", "-t", "CT,,", "-2"], AUTHORITY_ANSWERS);
    await make(SERVER_CERTIFICATES.nickname, SERVER_NAME, ["-c", AUTHORITY, "-t", ",,"]);
  });
  await database.share(isGroupWritable, "coroqnetd");
  return database.makeFile(AUTHORITY_FILE, 0o644, (path) =>
    database.certutil(["-L", "-n", AUTHORITY, "-a", "-o", path]),
  );
}

/** Returns the path of the certificate. */
export function signRequest(
  database: NssDatabase,
  request: string,
  cluster: string,
): Promise<string> {
  const signing = ["-C", "-c", AUTHORITY, "-Z", "SHA256", ...VALID, ...nextSerial(database)];
  return database.makeFile(clusterFile(cluster), 0o640, (path) =>
    database.certutil([...signing, "-i", request, "-o", path]),
  );
}
