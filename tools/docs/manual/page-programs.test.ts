import { expect, test } from "vitest";
import { pagePrograms } from "./page-programs.ts";

test("a program for a web page stays one when it is continued", () => {
  const programs = pagePrograms("```ts browser\na;\n```\n```ts continued\nb;\n```\n```ts\nc;\n```");
  expect(programs.map(({ isForBrowser }) => isForBrowser)).toEqual([true, undefined]);
});

test("each block is a program with the line numbers of its page", () => {
  expect(pagePrograms("# Title\n```sh\nls\n```\n```ts\na;\n```\n```js\nb;\n```\n")).toEqual([
    { line: 5, language: "ts", code: "\n\n\n\n\na;" },
    { line: 8, language: "js", code: "\n\n\n\n\n\n\n\nb;" },
  ]);
});

test("a block continues the program before it, across other blocks", () => {
  const page = "```ts\na;\n```\n```json\n1\n```\n```ts continued\nb;\n```\n";
  expect(pagePrograms(page)).toEqual([{ line: 1, language: "ts", code: "\na;\n\n\n\n\n\nb;" }]);
});

test.each(["   ```ts\n   a;\n   ```", "> ```ts\n> a;\n> ```", "~~~ts\na;\n~~~", "```` ts\r\na;\r\n````\r\n"])(
  "finds the program in %j",
  (page) => {
    expect(pagePrograms(page).map(({ code }) => code)).toEqual(["\na;"]);
  },
);

test.each([
  "```typescript\na;\n```",
  "```mjs\na;\n```",
  "```ts skip\na;\n```",
  "```ts continued\na;\n```",
  "```js\na;\n```\n```ts continued\nb;\n```",
  "```ts\na;\n",
])("refuses %j, which would go unchecked", (page) => {
  expect(() => pagePrograms(page)).toThrow(/^line \d+: /);
});
