/**
 * Finds the objects that are records in a JSON text of any size and layout: on lines of their own, over several lines, in
 * an array, or in an array inside an object.
 */
import type { RecordOutcome } from "../record-line.ts";
import { badOutcome, type ImportRecord, type RecordPlace } from "./import-record.ts";

/** The brackets around the records: none, those of a list, or those of the list `kvs` inside an object. */
export type Enclosure = "" | "[" | "{[";

/** Makes pairs of the objects of one format. */
export interface ObjectReader {
  object(text: Uint8Array): readonly RecordOutcome[];
  /** The object around a list of records, without them. */
  envelope?(text: Uint8Array): readonly RecordOutcome[];
  /** Called at the end of a text whose objects are all closed. */
  end?(): readonly RecordOutcome[];
}

interface ObjectOptions {
  readonly enclosure: Enclosure;
  readonly objectBytesMax: number;
  readonly reader: ObjectReader;
}

/** The fields around the records are a few numbers. */
const ENVELOPE_BYTES_MAX = 65_536;
const [TAB, LINE_FEED, RETURN, SPACE] = [0x09, 0x0a, 0x0d, 0x20];
const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_LIST, CLOSE_LIST] = [0x7b, 0x7d, 0x5b, 0x5d];

export async function* jsonObjectRecords(
  chunks: AsyncIterable<Uint8Array>,
  { enclosure, objectBytesMax, reader }: ObjectOptions,
): AsyncGenerator<ImportRecord, void, void> {
  const scanner = new ObjectScanner(enclosure);
  let pieces: Uint8Array[] = [];
  let pieceBytes = 0;
  let offset = 0;
  for await (const chunk of chunks) {
    let next = scanner.next(chunk, 0);
    for (; next.kind === "object" || next.kind === "envelope"; next = scanner.next(chunk, next.end)) {
      const place = { line: scanner.objectLine, lastLine: scanner.line, endOffset: offset + next.end };
      if (next.kind === "envelope") {
        yield* recordsAt({ ...place, line: scanner.line }, reader.envelope?.(next.text) ?? []);
        continue;
      }
      const tail = chunk.subarray(next.start, next.end);
      const object = pieces.length === 0 ? tail : Buffer.concat([...pieces, tail]);
      [pieces, pieceBytes] = [[], 0];
      yield* recordsAt(place, reader.object(object));
    }
    const place = { line: scanner.line, lastLine: scanner.line, byteLength: 0, endOffset: offset };
    if (next.kind === "stray") {
      yield { ...place, outcome: badOutcome(strayText(chunk.subarray(next.start, next.start + 20))) };
      return;
    }
    if (next.start !== undefined) {
      pieces.push(chunk.subarray(next.start));
      pieceBytes += chunk.byteLength - next.start;
    }
    if (pieceBytes > objectBytesMax) {
      const reason = `the object that starts here has no end within ${objectBytesMax} bytes`;
      yield { ...place, line: scanner.objectLine, outcome: badOutcome(reason) };
      return;
    }
    offset += chunk.byteLength;
  }
  const cut = badOutcome("the file is incomplete: it ends inside a JSON object or list");
  const place = { line: scanner.line, lastLine: scanner.line, endOffset: offset };
  yield* recordsAt(place, scanner.isOpen ? [cut] : (reader.end?.() ?? []));
}

function recordsAt(
  place: Omit<RecordPlace, "byteLength">,
  outcomes: readonly RecordOutcome[],
): readonly ImportRecord[] {
  return outcomes.map((outcome) => {
    const byteLength =
      outcome.kind === "pair" ? Buffer.byteLength(outcome.pair.key) + outcome.pair.value.byteLength : 0;
    return { ...place, byteLength, outcome };
  });
}

function strayText(bytes: Uint8Array): string {
  const text =
    Buffer.from(bytes)
      .toString()
      .split(/[\r\n]/)[0] ?? "";
  return `expected a JSON object, not ${JSON.stringify(text)}`;
}

type Found =
  /** The object ends in this chunk. It may have started in an earlier one; then `start` is 0. */
  | { readonly kind: "object"; readonly start: number; readonly end: number }
  /** The object around a list of records ends in this chunk. */
  | { readonly kind: "envelope"; readonly text: Uint8Array; readonly end: number }
  /** Text between the records. */
  | { readonly kind: "stray"; readonly start: number }
  /** The chunk is read. `start` is that of an object which has not ended. */
  | { readonly kind: "end"; readonly start: number | undefined };

/** Follows brackets and strings only. Whether an object is valid JSON is for its parser to say. */
class ObjectScanner {
  readonly #enclosure: Enclosure;
  #line = 1;
  #objectLine = 1;
  #depth = 0;
  /** The depth at which the object opened, or something inside the enclosure that has no records. */
  #objectDepth: number | undefined;
  #skippedDepth: number | undefined;
  #isInString = false;
  #isEscaped = false;
  #isAfterReturn = false;
  /** The object around the records so far, without them. */
  #envelope: number[] = [];

  constructor(enclosure: Enclosure) {
    this.#enclosure = enclosure;
  }

  get line(): number {
    return this.#line;
  }

  /** Where the last object started. */
  get objectLine(): number {
    return this.#objectLine;
  }

  get isOpen(): boolean {
    return this.#depth > 0 || this.#isInString;
  }

  next(chunk: Uint8Array, from: number): Found {
    let start = this.#objectDepth === undefined ? undefined : 0;
    for (let at = from; at < chunk.length; at += 1) {
      const byte = chunk[at] ?? 0;
      if (byte === LINE_FEED || byte === RETURN) {
        if (byte === RETURN || !this.#isAfterReturn) this.#line += 1;
        this.#isAfterReturn = byte === RETURN;
        continue;
      }
      this.#isAfterReturn = false;
      if (this.#isOfEnvelope(byte) && this.#envelope.push(byte) > ENVELOPE_BYTES_MAX) {
        return { kind: "stray", start: at };
      }
      if (this.#isInString) {
        if (this.#isEscaped) this.#isEscaped = false;
        else if (byte === BACKSLASH) this.#isEscaped = true;
        else if (byte === QUOTE) this.#isInString = false;
        continue;
      }
      if (byte === SPACE || byte === TAB || byte === COMMA) continue;
      if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
        const opened = this.#open(byte);
        if (opened === "stray") return { kind: "stray", start: at };
        if (opened === "record") start = at;
        this.#depth += 1;
      } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
        if (this.#depth === 0) return { kind: "stray", start: at };
        this.#depth -= 1;
        if (this.#depth === this.#skippedDepth) this.#skippedDepth = undefined;
        if (this.#depth === 0 && this.#enclosure === "{[") {
          return { kind: "envelope", text: Uint8Array.from(this.#envelope.splice(0)), end: at + 1 };
        }
        if (this.#depth === this.#objectDepth) {
          this.#objectDepth = undefined;
          return { kind: "object", start: start ?? 0, end: at + 1 };
        }
      } else {
        if (this.#isBetweenRecords) return { kind: "stray", start: at };
        this.#isInString = byte === QUOTE;
      }
    }
    return { kind: "end", start };
  }

  /** Whether only records and commas may follow here. Outside the list, an enclosing object may hold anything. */
  get #isBetweenRecords(): boolean {
    if (this.#objectDepth !== undefined || this.#skippedDepth !== undefined) return false;
    return this.#depth === 0 || this.#depth === this.#enclosure.length;
  }

  #isOfEnvelope(byte: number): boolean {
    if (this.#objectDepth !== undefined || this.#enclosure !== "{[") return false;
    if (this.#depth === 0) return byte === OPEN_OBJECT;
    return !this.#isBetweenRecords || byte === CLOSE_LIST;
  }

  /** After the bracket of a list. */
  get #isListOfRecords(): boolean {
    return /"kvs"\s*:\s*\[$/.test(Buffer.from(this.#envelope.slice(-64)).toString("latin1"));
  }

  #open(byte: number): "record" | "stray" | "other" {
    if (this.#objectDepth !== undefined || this.#skippedDepth !== undefined) return "other";
    if (this.#depth === this.#enclosure.length) {
      if (byte !== OPEN_OBJECT) return "stray";
      this.#objectDepth = this.#depth;
      this.#objectLine = this.#line;
      return "record";
    }
    if (byte === this.#enclosure.charCodeAt(this.#depth) && (this.#depth === 0 || this.#isListOfRecords)) {
      return "other";
    }
    if (this.#depth === 0) return "stray";
    this.#skippedDepth = this.#depth;
    return "other";
  }
}
