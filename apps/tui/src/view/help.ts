import type { Screen } from "../screens/screen.ts";
import { toned, wrapText, type Line } from "./line.ts";

/** Keys that work on every screen. */
const GLOBAL_KEYS: readonly (readonly [string, string])[] = [
  ["1-9, H, J, K", "open the screen whose tab shows the key"],
  ["0", "open Locks, Queues and Services in turn"],
  [":", "go to a screen by its name, as in :keys user/"],
  ["?", "show the keys of this screen"],
  ["w", "allow or forbid writes"],
  ["Esc", "close what is open, or go back to where you came from"],
  ["-", "switch to the previous screen"],
  ["Ctrl-L", "redraw the screen"],
  ["q, Ctrl-C", "quit"],
];

/** The largest width of the help's column of keys. A longer list of keys wraps onto further lines. */
const KEYS_WIDTH_MAX = 23;

export function helpLines({ title, bindings }: Screen<unknown>, columns: number): readonly Line[] {
  const width = Math.min(KEYS_WIDTH_MAX, Math.floor(columns / 3));
  const linesOf = (keys: string, does: string, isWrite = false): readonly Line[] => {
    const left = wrapText(keys, width);
    const right = wrapText(isWrite ? `${does} (writes)` : does, columns - width - 4);
    return Array.from({ length: Math.max(left.length, right.length) }, (_, at) => [
      toned("accent", `  ${(left[at] ?? "").padEnd(width)}  `),
      { text: right[at] ?? "", tone: isWrite ? "warning" : undefined },
    ]);
  };
  return [
    [toned("strong", `Keys of ${title}`)],
    ...bindings.flatMap(({ keys, does, isWrite }) => linesOf(keys.map(keyLabel).join(", "), does, isWrite)),
    [],
    [toned("strong", "Keys of every screen")],
    ...GLOBAL_KEYS.flatMap(([keys, does]) => linesOf(keys, does)),
  ];
}

const KEY_LABELS: Readonly<Record<string, string>> = {
  up: "Up",
  down: "Down",
  left: "Left",
  right: "Right",
  pageup: "PgUp",
  pagedown: "PgDn",
  home: "Home",
  end: "End",
  enter: "Enter",
  esc: "Esc",
  tab: "Tab",
  "shift-tab": "Shift-Tab",
  delete: "Delete",
  backspace: "Backspace",
  " ": "Space",
};

export function keyLabel(key: string): string {
  return KEY_LABELS[key] ?? (key.startsWith("ctrl-") ? `Ctrl-${key.slice(5).toUpperCase()}` : key);
}
