/** Divides what a terminal sends into keys and pasted text. */
import type { KeyPress } from "../state/key-press.ts";

interface InputListener {
  readonly onPress: (press: KeyPress) => void;
  readonly onPaste: (text: string) => void;
}

/**
 * Matches the next key: an escape sequence, or one character. Alt and a key arrive as Escape and then that key, and are
 * read as two keys, because no binding uses Alt.
 */
const NEXT = /^(?:\u001b(?:\[\[?|O)(?<number>\d*)[0-?]*(?<last>[$@-~])|.)/su;
const OPEN_SEQUENCE = /^\u001b(?:(?:\[\[?|O)[0-?]*)?$/;
const PASTE_START = "\u001b[200~";
const PASTE_END = "\u001b[201~";
/**
 * How long to wait for the rest of an escape sequence. If nothing follows in time, the user has pressed Escape itself.
 */
const SEQUENCE_MS = 20;

/**
 * The key for each escape sequence, by its last letter or its number. Terminals differ in what they send for Home and
 * End.
 */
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
  /** The text of a paste so far, while its end mark has not arrived. It is `undefined` outside a paste. */
  #pasted: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(listener: InputListener) {
    this.#listener = listener;
  }

  /** Takes a chunk of input, which may hold several keys, or end in the middle of an escape sequence. */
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

  /**
   * Adds the unread input to the paste. Only the new text is searched for the end mark, so a long paste takes linear
   * time.
   * @returns whether the paste has ended
   */
  #takePaste(earlier: string): boolean {
    const end = this.#unread.indexOf(PASTE_END);
    // The last characters stay unread, because they may be the first part of the end mark.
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
    // These sequences are ignored: F1 to F5 of the Linux console ("[[A" to "[[E"), and the terminal's replies to
    // queries, in which one of `<=>?` follows the bracket.
    if (last !== undefined && /\[[[<=>?]/.test(text)) return;
    const press = last === undefined ? pressOf(text) : SEQUENCES["~$^".includes(last) ? number : last];
    if (press !== undefined) this.#listener.onPress(press);
  }
}

function pressOf(character: string): KeyPress {
  const code = character.codePointAt(0) ?? 0;
  return CONTROLS[character] ?? (code < 0x20 ? `ctrl-${String.fromCharCode(code + 0x60)}` : character);
}
