/** Shows frames on a terminal and takes its keys. It decides nothing. */
import type { KeyPress } from "../state/key-press.ts";
import { InputReader } from "./input-reader.ts";

export interface TerminalUser {
  readonly subscribe: (listener: () => void) => () => void;
  readonly frame: () => readonly string[];
  readonly onPress: (press: KeyPress) => void;
  readonly onPaste: (text: string) => void;
  readonly onResize: (columns: number, rows: number) => void;
  /** The terminal was closed, or the process is asked to end. */
  readonly onEnd: () => void;
}

export interface TerminalHandle {
  redraw(): void;
  /** Lends the terminal to another program, and draws everything again afterwards. */
  lend<Result>(use: () => Promise<Result>): Promise<Result>;
  /** Leaves the screen as it was. */
  close(): void;
}

const CSI = "\u001b[";
/**
 * The alternate screen, no cursor, and marks around pasted text. Wrapping is off: characters that a terminal draws wider
 * than expected would shift all lines below.
 */
const ENTER = `${CSI}?1049h${CSI}?25l${CSI}?2004h${CSI}?7l`;
/** Erases the screen first: after a change of its size, tmux lets long lines spill into the screen that returns. */
const LEAVE = `${CSI}2J${CSI}?7h${CSI}?2004l${CSI}?25h${CSI}?1049l`;
/** A terminal shows what is between these two at once. */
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
    // Until the next frame, one of a larger terminal is cut.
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
  // A terminal that was closed fails every write, which must not become a stack trace.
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
