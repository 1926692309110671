import { decodeTextFile } from "../text/decode-text.ts";
import { readAtMost, systemErrorCode } from "./file-access.ts";

/**
 * Reads a text file that should be small. If the file is large, it reads no more than the limit.
 * @param errorOf makes the error for a file that exceeds the limit, is not text, or is a directory
 */
export async function readTextFile(
  path: string,
  bytesMax: number,
  errorOf: (problem: string) => Error,
): Promise<string> {
  const bytes = await readAtMost(path, bytesMax + 1).catch((error: unknown) => {
    // The system's message for this error lacks the path.
    throw systemErrorCode(error) === "EISDIR" ? errorOf(`${path} is a directory`) : error;
  });
  if (bytes.byteLength > bytesMax) throw errorOf(`${path} is larger than ${bytesMax} bytes`);
  const text = decodeTextFile(bytes);
  if (text === undefined) throw errorOf(`${path} is not a text file in UTF-8 or UTF-16`);
  return text;
}
