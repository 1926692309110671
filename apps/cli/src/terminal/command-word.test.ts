import { expect, test } from "vitest";
import { commandWord } from "./command-word.ts";

test.each([
  ["linux", "/home/my files/ticket", "'/home/my files/ticket'"],
  ["win32", "notes/a.txt", "notes/a.txt"],
  ["win32", String.raw`C:\Users\O'Neil Jr\ticket`, String.raw`"C:\Users\O'Neil Jr\ticket"`],
  ["win32", "a,b", '"a,b"'],
  ["win32", "it's $HOME", "'it''s $HOME'"],
] as const)("on %s, %s is printed as %s", (platform, text, word) => {
  expect(commandWord(text, platform)).toBe(word);
});
