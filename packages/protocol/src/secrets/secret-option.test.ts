import { expect, test } from "vitest";
import { secretOf } from "./secret-option.ts";

const HEX = "0123456789abcdef".repeat(4);
const PHRASE = "a passphrase that is long enough for a cluster";

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

test.each([
  ["hex with a line break", `${HEX}\n`, HEX],
  ["hex with a byte order mark", `\ufeff${HEX}\r\n`, HEX],
  ["a passphrase with a line break", `${PHRASE}\n`, hexOf(Buffer.from(PHRASE))],
])("%s gives the same secret as a string and as bytes", (_name, text, secret) => {
  expect([secretOf(text).format(), secretOf(Buffer.from(text)).format()]).toEqual([secret, secret]);
});

test.each([
  ["bytes that are not text", Buffer.alloc(32, 0xc3)],
  ["bytes that begin like UTF-16", Buffer.concat([Buffer.of(0xff, 0xfe), Buffer.alloc(30, 0x91)])],
  ["control characters that end with a space", Uint8Array.from({ length: 33 }, (_, at) => at)],
  ["a passphrase in UTF-16", Buffer.from(`\ufeff${PHRASE}\r\n`, "utf16le")],
])("%s stay the secret that they were in 0.8.0", (_name, bytes) => {
  expect(secretOf(bytes).format()).toBe(hexOf(bytes));
});

test("hex in UTF-16 is refused, because aspen-node and 0.8.0 read different secrets from it", () => {
  const bytes = Buffer.from(`\ufeff${HEX}\r\n`, "utf16le");
  expect(() => secretOf(bytes)).toThrow('bytes.toString("hex")');
  expect(secretOf(bytes.toString("hex")).format()).toBe(hexOf(bytes));
  expect(secretOf(bytes.toString("utf16le")).format()).toBe(HEX);
});
