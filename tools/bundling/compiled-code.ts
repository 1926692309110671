/**
 * Runs a script from the code that V8 has compiled for it in an earlier process.
 *
 * The compile cache of Node.js has only the functions that run while a file is loaded, so each start would compile hundreds of
 * others again. This code is kept after the program has done its work, and has all that it has used.
 *
 * V8 refuses code of another V8 or made with other flags, but it trusts the rest: it compares only the length of the source,
 * and damaged code ends the process. So a file ends with a checksum over the release of Node.js, the source and the code.
 * It covers the name of the source too, because stacks show the name that the code was compiled with.
 * A file that does not fit is ignored and replaced. That also covers one that a power cut has left half-written, so nothing is synced.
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
  /** Keeps what has been compiled so far, unless the script has started from kept code. */
  keep(): void;
}

const OWNER_ONLY = 0o600;
const WRITABLE_BY_OTHERS = 0o022;
const CHECKSUM_BYTES = 4;
const EXTENSION = ".code";
/** Each release, of Aspen or of Node.js, has files of its own. One that is still used keeps its code again. */
const FILES_MAX = 32;

/**
 * @param codePrefix the path of the file with the code, up to the part that identifies the source; `undefined` to keep none.
 * Other users must be unable to change its directory.
 */
export function compileScript(source: Buffer, filename: string, codePrefix: string | undefined): CompiledScript {
  const identity = crc32(source, crc32(`${process.version} ${process.arch} ${filename}`));
  // Windows does not tell who owns a file.
  const isKept = codePrefix !== undefined && process.geteuid !== undefined;
  const codeFile = isKept ? `${codePrefix}-${identity.toString(16)}${EXTENSION}` : undefined;
  const cachedData = codeFile === undefined ? undefined : readCode(codeFile, identity);
  // Node.js keeps a long text in Latin-1 outside of the heap, where it does not bring on a garbage collection.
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
    // Without the last flag, a named pipe would hold up the start for ever.
    const descriptor = openSync(codeFile, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      // The open file is checked, because its name may have been given to another one meanwhile.
      if (!isPrivate(fstatSync(descriptor))) return undefined;
      const content = readFileSync(descriptor);
      const code = content.subarray(0, -CHECKSUM_BYTES);
      return content.readUInt32LE(code.byteLength) === crc32(code, identity) ? code : undefined;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    // The script is compiled from its source.
    return undefined;
  }
}

/** The program runs what it reads, so no other user may be able to write it. */
export function isPrivate({ uid, mode }: { readonly uid: number; readonly mode: number }): boolean {
  return uid === process.geteuid?.() && (mode & WRITABLE_BY_OTHERS) === 0;
}

/** The program works without it, so a full disk or a directory without write access is not an error. */
function writeCode(codeFile: string, identity: number, createCode: () => Buffer): void {
  // Containers that share the directory may have the same process id.
  const staged = `${codeFile}.${Math.random().toString(36).slice(2)}`;
  try {
    // Creating the code takes long, so the file comes first.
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

/** This also removes what killed processes have staged. */
function removeOldCode(directory: string): void {
  const files = readdirSync(directory)
    .filter((name) => name.includes(EXTENSION))
    .map((name) => join(directory, name))
    .map((path) => ({ path, writtenMs: lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((left, right) => right.writtenMs - left.writtenMs);
  for (const { path } of files.slice(FILES_MAX)) rmSync(path, { force: true });
}
