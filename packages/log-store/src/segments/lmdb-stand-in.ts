/**
 * A text in the place of the log in LMDB.
 *
 * Releases that keep the log in LMDB refuse the data directory by the format number in `identity.json`. With an old copy of that
 * file they would find no log, begin an empty one, and vote again in terms in which the node has voted. They refuse this file
 * instead.
 */
import { join } from "node:path";
import { isPresent, replaceFile } from "@aspenjs/runtime/internal/fs";
import { DATABASE_FILE } from "../lmdb/database-file.ts";

const TEXT = `This file is not the Raft log. The log is in the files beside it whose names end with ".segment".

Releases of Aspen that keep the log in LMDB look for it under this name. They cannot read this text, and stop.
Without it they would begin an empty log, and the node would forget its votes and entries. Keep this file.
`;

/** Whether there is this text, or a log in LMDB. @throws Error with the system's code */
export async function isLmdbNameTaken(directory: string): Promise<boolean> {
  return isPresent(join(directory, DATABASE_FILE));
}

/** Writes the text durably, unless the name is taken. @throws Error with the system's code */
export async function placeStandIn(directory: string): Promise<void> {
  if (!(await isLmdbNameTaken(directory))) await replaceFile(join(directory, DATABASE_FILE), TEXT);
}
