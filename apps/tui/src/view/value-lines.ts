/** Lays out a value for the screen as text, as indented JSON, or as a hex dump. */
import { decodeText, parseJson, printableEntryValue, textWidth, type CheckedEntry } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import { shownText, type Appearance } from "./line.ts";

export const VALUE_FORMS = ["auto", "text", "json", "hex"] as const;
export type ValueForm = (typeof VALUE_FORMS)[number];

export interface ValueView {
  readonly form: ValueForm;
  readonly columns: number;
  readonly appearance: Appearance;
}

const graphemes = new Intl.Segmenter();

/** Caches the last layout of each value, because every frame asks for the lines of the visible value again. */
const latestLines = new WeakMap<object, { readonly view: string; readonly lines: readonly string[] }>();

export function valueLines(entry: CheckedEntry, view: ValueView): readonly string[] {
  return entry.blob === undefined ? bytesLines(entry.value, view) : largeValueLines(entry);
}

export function bytesLines(value: Uint8Array, view: ValueView): readonly string[] {
  const name = `${view.form} ${view.columns} ${view.appearance.isAscii}`;
  const known = latestLines.get(value);
  if (known?.view === name) return known.lines;
  const lines = computeLines(value, view);
  latestLines.set(value, { view: name, lines });
  return lines;
}

function largeValueLines(entry: CheckedEntry): readonly string[] {
  return [printableEntryValue(entry), "", '"aspen kv get KEY --file FILE" writes it to a file'];
}

function computeLines(value: Uint8Array, { form, columns, appearance }: ValueView): readonly string[] {
  if (value.byteLength === 0) return ["(empty)"];
  const text = form === "hex" ? undefined : decodeText(value);
  if (text === undefined) return hexLines(value.subarray(0, limits.previewBytes), columns);
  const json = form === "text" ? undefined : indentedJson(text);
  if (form === "json" && json === undefined) return ["(this value is not JSON; press v for another form)"];
  const shown = (json ?? text).slice(0, limits.previewBytes);
  const lines = shown.split("\n").flatMap((line) => wrapLine(line, columns, appearance));
  const isCut = shown.length < (json ?? text).length;
  return isCut ? [...lines, `(the first ${limits.previewBytes / 1_024} KiB are shown)`] : lines;
}

/** Wraps a line at the width of the screen, even in the middle of a word. */
function wrapLine(line: string, columns: number, appearance: Appearance): readonly string[] {
  const text = shownText(line, appearance);
  if (textWidth(text) <= columns) return [text];
  const lines: string[] = [];
  let current = "";
  let width = 0;
  for (const { segment } of graphemes.segment(text)) {
    const segmentWidth = textWidth(segment);
    if (width + segmentWidth > columns) {
      lines.push(current);
      current = "";
      width = 0;
    }
    current += segment;
    width += segmentWidth;
  }
  return [...lines, current];
}

const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const INDENT = "  ";

/**
 * Indents JSON by changing only its whitespace, because parsing and printing it would round large numbers. Returns
 * `undefined` for text that is not a JSON object or array.
 */
export function indentedJson(text: string): string | undefined {
  if (!/^\s*[{[]/.test(text) || parseJson(text) === undefined) return undefined;
  let indented = "";
  let depth = 0;
  let before = "";
  for (const [token] of text.matchAll(JSON_TOKEN)) {
    const isOpening = token === "{" || token === "[";
    const isClosing = token === "}" || token === "]";
    const isInEmpty = isClosing && (before === "{" || before === "[");
    if (isClosing) depth -= 1;
    const startsLine = (isClosing && !isInEmpty) || (!isClosing && ["{", "[", ","].includes(before));
    indented += startsLine ? `\n${INDENT.repeat(depth)}${token}` : token;
    if (token === ":") indented += " ";
    if (isOpening) depth += 1;
    before = token;
  }
  return indented;
}

/** Formats a hex dump. Each line has the offset, the bytes in hex, and the same bytes as ASCII characters. */
function hexLines(bytes: Uint8Array, columns: number): readonly string[] {
  const perLine = columns >= 75 ? 16 : columns >= 42 ? 8 : 4;
  return Array.from({ length: Math.ceil(bytes.byteLength / perLine) }, (_, line) => {
    const row = [...bytes.subarray(line * perLine, (line + 1) * perLine)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const characters = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("");
    return `${(line * perLine).toString(16).padStart(6, "0")}  ${hex.padEnd(perLine * 3 - 1)}  ${characters}`;
  });
}
