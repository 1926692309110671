import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { leftoversText } from "./leftovers.ts";

const VOTE = "a vote that the cluster needs for its majority";
const DOCUMENTS = "changes of documents that may be on no other disk";
const values = (names) => `large values that may be on no other disk (${names})`;
const census = (keys, areDocumentsSent = true) => ({ loneKeys: keys.split(""), areDocumentsSent });

test.each([
  [false, undefined, undefined],
  [false, census(""), undefined],
  [true, undefined, VOTE],
  [false, census("", false), DOCUMENTS],
  [false, census("abcde"), values('"a", "b", "c", "d", "e"')],
  [false, census("abcdefg"), values('"a", "b", "c", "d", "e" and 2 more')],
  [true, census("a", false), `${VOTE}; ${values('"a"')}; ${DOCUMENTS}`],
  [false, new AspenError("corrupt", "damaged"), "large values and documents that could not be checked (damaged)"],
])("MF6: the warning names all that the cluster needs of the disk: vote %s, content %j", (isNeeded, content, text) => {
  expect(leftoversText(isNeeded, content)).toBe(text);
});
