/** The longest text of a safe integer: a minus sign and 16 digits. */
const BYTES_MAX = 17;
const PATTERN = /^(0|-?[1-9][0-9]*)$/;

/** The safe integer that a value holds as decimal text; `undefined` for any other value. */
export function integerOf(value: Uint8Array): number | undefined {
  if (value.byteLength > BYTES_MAX) return undefined;
  const text = String.fromCodePoint(...value);
  return PATTERN.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}
