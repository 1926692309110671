import { expect, test } from "vitest";
import { encodingFound } from "./encoded-search.ts";

const SECRET = Buffer.from("8f14e45fceea167a5a36dedd4bea2543", "hex");

function places(write: (bytes: Buffer) => string | Buffer): readonly Buffer[] {
  return [0, 1, 2, 3, 4, 5].map((before) => {
    const surrounded = Buffer.concat([Buffer.from("crowd").subarray(0, before), SECRET, Buffer.from("ed")]);
    return Buffer.concat([Buffer.from("some frame "), Buffer.from(write(surrounded)), Buffer.from(" and more")]);
  });
}

test.each<readonly [string, (bytes: Buffer) => string | Buffer]>([
  ["as it is", (bytes) => bytes],
  ["UTF-16", (bytes) => Buffer.from(bytes.toString("latin1"), "utf16le")],
  ["hex", (bytes) => bytes.toString("hex")],
  ["hex in capitals", (bytes) => bytes.toString("hex").toUpperCase()],
  ["base64", (bytes) => bytes.toString("base64")],
  ["base64 for addresses", (bytes) => bytes.toString("base64url")],
])("bytes are found wherever they begin: %s", (name, write) => {
  // Both kinds of base64 write most bytes alike, and the first one that fits is told.
  for (const place of places(write)) expect(name).toContain(encodingFound(SECRET, [place]));
});

test("base32 is found as tickets have it, and nothing where there is nothing", () => {
  expect(encodingFound(Buffer.from("foobar"), [Buffer.from("a mzxw6ytboi b")])).toBe("base32");
  expect(encodingFound(Buffer.from("foobar"), [Buffer.from("a MZXW6YTBOI b")])).toBe("base32 in capitals");
  expect(
    encodingFound(
      SECRET,
      places((bytes) => bytes.toString("hex").replaceAll("e", "f")),
    ),
  ).toBeUndefined();
});
