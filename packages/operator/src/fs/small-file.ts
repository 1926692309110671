import { decodeTextFile, readAtMost, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "../usage-error.ts";

/** Far more than a ticket or the description of a node has. */
const SMALL_FILE_BYTES_MAX = 64 * 1_024;

/**
 * Reads a text file that should be small. If the file is large, it reads no more than the limit.
 * @throws UsageError when the file exceeds the limit, is not text, or is a directory; other system errors as they are
 */
export async function readSmallFile(path: string, bytesMax: number = SMALL_FILE_BYTES_MAX): Promise<string> {
  try {
    const bytes = await readAtMost(path, bytesMax + 1);
    if (bytes.byteLength > bytesMax) throw new UsageError(`${path} is larger than ${bytesMax} bytes`);
    const text = decodeTextFile(bytes);
    if (text === undefined) throw new UsageError(`${path} is not a text file in UTF-8 or UTF-16`);
    return text;
  } catch (error) {
    // The system's message for this error lacks the path.
    if (systemErrorCode(error) === "EISDIR") throw new UsageError(`${path} is a directory`);
    throw error;
  }
}
