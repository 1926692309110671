import { textWidth } from "@aspenjs/operator/internal";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fitLine, paintLine, selectedLine, spanOf, toned, wrapText, type Line } from "./line.ts";

const COLOURED = { hasColour: true, isAscii: false };
const PLAIN = { hasColour: false, isAscii: false };
const ASCII = { hasColour: false, isAscii: true };

const anyText = fc
  .array(fc.oneof(fc.integer({ min: 0, max: 0xff }), fc.integer({ min: 0, max: 0x10ffff })), { maxLength: 20 })
  .map((codePoints) => String.fromCodePoint(...codePoints));

test("UV1, UV2: any text becomes a line of exactly the width, without control characters", async () => {
  await fc.assert(
    fc.property(fc.array(anyText, { maxLength: 4 }), fc.integer({ min: 1, max: 40 }), (texts, width) => {
      for (const appearance of [PLAIN, ASCII]) {
        const painted = paintLine(texts, width, appearance);
        expect(textWidth(painted)).toBe(width);
        expect(painted).not.toMatch(/\p{Cc}/u);
      }
      expect(paintLine(texts, width, ASCII)).toMatch(/^[ -~]*$/);
    }),
  );
});

test("an escape sequence in a key is shown, and changes nothing", () => {
  expect(paintLine(["\u001b[2J\u001b]0;owned\u0007"], 40, PLAIN).trimEnd()).toBe("\\u001b[2J\\u001b]0;owned\\u0007");
});

test("tones are colours, and without colours they are attributes at most", () => {
  const line: Line = [toned("bad", "down"), toned("good", "up")];
  expect(paintLine(line, 6, COLOURED)).toBe("\u001b[31mdown\u001b[39m\u001b[32mup\u001b[39m");
  expect(paintLine(line, 6, PLAIN)).toBe("\u001b[1mdown\u001b[22mup");
});

test("a selected line is selected to the end of the row", () => {
  const fitted = fitLine(selectedLine(["a"]), 5, PLAIN).map(spanOf);
  expect(fitted.every(({ isSelected }) => isSelected === true)).toBe(true);
  expect(fitted.map(({ text }) => text).join("")).toBe("a    ");
});

test("text is wrapped at spaces", () => {
  expect(wrapText("one two three", 8)).toEqual(["one two", "three"]);
  expect(wrapText("unbreakable", 4)).toEqual(["unbreakable"]);
});
