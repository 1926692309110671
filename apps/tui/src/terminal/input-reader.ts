/** Divides what a terminal sends into keys and pasted text. */
import type { KeyPress } from "../state/key-press.ts";

interface InputListener {
  readonly onPress: (press: KeyPress) => void;
  readonly onPaste: (text: string) => void;
}

/** The sequence of a key, or one character. There are no bindings with Alt, for which the terminal sends Escape and then the key. */
const NEXT = /^(?:\u001b(?:\[\[?|O)(?<number>\d*)[0-?]*(?<last>[$@-~])|.)/su;
const OPEN_SEQUENCE = /^\u001b(?:(?:\[\[?|O)[0-?]*)?$/;
const PASTE_START = "\u001b[200~";
const PASTE_END = "\u001b[201~";
/** If nothing follows within this time, the user has pressed Escape. */
const SEQUENCE_MS = 20;

/** By the last letter of a sequence, or by its number. Terminals differ in what they send for Home and End. */
const SEQUENCES: Readonly<Record<string, KeyPress>> = {
  A: "up",
  B: "down",
  C: "right",
  D: "left",
  H: "home",
  F: "end",
  Z: "shift-tab",
  1: "home",
  3: "delete",
  4: "end",
  5: "pageup",
  6: "pagedown",
  7: "home",
  8: "end",
};
const CONTROLS: Readonly<Record<string, KeyPress>> = {
  "\r": "enter",
  "\n": "enter",
  "\t": "tab",
  "\u0008": "backspace",
  "\u007f": "backspace",
  "\u001b": "esc",
};

export class InputReader {
  readonly #listener: InputListener;
  #unread = "";
  /** The start of a paste whose end has not arrived. */
  #pasted: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(listener: InputListener) {
    this.#listener = listener;
  }

  /** What is typed quickly arrives together, and a sequence may arrive in parts. */
  read(text: string): void {
    clearTimeout(this.#timer);
    this.#unread += text;
    while (this.#unread !== "") {
      if (this.#pasted !== undefined) {
        if (!this.#takePaste(this.#pasted)) return;
      } else if (OPEN_SEQUENCE.test(this.#unread)) {
        this.#timer = setTimeout(() => this.#takeRest(), SEQUENCE_MS).unref();
        return;
      } else this.#takeNext();
    }
  }

  /** Searches only the new text, so that a long paste takes linear time. @returns whether the paste has ended */
  #takePaste(earlier: string): boolean {
    const end = this.#unread.indexOf(PASTE_END);
    // The last characters may be the start of the end mark.
    const length = end >= 0 ? end : Math.max(0, this.#unread.length - PASTE_END.length);
    const pasted = earlier + this.#unread.slice(0, length);
    this.#unread = this.#unread.slice(end >= 0 ? end + PASTE_END.length : length);
    this.#pasted = end >= 0 ? undefined : pasted;
    if (end >= 0) this.#listener.onPaste(pasted);
    return end >= 0;
  }

  #takeRest(): void {
    while (this.#unread !== "") this.#takeNext();
  }

  #takeNext(): void {
    const { 0: text = "", groups: { number = "", last } = {} } = NEXT.exec(this.#unread) ?? {};
    this.#unread = this.#unread.slice(text.length);
    if (text === PASTE_START) this.#pasted = "";
    // The Linux console sends F1 to F5 as "[[A" to "[[E". Answers of the terminal have one of the other characters.
    if (last !== undefined && /\[[[<=>?]/.test(text)) return;
    const press = last === undefined ? pressOf(text) : SEQUENCES["~$^".includes(last) ? number : last];
    if (press !== undefined) this.#listener.onPress(press);
  }
}

function pressOf(character: string): KeyPress {
  const code = character.codePointAt(0) ?? 0;
  return CONTROLS[character] ?? (code < 0x20 ? `ctrl-${String.fromCharCode(code + 0x60)}` : character);
}
