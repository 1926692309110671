/** A line of text that is being edited, with the keys of a shell prompt. */
import type { Line } from "../view/line.ts";
import { typedCharacter, type KeyPress } from "./key-press.ts";

export interface TextField {
  readonly text: string;
  /** The position of the cursor, counted in grapheme clusters (characters as the user sees them). */
  readonly cursor: number;
}

export const EMPTY_FIELD: TextField = { text: "", cursor: 0 };

const segmenter = new Intl.Segmenter();

export function fieldWith(text: string): TextField {
  return { text, cursor: charactersOf(text).length };
}

/** Returns `undefined` for keys that do not edit text. */
export function editField(field: TextField, press: KeyPress): TextField | undefined {
  const characters = charactersOf(field.text);
  const { cursor } = field;
  const at = (position: number): TextField => ({ ...field, cursor: position });
  const without = (from: number, to: number): TextField => ({
    text: [...characters.slice(0, from), ...characters.slice(to)].join(""),
    cursor: from,
  });
  switch (press) {
    case "left":
      return at(Math.max(0, cursor - 1));
    case "right":
      return at(Math.min(characters.length, cursor + 1));
    case "home":
    case "ctrl-a":
      return at(0);
    case "end":
    case "ctrl-e":
      return at(characters.length);
    case "backspace":
      return cursor === 0 ? field : without(cursor - 1, cursor);
    case "delete":
      return without(cursor, cursor + 1);
    case "ctrl-u":
      return without(0, cursor);
    case "ctrl-k":
      return without(cursor, characters.length);
    case "ctrl-w":
      return without(startOfWord(characters, cursor), cursor);
    default: {
      const character = typedCharacter(press);
      return character === undefined ? undefined : insertText(field, character);
    }
  }
}

export function insertText(field: TextField, text: string): TextField {
  const characters = charactersOf(field.text);
  const before = characters.slice(0, field.cursor).join("") + text;
  // The cursor position is counted anew, because an inserted combining mark merges with the character before it.
  return { text: before + characters.slice(field.cursor).join(""), cursor: charactersOf(before).length };
}

/** Inserts pasted text at the cursor, with its line breaks and tabs turned into spaces. */
export function pasteText(field: TextField, text: string): TextField {
  return insertText(field, text.replace(/[\r\n]+$/, "").replaceAll(/[\r\n\t]+/g, " "));
}

/** The text with its cursor. Text that is longer than the room is shown around the cursor. */
export function fieldLine({ text, cursor }: TextField, room: number): Line {
  const characters = charactersOf(text);
  const first = Math.max(0, cursor - Math.max(1, room - 2));
  const before = characters.slice(first, cursor).join("");
  const under = characters[cursor] ?? " ";
  return [before, { text: under, isSelected: true }, characters.slice(cursor + 1).join("")];
}

function charactersOf(text: string): readonly string[] {
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

function startOfWord(characters: readonly string[], cursor: number): number {
  let start = cursor;
  while (start > 0 && characters[start - 1] === " ") start -= 1;
  while (start > 0 && characters[start - 1] !== " ") start -= 1;
  return start;
}
