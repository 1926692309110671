/**
 * A log in segments keeps a text file under the name that a log in LMDB would have. The file prevents two ways in which
 * a node would begin an empty log, and vote again in terms in which it has voted: the LMDB store cannot open the
 * directory by mistake, and the segment store notices when all segments are lost.
 */
import { join } from "node:path";
import { isPresent, replaceFile } from "@aspenjs/runtime/internal/fs";
import { DATABASE_FILE } from "../lmdb/database-file.ts";

const TEXT = `This file is not the Raft log. The log is in the files beside it whose names end with ".segment".

The LMDB store looks for its log under this name. It cannot read this text, and stops.
Without it the store would begin an empty log, and the node would forget its votes and entries. Keep this file.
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
