/**
 * Reads the data directories of earlier versions. Only `identity.json` changes, because the log store reads every
 * earlier log, and the state, the documents and the blobs migrate their own files when they are opened.
 *
 * - Version 1 (release 0.1.0) has its log in LMDB, without saying so.
 * - Version 2 (release 0.2.0) has its log in segment files.
 * - Version 3 (release 0.3.0) has more checksums in the state, the documents and the blobs.
 * - The log of version 4 (release 0.5.0) may hold batches of writes.
 * - Version 5 (release 0.8.0) has the times to live of its keys as leases.
 */
import { hasSegmentLog } from "@aspenjs/log-store/internal/segments";
import { dataPaths } from "../../data-paths.ts";
import type { DirectoryRecord } from "../directory/directory-record.ts";

const LMDB_VERSION = 1;

/** Returns the fields of an `identity.json` of any known version, as the current version has them. */
export function migratedFields({ version, fields }: Omit<DirectoryRecord, "pending">): DirectoryRecord["fields"] {
  return version === LMDB_VERSION ? { ...fields, logStore: "lmdb" } : fields;
}

/**
 * Whether the version says LMDB, although the log is in segment files. Then `identity.json` is an old copy, or its version
 * is damaged. Opening the log reports that, and a migration must not store the wrong log store under a checksum.
 */
export async function contradictsLog(directory: string, { version }: DirectoryRecord): Promise<boolean> {
  return version === LMDB_VERSION && (await hasSegmentLog(dataPaths(directory).log));
}
