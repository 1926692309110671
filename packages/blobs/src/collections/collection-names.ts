/**
 * Encodes the first child of a collection, which lists the names of the other children. The layout is that of
 * iroh-blobs: 13 bytes of header, the number of names, and each name in UTF-8 after its length. Numbers are LEB128.
 *
 * A collection of files has more after the names, which iroh-blobs does not read: a marker byte, and for each file a
 * number with its size and, in the lowest bit, whether it is executable.
 */
import { AspenError } from "@aspenjs/runtime";
import { assert, concatBytes, utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { IndexedFile } from "./indexed-file.ts";

const HEADER = new TextEncoder().encode("CollectionV0.");
const VARINT_BYTES_MAX = 5;
const SIZE_BYTES_MAX = 7;
const FILES = 1;

export interface CollectionMeta {
  readonly names: readonly string[];
  /** The size and executable flag of each file, or `undefined` if the collection was not made from files. */
  readonly files: readonly IndexedFile[] | undefined;
}

export function encodeNames(names: readonly string[]): Uint8Array {
  const parts = [HEADER, varint(names.length)];
  for (const name of names) {
    const bytes = new TextEncoder().encode(name);
    parts.push(varint(bytes.byteLength), bytes);
  }
  return concatBytes(parts);
}

export function encodeFiles(files: readonly IndexedFile[]): Uint8Array {
  const sizes = files.map(({ byteLength, isExecutable }) => varint(2 * byteLength + Number(isExecutable)));
  const names = encodeNames(files.map(({ name }) => name));
  return concatBytes([names, Uint8Array.of(FILES), ...sizes]);
}

/** @throws AspenError `corrupt` */
export function decodeMeta(bytes: Uint8Array): CollectionMeta {
  if (!HEADER.every((byte, index) => bytes[index] === byte)) throw damaged("it has another header");
  const reader = new NameReader(bytes, HEADER.byteLength);
  const count = reader.number();
  if (count > limits.childrenMax || count > reader.remaining) throw damaged("it claims too many names");
  const names: string[] = [];
  for (let index = 0; index < count; index += 1) names.push(reader.text());
  if (reader.remaining === 0) return { names, files: undefined };
  if (reader.number() !== FILES) throw damaged("it has something other than files after the names");
  const files = names.map((name) => {
    const size = reader.number(SIZE_BYTES_MAX);
    return { name, byteLength: Math.floor(size / 2), isExecutable: size % 2 === 1 };
  });
  if (reader.remaining > 0) throw damaged("it has trailing bytes");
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

function varint(value: number): Uint8Array {
  assert(value < 2 ** (7 * SIZE_BYTES_MAX), "a size has 49 bits");
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80);
  return Uint8Array.from([...bytes, rest]);
}

class NameReader {
  readonly #bytes: Uint8Array;
  #offset: number;

  constructor(bytes: Uint8Array, offset: number) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  get remaining(): number {
    return this.#bytes.byteLength - this.#offset;
  }

  number(bytesMax = VARINT_BYTES_MAX): number {
    let value = 0;
    for (let index = 0; index < bytesMax; index += 1) {
      const byte = this.#bytes[this.#offset];
      if (byte === undefined) throw damaged("it ends inside a number");
      this.#offset += 1;
      value += (byte % 0x80) * 0x80 ** index;
      // A final zero byte after other bytes is rejected, because it would be a second encoding of the same number.
      if (byte < 0x80 && (byte > 0 || index === 0)) return value;
      if (byte < 0x80) break;
    }
    throw damaged("it has a number that is too long");
  }

  text(): string {
    const byteLength = this.number();
    if (byteLength > this.remaining) throw damaged("it ends inside a name");
    const bytes = this.#bytes.subarray(this.#offset, this.#offset + byteLength);
    this.#offset += byteLength;
    try {
      return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    } catch {
      throw damaged("it has a name that is not UTF-8");
    }
  }
}

function damaged(problem: string): AspenError {
  return new AspenError("corrupt", `the names of the collection cannot be read: ${problem}`);
}
