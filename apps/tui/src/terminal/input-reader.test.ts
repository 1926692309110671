import { expect, test } from "vitest";
import { InputReader } from "./input-reader.ts";

function eventsOf(...chunks: readonly string[]): string[] {
  const events: string[] = [];
  const reader = new InputReader({
    onPress: (press) => events.push(press),
    onPaste: (text) => events.push(`pasted ${text}`),
  });
  for (const chunk of chunks) reader.read(chunk);
  return events;
}

test("keys have the names that bindings use", () => {
  expect(eventsOf("\u001b[A", "\r", "\u0003", "\u001b[Z")).toEqual(["up", "enter", "ctrl-c", "shift-tab"]);
  expect(eventsOf("木", "🌲", "\u007f", "\u001b[3~")).toEqual(["木", "🌲", "backspace", "delete"]);
});

test.each(["[H", "OH", "[1~", "[7~", "[7^", "[1;5H"])("terminals differ: %s is Home", (sequence) => {
  expect(eventsOf(`\u001b${sequence}`)).toEqual(["home"]);
});

test("keys without a name type nothing", () => {
  expect(eventsOf("\u001bOP", "\u001b[15~", "\u001b[[A", "\u001b[2~", "x")).toEqual(["x"]);
});

test("keys that are pressed quickly arrive together, and are taken one by one", () => {
  expect(eventsOf("SELECT 1\r")).toEqual([...Array.from("SELECT 1"), "enter"]);
  expect(eventsOf("\u001bq")).toEqual(["esc", "q"]);
});

test("sequences and pasted text may be divided anywhere", () => {
  const input = "a\u001b[6~\u001b[200~x\n\u001b[Ay\u001b[201~b";
  expect(eventsOf(...Array.from(input))).toEqual(["a", "pagedown", "pasted x\n\u001b[Ay", "b"]);
});

test("answers of the terminal and mouse reports type nothing", () => {
  expect(eventsOf("\u001b[?1;2c", "\u001b[<0;", "3;4M", "\u001b[?1A", "x")).toEqual(["x"]);
});

test("a paste of ten million characters arrives whole", () => {
  const chunks = Array.from({ length: 2_500 }, () => `木${"x".repeat(3_999)}`);
  const events = eventsOf("\u001b[200~", ...chunks, "\u001b[201~q");
  expect(events.map((event) => event.length)).toEqual(["pasted ".length + 10_000_000, 1]);
});

test("Escape is a key if nothing follows", async () => {
  const events = eventsOf("\u001b");
  expect(events).toEqual([]);
  await expect.poll(() => events).toEqual(["esc"]);
});
