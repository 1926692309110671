/**
 * A log in segments keeps a text file under the name that a log in LMDB would have, to stop older releases.
 *
 * Releases that keep the log in LMDB refuse the data directory by the format number in `identity.json`. With an old
 * copy of that file they would find no log, begin an empty one, and vote again in terms in which the node has voted.
 * With this text in place of their log, they fail to start instead.
 */
import { join } from "node:path";
import { isPresent, replaceFile } from "@aspenjs/runtime/internal/fs";
import { DATABASE_FILE } from "../../lmdb/database-file.ts";

const TEXT = `This file is not the Raft log. The log is in the files beside it whose names end with ".segment".

Releases of Aspen that keep the log in LMDB look for it under this name. They cannot read this text, and stop.
Without it they would begin an empty log, and the node would forget its votes and entries. Keep this file.
`;

/**
 * Whether a file has the name of an LMDB log: a real one, or the placeholder text. @throws Error with the system's code
 */
export async function isLmdbNameTaken(directory: string): Promise<boolean> {
  return isPresent(join(directory, DATABASE_FILE));
}

/** Writes the placeholder text durably, unless a file of that name exists. @throws Error with the system's code */
export async function placeStandIn(directory: string): Promise<void> {
  if (!(await isLmdbNameTaken(directory))) await replaceFile(join(directory, DATABASE_FILE), TEXT);
}
