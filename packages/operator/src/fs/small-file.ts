import { open, type FileHandle } from "node:fs/promises";
import { decodeTextFile, systemErrorCode } from "@aspenjs/api/fs";
import { UsageError } from "../usage-error.ts";

/** Far more than a ticket or the description of a node has. */
const SMALL_FILE_BYTES_MAX = 64 * 1_024;

/**
 * Reads a text file that should be small. If the file is large, it reads no more than the limit.
 * @throws UsageError when the file exceeds the limit, is not text, or is a directory; other system errors as they are
 */
export async function readSmallFile(path: string, bytesMax: number = SMALL_FILE_BYTES_MAX): Promise<string> {
  const file = await open(path, "r");
  try {
    const bytes = await readAtMost(file, bytesMax + 1);
    if (bytes.byteLength > bytesMax) throw new UsageError(`${path} is larger than ${bytesMax} bytes`);
    const text = decodeTextFile(bytes);
    if (text === undefined) throw new UsageError(`${path} is not a text file in UTF-8 or UTF-16`);
    return text;
  } catch (error) {
    // The system's message for this error lacks the path.
    if (systemErrorCode(error) === "EISDIR") throw new UsageError(`${path} is a directory`);
    throw error;
  } finally {
    await file.close();
  }
}

/** Also reads pipes, such as `<(…)` in a shell, which have no positions and return their text in parts. */
async function readAtMost(file: FileHandle, bytesMax: number): Promise<Uint8Array> {
  const buffer = Buffer.alloc(bytesMax);
  let length = 0;
  while (length < bytesMax) {
    const { bytesRead } = await file.read(buffer, length, bytesMax - length, null);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return buffer.subarray(0, length);
}
