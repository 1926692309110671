import { expect, test } from "vitest";
import { decodeTextFile } from "./decode-text.ts";

test("a byte order mark tells the encoding, and is not part of the text", () => {
  const utf16 = Buffer.from("\ufeffnode-id = 7 # é", "utf16le");
  expect(decodeTextFile(utf16)).toBe("node-id = 7 # é");
  expect(decodeTextFile(Buffer.from(utf16).swap16())).toBe("node-id = 7 # é");
  expect(decodeTextFile(Buffer.from("\ufeffé"))).toBe("é");
  expect(decodeTextFile(Buffer.of(0xe9))).toBeUndefined();
});
