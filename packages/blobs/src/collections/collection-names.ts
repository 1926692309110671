/**
 * Encodes the first child of a collection, which lists the names of the other children. The layout is that of
 * iroh-blobs: 13 bytes of header, the number of names, and each name in UTF-8 after its length. Numbers are LEB128.
 *
 * A collection of files has more after the names, which iroh-blobs does not read: a marker byte, and for each file a
 * number with its size and, in the lowest bit, whether it is executable.
 */
import { ByteCursor, encodeVarint, VARINT_TRUNCATED } from "@aspenjs/codec/internal";
import { AspenError } from "@aspenjs/runtime";
import { concatBytes, utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { IndexedFile } from "./indexed-file.ts";

const HEADER = new TextEncoder().encode("CollectionV0.");
const FILES = 1;

export interface CollectionMeta {
  readonly names: readonly string[];
  /** The size and executable flag of each file, or `undefined` if the collection was not made from files. */
  readonly files: readonly IndexedFile[] | undefined;
}

export function encodeNames(names: readonly string[]): Uint8Array {
  const parts = [HEADER, encodeVarint(names.length)];
  for (const name of names) {
    const bytes = new TextEncoder().encode(name);
    parts.push(encodeVarint(bytes.byteLength), bytes);
  }
  return concatBytes(parts);
}

export function encodeFiles(files: readonly IndexedFile[]): Uint8Array {
  const sizes = files.map(({ byteLength, isExecutable }) => encodeVarint(2 * byteLength + Number(isExecutable)));
  const names = encodeNames(files.map(({ name }) => name));
  return concatBytes([names, Uint8Array.of(FILES), ...sizes]);
}

/** @throws AspenError `corrupt` */
export function decodeMeta(bytes: Uint8Array): CollectionMeta {
  if (!HEADER.every((byte, index) => bytes[index] === byte)) throw damaged("it has another header");
  const cursor = new ByteCursor();
  cursor.reset(bytes, HEADER.byteLength);
  const count = readNumber(cursor);
  if (count > limits.childrenMax || count > cursor.rest().byteLength) throw damaged("it claims too many names");
  const names: string[] = [];
  for (let index = 0; index < count; index += 1) names.push(readName(cursor));
  if (cursor.rest().byteLength === 0) return { names, files: undefined };
  if (readNumber(cursor) !== FILES) throw damaged("it has something other than files after the names");
  const files = names.map((name) => {
    const size = readNumber(cursor);
    return { name, byteLength: Math.floor(size / 2), isExecutable: size % 2 === 1 };
  });
  if (cursor.rest().byteLength > 0) throw damaged("it has trailing bytes");
  return { names, files };
}

/**
 * Checks that a name is a relative path with `/` between its parts, and cannot lead out of a directory on any operating
 * system.
 * @throws AspenError `invalid_request`
 */
export function assertChildName(name: string): void {
  const problem = nameProblem(name);
  if (problem !== undefined) throw new AspenError("invalid_request", `the name ${JSON.stringify(name)} ${problem}`);
}

function nameProblem(name: string): string | undefined {
  if (name === "") return "is empty";
  if (!name.isWellFormed()) return "is not valid text";
  if (utf8ByteLength(name) > limits.childNameBytesMax) return `is longer than ${limits.childNameBytesMax} bytes`;
  if (name.includes("\0")) return "has a zero byte";
  if (name.includes("\\")) return "has a backslash";
  if (/^[A-Za-z]:/.test(name)) return "names a drive";
  const parts = name.split("/");
  if (parts.some((part) => part === "" || part === "." || part === "..")) {
    return "leads out of its directory or has an empty part";
  }
  return undefined;
}

function readNumber(cursor: ByteCursor): number {
  const value = cursor.varint();
  if (value >= 0) return value;
  throw damaged(value === VARINT_TRUNCATED ? "it ends inside a number" : "it has a number that is too long");
}

function readName(cursor: ByteCursor): string {
  const byteLength = readNumber(cursor);
  const bytes = cursor.rest().subarray(0, byteLength);
  if (bytes.byteLength < byteLength) throw damaged("it ends inside a name");
  cursor.offset += byteLength;
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw damaged("it has a name that is not UTF-8");
  }
}

function damaged(problem: string): AspenError {
  return new AspenError("corrupt", `the names of the collection cannot be read: ${problem}`);
}
