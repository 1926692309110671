import { EventEmitter } from "node:events";
import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { expect, test } from "vitest";
import { openTerminal } from "./open-terminal.ts";

const LEAVES_SCREEN = "\u001b[?1049l";

function openFakeTerminal() {
  const stdin = Object.assign(new PassThrough(), {
    isRaw: false,
    setRawMode: (isRaw: boolean): unknown => Object.assign(stdin, { isRaw }),
  });
  const stdout = Object.assign(new PassThrough({ encoding: "utf8" }), { columns: 100, rows: 3 });
  const host = Object.assign(new EventEmitter(), { stdin, stdout, stderr: new PassThrough() });
  const events: string[] = [];
  let frame: readonly string[] = ["one", "", "three", "below the screen"];
  let onFrame = (): void => {};
  const terminal = openTerminal(
    {
      subscribe: (listener) => (onFrame = listener),
      frame: () => frame,
      onPress: (press) => events.push(press),
      onPaste: (text) => events.push(`pasted ${text}`),
      onResize: (columns) => events.push(`${columns} columns`),
      onEnd: () => events.push("end"),
    },
    host as unknown as typeof process,
  );
  const written = (): string => (stdout.read() as string | null) ?? "";
  return {
    terminal,
    host,
    events,
    written,
    writtenRows: () => stripVTControlCharacters(written().replaceAll(/\u001b\[(\d+)H/g, " $1:")),
    show: (lines: readonly string[]) => {
      frame = lines;
      onFrame();
    },
  };
}

test("it shows the lines of each frame that changed, and reports keys and pasted text", async () => {
  const { host, events, writtenRows, show } = openFakeTerminal();
  expect(writtenRows()).toBe(" 1:one 2: 3:three");
  show(["two"]);
  expect(writtenRows()).toBe(" 1:two 3:");
  for (const input of ["ab\r", "\u001b[A", "\u001b[200~x\ny\u001b[201~"]) host.stdin.write(input);
  await expect.poll(() => events).toEqual(["100 columns", "a", "b", "enter", "up", "pasted x\ny"]);
});

test("a terminal that is lent gets no frames, and all of the last one when it is back", async () => {
  const { terminal, host, written, writtenRows, show } = openFakeTerminal();
  const lent = terminal.lend(async () => {
    expect([written(), host.stdin.isRaw]).toEqual([expect.stringContaining(LEAVES_SCREEN), false]);
    show(["one", "two"]);
    expect(written()).toBe("");
    throw new Error("the editor failed");
  });
  await expect(lent).rejects.toThrow("the editor failed");
  expect([writtenRows(), host.stdin.isRaw]).toEqual([" 1:one 2:two 3:", true]);
});

test("a process that exits restores the terminal, once", () => {
  const { terminal, host, written } = openFakeTerminal();
  host.emit("exit");
  expect([written(), host.stdin.isRaw]).toEqual([expect.stringContaining(LEAVES_SCREEN), false]);
  terminal.close();
  expect(written()).toBe("");
});
