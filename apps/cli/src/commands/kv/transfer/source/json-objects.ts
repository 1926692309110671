/**
 * Finds the objects that are records in a JSON text of any size and layout: on lines of their own, over several lines,
 * in an array, or in an array inside an object (the "envelope").
 *
 * `JSON.parse` would need the whole file in memory, and splitting at line breaks fails for indented JSON. So a
 * streaming tokenizer tracks the brackets, and the bytes of each record are cut out and parsed on their own.
 */
import { Tokenizer, TokenizerError, TokenType, type ParsedTokenInfo } from "@streamparser/json";
import { badOutcome, type ImportRecord, type RecordOutcome } from "./import-record.ts";
import { NOT_JSON } from "./json-fields.ts";

/** The brackets around the records: none, those of a list, or those of the list `kvs` inside an object. */
export type Enclosure = "" | "[" | "{[";

/** Turns the JSON objects of one export format into keys and values. */
export interface ObjectReader {
  object(text: Uint8Array): readonly RecordOutcome[];
  /** Checks the object that encloses a list of records. Its text comes with the records left out of the list. */
  envelope?(text: Uint8Array): readonly RecordOutcome[];
  /** Called at the end of a text whose objects are all closed. */
  end?(): readonly RecordOutcome[];
}

interface ObjectOptions {
  readonly enclosure: Enclosure;
  readonly objectBytesMax: number;
  readonly reader: ObjectReader;
}

/**
 * The largest size of the object around a list of records, without the records. It normally holds only a few numbers.
 */
const ENVELOPE_BYTES_MAX = 65_536;
const TAB = 0x09;
const LINE_FEED = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;
const BACKSLASH = 0x5c;
const UNDERSCORE = 0x5f;
const DELETE = 0x7f;
const CUT = "the file is incomplete: it ends inside a JSON object or list";

export async function* jsonObjectRecords(
  chunks: AsyncIterable<Uint8Array>,
  options: ObjectOptions,
): AsyncGenerator<ImportRecord, void, void> {
  const finder = new ObjectFinder(options);
  for await (const chunk of chunks) {
    const canContinue = finder.read(chunk);
    yield* finder.records.splice(0);
    if (!canContinue) return;
  }
  finder.end();
  yield* finder.records;
}

/**
 * Cuts the records out of a stream of JSON. The tokenizer only finds where each starts and ends, and the reader gets
 * the original bytes, so that no number is rounded.
 */
class ObjectFinder {
  readonly records: ImportRecord[] = [];
  readonly #options: ObjectOptions;
  readonly #tokenizer = new Tokenizer();
  #place: "outside" | "envelope" | "list" | "record" = "outside";
  /** How many brackets are open in the current record, or in the object around the list of records. */
  #depth = 0;
  #lastString: unknown;
  #line = 1;
  #objectLine = 1;
  #lastByte = 0;
  #isAfterBackslash = false;
  /** The input that `#cut` has not taken yet. It starts at the offset `#cutOffset`. */
  #uncut: Uint8Array[] = [];
  #cutOffset = 0;
  /** The bytes of the object around the records, up to the opening bracket of their list. */
  readonly #envelope: Uint8Array[] = [];

  constructor(options: ObjectOptions) {
    this.#options = options;
    this.#tokenizer.onToken = (token) => (this.#isInObject ? this.#takeInObject(token) : this.#takeBetween(token));
  }

  /**
   * Reads the next chunk, and adds the records that end in it. Returns false after an error that makes the rest
   * unreadable.
   */
  read(chunk: Uint8Array): boolean {
    this.#uncut.push(chunk);
    try {
      this.#tokenize(chunk);
    } catch (error) {
      if (!(error instanceof TokenizerError)) throw error;
      if (this.#isInObject) this.#add([badOutcome(NOT_JSON)], this.#objectLine);
      else this.#add([this.#stray()]);
      return false;
    }
    const max = this.#place === "envelope" ? ENVELOPE_BYTES_MAX : this.#options.objectBytesMax;
    if ([...this.#envelope, ...this.#uncut].reduce((sum, piece) => sum + piece.byteLength, 0) <= max) return true;
    this.#add([badOutcome(`the object that starts here has no end within ${max} bytes`)], this.#objectLine);
    return false;
  }

  end(): void {
    if (this.#place !== "outside") this.#add([badOutcome(CUT)]);
    else if (Buffer.concat(this.#uncut).toString().trim() !== "") this.#add([this.#stray()]);
    else this.#add(this.#options.reader.end?.() ?? []);
  }

  get #isInObject(): boolean {
    return this.#place === "record" || this.#place === "envelope";
  }

  /**
   * Feeds the chunk to the tokenizer line by line, to keep count of the lines. Escapes and bytes that are not printable
   * ASCII are replaced first, because the tokenizer decodes them slowly. The reader checks the real strings later.
   */
  #tokenize(chunk: Uint8Array): void {
    const ascii = new Uint8Array(chunk);
    let start = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const byte = chunk[at] ?? 0;
      const isInEscape = this.#isAfterBackslash || byte === BACKSLASH;
      this.#isAfterBackslash = isInEscape && !this.#isAfterBackslash;
      if (byte >= SPACE && byte <= DELETE && !isInEscape) continue;
      const isLineEnd = byte === LINE_FEED || byte === RETURN;
      ascii[at] = isLineEnd || byte === TAB ? SPACE : UNDERSCORE;
      if (!isLineEnd) continue;
      this.#tokenizer.write(ascii.subarray(start, at + 1));
      start = at + 1;
      if (byte === RETURN || (chunk[at - 1] ?? this.#lastByte) !== RETURN) this.#line += 1;
    }
    this.#tokenizer.write(ascii.subarray(start));
    this.#lastByte = chunk.at(-1) ?? this.#lastByte;
  }

  #takeBetween({ token, offset }: ParsedTokenInfo): void {
    const { enclosure } = this.#options;
    const isInList = this.#place === "list";
    if (token === TokenType.LEFT_BRACE && (isInList || enclosure !== "[")) {
      this.#place = isInList || enclosure === "" ? "record" : "envelope";
      this.#objectLine = this.#line;
    } else if (token === TokenType.LEFT_BRACKET && !isInList && enclosure === "[") this.#place = "list";
    else if (token === TokenType.RIGHT_BRACKET && isInList) this.#place = enclosure === "[" ? "outside" : "envelope";
    else if (token !== TokenType.COMMA) throw new TokenizerError("not an object");
    this.#depth = 1;
    this.#cut(this.#isInObject ? offset : offset + 1);
  }

  #takeInObject({ token, value, offset }: ParsedTokenInfo): void {
    const { enclosure, reader } = this.#options;
    if (token === TokenType.STRING) this.#lastString = value;
    if (token === TokenType.LEFT_BRACE || token === TokenType.LEFT_BRACKET) this.#depth += 1;
    if (token === TokenType.RIGHT_BRACE || token === TokenType.RIGHT_BRACKET) this.#depth -= 1;
    if (this.#place === "record") {
      if (this.#depth > 0) return;
      this.#place = enclosure === "" ? "outside" : "list";
      this.#add(reader.object(this.#cut(offset + 1)), this.#objectLine);
    } else if (this.#depth === 0) {
      this.#place = "outside";
      const envelope = Buffer.concat([...this.#envelope.splice(0), this.#cut(offset + 1)]);
      this.#add(reader.envelope?.(envelope) ?? []);
    } else if (this.#depth === 2 && token === TokenType.LEFT_BRACKET && this.#lastString === "kvs") {
      this.#place = "list";
      this.#envelope.push(new Uint8Array(this.#cut(offset + 1)));
    }
  }

  /** Removes the input up to this offset from `#uncut`, and returns it. */
  #cut(offset: number): Uint8Array {
    const bytes = (this.#uncut.length === 1 ? this.#uncut[0] : undefined) ?? Buffer.concat(this.#uncut);
    const byteLength = offset - this.#cutOffset;
    this.#uncut = [bytes.subarray(byteLength)];
    this.#cutOffset = offset;
    return bytes.subarray(0, byteLength);
  }

  #add(outcomes: readonly RecordOutcome[], line = this.#line): void {
    for (const outcome of outcomes) {
      const byteLength =
        outcome.kind === "pair" ? Buffer.byteLength(outcome.pair.key) + outcome.pair.value.byteLength : 0;
      this.records.push({ line, lastLine: this.#line, endOffset: this.#cutOffset, byteLength, outcome });
    }
  }

  #stray(): RecordOutcome {
    const [text] = /\S[^\r\n]{0,19}/u.exec(Buffer.concat(this.#uncut).toString()) ?? [""];
    return badOutcome(`expected a JSON object, not ${JSON.stringify(text)}`);
  }
}
