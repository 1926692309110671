/**
 * Runs a script from the code that V8 compiled for it in an earlier process.
 *
 * The compile cache of Node.js holds only the functions that run while a file loads, so each start would compile
 * hundreds of others again. This module saves the code after the program has done its work, when every function that it
 * used is compiled.
 *
 * V8 refuses code from another V8 or from other flags, but trusts the rest: it compares only the length of the source,
 * and damaged code ends the process. So each file ends with a checksum over the release of Node.js, the source and the
 * code. The checksum covers the source's file name too, because stack traces show the name that the code was compiled
 * with. A file that does not match is ignored and replaced. That includes a file left half-written by a power cut, so
 * nothing needs to be synced.
 */
import { isAscii } from "node:buffer";
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

export interface CompiledScript {
  /** @returns the value of the script */
  run(): unknown;
  /** Saves the code that has been compiled so far, unless the script itself started from saved code. */
  keep(): void;
}

const OWNER_ONLY = 0o600;
const WRITABLE_BY_OTHERS = 0o022;
const CHECKSUM_BYTES = 4;
const EXTENSION = ".code";
/** The most code files to keep. Each release of Aspen or Node.js has its own, and writes it again if it was removed. */
const FILES_MAX = 32;
/** The most bytes of all code files in a directory, which is enough for the nodes of three releases. */
const BYTES_MAX = 12 * 1_048_576;

/**
 * @param codePrefix the path of the file with the code, up to the part that identifies the source; `undefined` to keep none.
 * Other users must be unable to change its directory.
 */
export function compileScript(source: Buffer, filename: string, codePrefix: string | undefined): CompiledScript {
  const identity = crc32(source, crc32(`${process.version} ${process.arch} ${filename}`));
  // No code is saved on Windows, where the owner of a file cannot be checked.
  const isKept = codePrefix !== undefined && process.geteuid !== undefined;
  const codeFile = isKept ? `${codePrefix}-${identity.toString(16)}${EXTENSION}` : undefined;
  const cachedData = codeFile === undefined ? undefined : readCode(codeFile, identity);
  // Node.js stores a long Latin-1 string outside the heap, where it does not trigger a garbage collection.
  const text = source.toString(isAscii(source) ? "latin1" : "utf8");
  const script = new Script(text, { filename, ...(cachedData === undefined ? {} : { cachedData }) });
  return {
    run: (): unknown => script.runInThisContext(),
    keep() {
      if (codeFile === undefined || script.cachedDataRejected === false) return;
      writeCode(codeFile, identity, () => script.createCachedData());
    },
  };
}

function readCode(codeFile: string, identity: number): Buffer | undefined {
  try {
    // Without `O_NONBLOCK`, a named pipe at this path would block the start for ever.
    const descriptor = openSync(codeFile, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      // The check uses the descriptor, because the path may lead to another file by now.
      if (!isPrivate(fstatSync(descriptor))) return undefined;
      const content = readFileSync(descriptor);
      const code = content.subarray(0, -CHECKSUM_BYTES);
      return content.readUInt32LE(code.byteLength) === crc32(code, identity) ? code : undefined;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    // Without readable saved code, the script is compiled from its source.
    return undefined;
  }
}

/** Whether this user owns the file and no other user can write it. That matters because its content is executed. */
export function isPrivate({ uid, mode }: { readonly uid: number; readonly mode: number }): boolean {
  return uid === process.geteuid?.() && (mode & WRITABLE_BY_OTHERS) === 0;
}

/** Saves the compiled code. Failures such as a full disk are ignored, because the program works without the file. */
function writeCode(codeFile: string, identity: number, createCode: () => Buffer): void {
  // The suffix is random, because containers that share the directory may have the same process id.
  const staged = `${codeFile}.${Math.random().toString(36).slice(2)}`;
  try {
    // The file is opened first, so that the slow `createCode` is skipped where nothing can be written.
    const descriptor = openSync(staged, "wx", OWNER_ONLY);
    try {
      const code = createCode();
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32LE(crc32(code, identity));
      writeFileSync(descriptor, Buffer.concat([code, checksum]));
      renameSync(staged, codeFile);
    } finally {
      closeSync(descriptor);
      rmSync(staged, { force: true });
    }
    removeOldCode(dirname(codeFile));
  } catch {
    // The next start tries again.
  }
}

/** Removes all but the newest code files, including temporary files that killed processes left behind. */
function removeOldCode(directory: string): void {
  const files = readdirSync(directory)
    .filter((name) => name.includes(EXTENSION))
    .map((name) => join(directory, name))
    .map((path) => ({ path, stats: lstatSync(path, { throwIfNoEntry: false }) }))
    .sort((left, right) => (right.stats?.mtimeMs ?? 0) - (left.stats?.mtimeMs ?? 0));
  let bytes = 0;
  for (const [position, { path, stats }] of files.entries()) {
    bytes += stats?.size ?? 0;
    if (position >= FILES_MAX || bytes > BYTES_MAX) rmSync(path, { force: true });
  }
}
