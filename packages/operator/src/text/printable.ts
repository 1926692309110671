/**
 * Characters that could move the cursor, change the terminal or reorder a line: C0 and C1 controls, DEL, line separators
 * and bidirectional marks. Stored data must not be able to do that.
 */
const UNSAFE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029\ufeff]/gu;

/**
 * Control characters, and all characters that are invisible or that terminals draw with different widths: joiners,
 * variation selectors, skin tones and unassigned characters. With these escaped, different texts look different, and
 * columns stay aligned.
 */
const UNPRINTABLE =
  /[\p{Cc}\p{Cn}\p{Cs}\p{Bidi_Control}\p{Default_Ignorable_Code_Point}\p{Emoji_Modifier}\u2028\u2029]/gu;

/** Matches printable ASCII, which most text is. It needs no escapes, and each character takes one column. */
const PLAIN = /^[\u0020-\u007e]*$/;

const NOT_ASCII = /[^\u0020-\u007e]/gu;

const COLOUR_OR_UNSAFE = new RegExp(`\\u001b\\[[\\d;]*m|${UNSAFE.source}`, "gu");

const SHORT_ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Escapes what a terminal does not show as one character of a known width. Not reversible. */
export function printable(text: string): string {
  return isPlain(text) ? text : escaped(text, UNPRINTABLE);
}

/** Like `printable`, but also escapes everything beyond ASCII, for terminals that cannot show it. */
export function printableAscii(text: string): string {
  return isPlain(text) ? text : escaped(text, NOT_ASCII);
}

function escaped(text: string, characters: RegExp): string {
  return text.replaceAll(characters, (character) => SHORT_ESCAPES[character] ?? escapeOf(character));
}

export function isPlain(text: string): boolean {
  return PLAIN.test(text);
}

/** Writes JSON whose text cannot affect a terminal, and that parses to the same value. */
export function safeJson(value: unknown, indent?: number): string {
  // `JSON.stringify` has already escaped U+0000 to U+001F within strings. So any line feed here is indentation, and
  // must stay.
  return JSON.stringify(value, undefined, indent).replaceAll(UNSAFE, (character) =>
    character === "\n" ? character : escapeOf(character),
  );
}

/** Escapes text of several lines, such as an error message. */
export function printableLines(text: string): string {
  return text.replaceAll(UNSAFE, (character) =>
    character === "\n" || character === "\t" ? character : escapeOf(character),
  );
}

/** Escapes the unsafe characters in a rendered table, but keeps line feeds, tabs and colour sequences. */
export function printableTable(text: string): string {
  return text.replaceAll(COLOUR_OR_UNSAFE, (found) =>
    found.length > 1 || found === "\n" || found === "\t" ? found : escapeOf(found),
  );
}

function escapeOf(character: string): string {
  const digits = (character.codePointAt(0) ?? 0).toString(16);
  return digits.length > 4 ? `\\u{${digits}}` : `\\u${digits.padStart(4, "0")}`;
}
