import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cutToWidth, terminalCell, textWidth } from "./text-width.ts";

test("text is cut between characters", () => {
  expect(cutToWidth("木木木", 5)).toBe("木木…");
  expect(cutToWidth("🌲🌲🌲", 4)).toBe("🌲…");
  expect(cutToWidth("e\u0301e\u0301e\u0301", 2)).toBe("e\u0301…");
  expect(cutToWidth("abc", 3)).toBe("abc");
  expect(cutToWidth("abc", 0)).toBe("");
});

test("what terminals draw with different widths is escaped, so that different texts look different", () => {
  expect(terminalCell("a\u200bb", 10)).toBe("a\\u200bb  ");
  expect(terminalCell("👍🏽", 12)).toBe("👍\\u{1f3fd} ");
  expect(terminalCell("❤\ufe0f", 8)).toBe("❤\\ufe0f ");
});

test("a cell has its width for any text", async () => {
  const text = fc
    .array(fc.oneof(fc.integer({ min: 0, max: 0xff }), fc.integer({ min: 0, max: 0x10ffff })))
    .map((codes) => String.fromCodePoint(...codes));
  await fc.assert(
    fc.property(text, fc.integer({ min: 1, max: 30 }), (given, width) => {
      const cell = terminalCell(given, width);
      expect(textWidth(cell)).toBe(width);
      expect(cell).not.toMatch(/\p{Cc}/u);
    }),
  );
});
