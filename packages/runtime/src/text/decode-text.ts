/**
 * The one place where the bytes of a user's file or input become text. `TextDecoder` does the decoding. Nothing is guessed
 * from the content, and no invalid byte is replaced.
 */
import { isErrorOf } from "../errors/any-realm.ts";

/** The number of bytes that `decoderFor` needs, unless the input is shorter. */
export const MARK_BYTES_MAX = 3;

const ENCODINGS_BY_MARK: ReadonlyMap<string, string> = /* @__PURE__ */ new Map([
  ["255,254", "utf-16le"],
  ["254,255", "utf-16be"],
  ["239,187,191", "utf-8"],
]);

export interface Decoder {
  readonly encoding: string;
  /**
   * Decodes the next bytes of the input. With `isLast`, a character that is cut off counts as invalid.
   * @returns `undefined` if the bytes are invalid in the encoding
   */
  decode(bytes: Uint8Array, isLast: boolean): string | undefined;
}

/**
 * Returns the decoder for an input that begins with `start`. As in the Encoding Standard, a byte order mark selects the
 * encoding, and is not part of the text. Shells and editors on Windows write such marks.
 * @param encoding the encoding of an input without a mark
 */
export function decoderFor(start: Uint8Array, encoding = "utf-8"): Decoder {
  const marked = (length: number) => ENCODINGS_BY_MARK.get(start.subarray(0, length).join());
  const decoder = new TextDecoder(marked(2) ?? marked(MARK_BYTES_MAX) ?? encoding, { fatal: true });
  return {
    encoding: decoder.encoding,
    decode(bytes, isLast) {
      try {
        return decoder.decode(bytes, { stream: !isLast });
      } catch (error) {
        if (isErrorOf(error, TypeError)) return undefined;
        throw error;
      }
    },
  };
}

/**
 * Decodes a whole file in UTF-8, or in UTF-16 with a byte order mark.
 * @returns `undefined` for other bytes
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  return decoderFor(bytes).decode(bytes, true);
}
