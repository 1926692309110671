import { isErrorOf } from "../errors/any-realm.ts";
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

/**
 * Decodes a text file. Shells and editors on Windows write UTF-16 with a byte order mark, or UTF-8 with one.
 * @returns `undefined` for other encodings
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (isErrorOf(error, TypeError)) return undefined;
    throw error;
  }
}
