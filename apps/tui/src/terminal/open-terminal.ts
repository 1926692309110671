/** Draws frames on the terminal and reports its keys. All decisions are left to the `TerminalUser`. */
import type { KeyPress } from "../state/key-press.ts";
import { InputReader } from "./input-reader.ts";

export interface TerminalUser {
  readonly subscribe: (listener: () => void) => () => void;
  readonly frame: () => readonly string[];
  readonly onPress: (press: KeyPress) => void;
  readonly onPaste: (text: string) => void;
  readonly onResize: (columns: number, rows: number) => void;
  /** Called when the terminal is closed, or when a signal asks the process to end. */
  readonly onEnd: () => void;
}

export interface TerminalHandle {
  redraw(): void;
  /** Lends the terminal to another program, and draws everything again afterwards. */
  lend<Result>(use: () => Promise<Result>): Promise<Result>;
  /** Restores the terminal to what it showed before the dashboard started. */
  close(): void;
}

const CSI = "\u001b[";
/**
 * Switches to the alternate screen, hides the cursor, turns bracketed paste on, and turns line wrapping off. With
 * wrapping, a character that the terminal draws wider than expected would shift all lines below it.
 */
const ENTER = `${CSI}?1049h${CSI}?25l${CSI}?2004h${CSI}?7l`;
/**
 * Undoes `ENTER`. It erases the screen first, because after a resize tmux lets long lines spill into the restored
 * screen.
 */
const LEAVE = `${CSI}2J${CSI}?7h${CSI}?2004l${CSI}?25h${CSI}?1049l`;
/** Synchronized output: a terminal shows everything between these two sequences at once, without flicker. */
const FRAME_START = `${CSI}?2026h`;
const FRAME_END = `${CSI}?2026l`;

export function openTerminal(user: TerminalUser, host = process): TerminalHandle {
  const { stdin, stdout, stderr } = host;
  const reader = new InputReader(user);
  const read = (text: string): void => reader.read(text);
  const size = () => ({ columns: stdout.columns || 80, rows: stdout.rows || 24 });
  let state: "shown" | "lent" | "closed" = "lent";
  let drawn: readonly string[] = [];

  function draw(): void {
    if (state !== "shown") return;
    // Right after the terminal shrinks, the current frame has too many rows, so it is cut to the terminal's height.
    const lines = Array.from({ length: size().rows }, (_, row) => user.frame()[row] ?? "");
    const changes = lines.flatMap((line, row) => (line === drawn[row] ? [] : `${CSI}${row + 1}H${CSI}2K${line}`));
    drawn = lines;
    if (changes.length > 0) stdout.write(FRAME_START + changes.join("") + FRAME_END);
  }

  function redraw(): void {
    drawn = [];
    user.onResize(size().columns, size().rows);
    draw();
  }

  function moveTo(next: typeof state): void {
    if (state === "closed") return;
    const wasShown = state === "shown";
    state = next;
    if (next === "shown") {
      stdin.setRawMode(true).on("data", read).resume();
      stdout.write(ENTER);
      redraw();
    } else if (wasShown) {
      stdin.off("data", read).pause().setRawMode(false);
      stdout.write(LEAVE);
    }
  }

  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) host.on(signal, user.onEnd);
  // Every write to a closed terminal fails. That ends the dashboard quietly instead of with a stack trace.
  for (const stream of [stdin, stdout, stderr]) stream.on("error", user.onEnd);
  stdin.setEncoding("utf8").once("end", user.onEnd);
  stdout.on("resize", redraw);
  host.once("exit", () => moveTo("closed"));
  user.subscribe(draw);
  moveTo("shown");
  return {
    redraw,
    lend: (use) => {
      moveTo("lent");
      return use().finally(() => moveTo("shown"));
    },
    close: () => moveTo("closed"),
  };
}
