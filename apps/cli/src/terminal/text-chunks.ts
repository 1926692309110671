type Decoder = InstanceType<typeof TextDecoder>;

/** A byte that never occurs in valid UTF-8. */
const INVALID_BYTE = 0xff;
const UTF8_MARK = [0xef, 0xbb, 0xbf];
const UTF16_MARKS = [
  { mark: [0xff, 0xfe], encoding: "utf-16le" },
  { mark: [0xfe, 0xff], encoding: "utf-16be" },
] as const;

/**
 * Converts a stream of text to UTF-8 without a byte order mark, which editors and shells on Windows write. UTF-16 is
 * detected, and any other encoding must be named. Input that is invalid in its encoding becomes a byte that is invalid
 * in UTF-8, so that the reader refuses it instead of getting wrong text.
 */
export async function* textChunks(
  chunks: AsyncIterable<Uint8Array>,
  encoding?: string,
): AsyncGenerator<Uint8Array, void, void> {
  let start: Uint8Array | undefined = new Uint8Array();
  let decoder: Decoder | undefined;
  for await (const chunk of chunks) {
    let bytes = chunk;
    if (start !== undefined) {
      bytes = start.byteLength === 0 ? chunk : Buffer.concat([start, chunk]);
      start = isStartOfMark(bytes) ? bytes : undefined;
      if (start !== undefined) continue;
      if (startsWith(bytes, UTF8_MARK)) bytes = bytes.subarray(UTF8_MARK.length);
      else decoder = utf16Decoder(bytes) ?? decoderOf(encoding);
    }
    yield decoder === undefined ? bytes : decodeOrMark(decoder, bytes);
  }
  if (decoder !== undefined) yield decodeOrMark(decoder);
  if (start !== undefined && start.byteLength > 0) yield start;
}

/**
 * Returns a decoder if the text is UTF-16. Without a byte order mark, a zero in one of the first two bytes shows that,
 * because files start with an ASCII character, and other text has no zero bytes.
 */
function utf16Decoder(bytes: Uint8Array): Decoder | undefined {
  const [first, second] = bytes;
  const unmarked = first !== 0 && second === 0 ? "utf-16le" : first === 0 && second !== 0 ? "utf-16be" : undefined;
  return decoderOf(UTF16_MARKS.find(({ mark }) => startsWith(bytes, mark))?.encoding ?? unmarked);
}

function decoderOf(encoding: string | undefined): Decoder | undefined {
  return encoding === undefined ? undefined : new TextDecoder(encoding, { fatal: true });
}

/**
 * Converts a chunk to UTF-8, or to one invalid byte if it cannot be decoded. Without `bytes`, it flushes the decoder.
 */
function decodeOrMark(decoder: Decoder, bytes?: Uint8Array): Uint8Array {
  try {
    return Buffer.from(decoder.decode(bytes, { stream: bytes !== undefined }));
  } catch (error) {
    if (error instanceof TypeError) return Buffer.of(INVALID_BYTE);
    throw error;
  }
}

/** Whether more bytes are needed to recognise the encoding. */
function isStartOfMark(bytes: Uint8Array): boolean {
  if (bytes.byteLength < 2) return true;
  const marks = [UTF8_MARK, ...UTF16_MARKS.map(({ mark }) => mark)];
  return marks.some((mark) => bytes.byteLength < mark.length && startsWith(bytes, mark.slice(0, bytes.byteLength)));
}

function startsWith(bytes: Uint8Array, mark: readonly number[]): boolean {
  return mark.every((byte, position) => bytes[position] === byte);
}
