import { readTextFile } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "../usage-error.ts";

/** The default size limit, which is far more than a ticket or a `node.json` needs. */
const SMALL_FILE_BYTES_MAX = 64 * 1_024;

/**
 * Reads a text file that should be small. If the file is large, it reads no more than the limit.
 * @throws UsageError when the file exceeds the limit, is not text, or is a directory; other system errors as they are
 */
export function readSmallFile(path: string, bytesMax: number = SMALL_FILE_BYTES_MAX): Promise<string> {
  return readTextFile(path, bytesMax, (problem) => new UsageError(problem));
}
