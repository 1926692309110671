import { describe, expect, test } from "vitest";
import { collected } from "../../test/memory-host.ts";
import { textChunks } from "./text-chunks.ts";

const TEXT = '{"key":"é","value":"🌲"}\r\n';

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, "utf16le");

describe.each([1, 2, 5, 65_536])("in chunks of %d bytes", (size) => {
  async function read(bytes: Uint8Array, encoding?: string): Promise<string> {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let start = 0; start < bytes.byteLength; start += size) yield bytes.subarray(start, start + size);
    }
    return Buffer.concat(await collected(textChunks(chunks(), encoding))).toString();
  }

  test.each([
    ["UTF-8", Buffer.from(TEXT), undefined],
    ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${TEXT}`), undefined],
    ["UTF-16, little-endian", utf16(TEXT), undefined],
    ["UTF-16, big-endian", utf16(TEXT).swap16(), undefined],
    ["UTF-16 without a mark that is named", Buffer.from(TEXT, "utf16le"), "utf-16le"],
    ["a mark that contradicts the named encoding", Buffer.from(`\ufeff${TEXT}`), "windows-1252"],
  ])("%s gives the same text", async (_name, bytes, encoding) => {
    expect(await read(bytes, encoding)).toBe(TEXT);
  });

  test.each([
    ["a byte of another encoding", Buffer.from("a\nb\n\xe9c\nd\n", "latin1"), 3, undefined],
    ["a cut character at the end of a line", Buffer.from("a\n\xc3\nb\n", "latin1"), 2, undefined],
    ["lines that end with CR", Buffer.from("a\rb\r\xffc\r", "latin1"), 3, undefined],
    ["bytes that only begin like a mark", Buffer.of(0xef, 0xbb), 1, undefined],
    ["half of an emoji in UTF-16", utf16("🌲\r\n🌲\r\nc\ud83c\r\nd\r\n"), 3, undefined],
    ["half of an emoji in big-endian UTF-16", utf16("a\n\udf32b\n").swap16(), 2, undefined],
    ["UTF-16 that is cut off", utf16("a\nb").subarray(0, -1), 2, undefined],
    ["UTF-16 without a mark", Buffer.from("a,b\n", "utf16le"), 1, undefined],
    ["an invalid pair of bytes in a named encoding", Buffer.from("a\n\x81\x20\nb\n", "latin1"), 2, "shift_jis"],
  ])("an input with %s fails, and the error has the line", async (_name, bytes, line, encoding) => {
    await expect(read(bytes, encoding)).rejects.toMatchObject({ name: "UsageError", line });
  });

  test("an input that is shorter than a mark is text", async () => {
    expect([await read(Buffer.from("")), await read(Buffer.from("7"))]).toEqual(["", "7"]);
  });
});
