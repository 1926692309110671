/**
 * The index of a directory that is sent as one stream: a line of JSON with the names and sizes of its files, whose content
 * follows in this order.
 *
 * Invariants
 * IS1  Equal files give equal bytes: names are sorted, and there are no times and owners.
 * IS2  Names that lead out of the directory are rejected before anything is written.
 */
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { assertChildName } from "./collection-names.ts";
import type { IndexedFile } from "./indexed-file.ts";

export interface DirectoryIndex {
  readonly files: readonly IndexedFile[];
  /** The size of the index line, which is the offset at which the content of the first file begins. */
  readonly byteLength: number;
}

/** The size limit of the index line. It is enough for a directory of a million files. */
export const INDEX_BYTES_MAX = 256 * 1_048_576;
const START = '{"aspenDirectory":1,"files":[';
export const INDEX_START: Uint8Array = new TextEncoder().encode(START);

export function encodeDirectoryIndex(files: readonly IndexedFile[]): Uint8Array {
  for (const { name } of files) assertChildName(name);
  const cells = files.map(({ name, byteLength, isExecutable }) => {
    return { name, size: byteLength, ...(isExecutable ? { executable: true } : {}) };
  });
  const line = new TextEncoder().encode(`${JSON.stringify({ aspenDirectory: 1, files: cells })}\n`);
  assert(
    INDEX_START.every((byte, position) => line[position] === byte),
    "an index begins as readers expect",
  );
  if (line.byteLength <= INDEX_BYTES_MAX) return line;
  throw new AspenError("value_too_large", `the names of ${files.length} files are too long. Add several directories`);
}

/**
 * Parses the line of JSON that lists the files at the start of a directory stream.
 * @param line the first line of the stream, including its line feed
 * @param byteLength the size of the whole stream, if it is known
 * @returns `undefined` if the line is not an index, or if the sizes do not add up to `byteLength`
 * @throws AspenError `invalid_request` for a name that leads out of the directory (IS2)
 */
export function decodeDirectoryIndex(line: Uint8Array, byteLength?: number): DirectoryIndex | undefined {
  const files = readFiles(line);
  if (files === undefined) return undefined;
  const contentBytes = files.reduce((sum, file) => sum + file.byteLength, 0);
  if (byteLength !== undefined && line.byteLength + contentBytes !== byteLength) return undefined;
  const names = new Set<string>();
  for (const { name } of files) {
    assertChildName(name);
    if (names.has(name)) throw new AspenError("invalid_request", `the directory has two files ${JSON.stringify(name)}`);
    names.add(name);
  }
  return { files, byteLength: line.byteLength };
}

function readFiles(line: Uint8Array): readonly IndexedFile[] | undefined {
  let index: unknown;
  try {
    index = JSON.parse(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(line));
  } catch {
    return undefined;
  }
  if (typeof index !== "object" || index === null || !("files" in index) || !Array.isArray(index.files)) {
    return undefined;
  }
  const files = index.files.map(readFile);
  return files.every((file) => file !== undefined) ? files : undefined;
}

function readFile(cell: unknown): IndexedFile | undefined {
  if (typeof cell !== "object" || cell === null || !("name" in cell) || !("size" in cell)) return undefined;
  const { name, size } = cell;
  if (typeof name !== "string" || typeof size !== "number" || !Number.isSafeInteger(size) || size < 0) return undefined;
  return { name, byteLength: size, isExecutable: "executable" in cell && cell.executable === true };
}
