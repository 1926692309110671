import { isAscii } from "node:buffer";
import { UsageError } from "@aspenjs/operator/internal";
import { decoderFor, MARK_BYTES_MAX, type Decoder } from "@aspenjs/runtime/internal/text";
import { PieceReader } from "../content/piece-reader.ts";

const CHUNK_BYTES_MAX = 1_048_576;
/** Enough bytes to recognise an archive or a database. */
const START_BYTES = 64;
const NO_BYTES = new Uint8Array(0);

/** The input of a command is not text in its encoding. */
export class NotTextError extends UsageError {
  readonly line: number;
  /** What is wrong with the line, such as "is not valid UTF-8". */
  readonly problem: string;
  /** The first bytes of the input. */
  readonly start: Uint8Array;

  constructor(line: number, problem: string, start: Uint8Array) {
    super(`line ${line} of the input ${problem}; save it as UTF-8`);
    this.line = line;
    this.problem = problem;
    this.start = start;
  }

  /** The inherited check would accept every `UsageError`. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return Function.prototype[Symbol.hasInstance].call(this, value);
  }
}

/**
 * Converts a stream of text to valid UTF-8 without a byte order mark.
 * @param encoding the encoding of a stream without a mark. Default: UTF-8
 * @throws NotTextError in place of a chunk with invalid bytes
 */
export async function* textChunks(
  chunks: AsyncIterable<Uint8Array>,
  encoding?: string,
): AsyncGenerator<Uint8Array, void, void> {
  const reader = new PieceReader(chunks);
  try {
    let bytes = await reader.take(CHUNK_BYTES_MAX);
    if (bytes === undefined) return;
    // A mark may be split between chunks. ASCII begins none, so a first Enter at a terminal need not wait for more.
    if (!isAscii(bytes)) bytes = Buffer.concat([bytes, await reader.takeAll(MARK_BYTES_MAX - bytes.byteLength)]);
    const start = Uint8Array.from(bytes.subarray(0, START_BYTES));
    const decoder = decoderFor(start, encoding);
    // A decoder does not say where it has failed, and loses its state then. So a second one follows a chunk behind.
    const behind = decoderFor(start, encoding);
    const lines = new LineCounter();
    for (; ; bytes = await reader.take(CHUNK_BYTES_MAX)) {
      const text = decoder.decode(bytes ?? NO_BYTES, bytes === undefined);
      if (text === undefined) {
        lines.add(validStart(behind, bytes ?? NO_BYTES));
        throw new NotTextError(lines.line, `is not valid ${decoder.encoding.toUpperCase()}`, start);
      }
      // UTF-16 without a mark can be valid UTF-8, and would be stored with a zero byte beside each letter.
      if (lines.line === 1 && /^[^\r\n]*\0/.test(text)) {
        throw new NotTextError(1, "has zero bytes, so it is binary, or UTF-16 without a byte order mark", start);
      }
      if (text !== "") yield Buffer.from(text);
      if (bytes === undefined) return;
      behind.decode(bytes, false);
      lines.add(text);
    }
  } finally {
    await reader.close();
  }
}

/** Returns the text before the first invalid byte. */
function validStart(decoder: Decoder, bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.byteLength; at += 1) {
    const next = decoder.decode(bytes.subarray(at, at + 1), false);
    if (next === undefined) break;
    text += next;
  }
  return text;
}

/** Counts line feeds, or carriage returns in a text that has no line feed. */
class LineCounter {
  #feeds = 0;
  #returns = 0;

  get line(): number {
    return 1 + (this.#feeds > 0 ? this.#feeds : this.#returns);
  }

  add(text: string): void {
    this.#feeds += countOf("\n", text);
    if (this.#feeds === 0) this.#returns += countOf("\r", text);
  }
}

function countOf(character: string, text: string): number {
  let count = 0;
  for (let at = text.indexOf(character); at !== -1; at = text.indexOf(character, at + 1)) count += 1;
  return count;
}
