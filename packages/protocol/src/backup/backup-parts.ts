/**
 * The file format of a backup: a line that names the format, followed by parts. Each part ends with a checksum over all
 * earlier bytes of the file, so that missing or reordered parts are detected too. See SPEC.md, section 11.
 */
import { AspenError } from "@aspenjs/runtime";
import { assert, bytesToHex, equalBytes } from "@aspenjs/runtime/internal";
import { createSha256, type Sha256 } from "@aspenjs/runtime/internal/crypto";
import { protocolLimits } from "../limits.ts";

/** Files have format 2 from write level 7 on. Their entries can have an expiry, and their revisions can have touches. */
const FORMAT_MAX = 2;
/** Each part starts with one byte for its kind and four bytes for its length. */
const PART_HEAD_BYTES = 5;
const CHECKSUM_BYTES = 8;

/** The kinds of parts. `content` parts follow the `blob` or `document` part that they belong to. */
const PART_KINDS = ["head", "entries", "leases", "blob", "document", "content", "end"] as const;
const WITH_CONTENT: ReadonlySet<BackupPartKind | undefined> = new Set(["blob", "document", "content"]);

export type BackupPartKind = (typeof PART_KINDS)[number];

/** A file of changes has the same parts as a backup, and another first line. */
type FileKind = "backup" | "changes";

const firstLineOf = (file: FileKind, format: number): Uint8Array =>
  new TextEncoder().encode(`aspen-${file} ${format}\n`);

export interface BackupPart {
  readonly kind: BackupPartKind;
  readonly content: Uint8Array;
}

/** Writes the parts of one backup. */
export class BackupWriter {
  readonly #hash = createSha256();
  readonly #firstLine: Uint8Array;
  #isStarted = false;

  /** @param hasDeadlines whether the cluster has write level 7, which a reader of format 1 cannot restore */
  constructor(file: FileKind = "backup", hasDeadlines = false) {
    this.#firstLine = firstLineOf(file, hasDeadlines ? 2 : 1);
  }

  /** Returns the next part with its header and checksum. The first part also gets the line that names the format. */
  part(kind: Exclude<BackupPartKind, "end">, content: Uint8Array): Uint8Array {
    assert((kind === "head") === !this.#isStarted, "PB1: a backup begins with its head");
    const firstLine = this.#isStarted ? new Uint8Array() : this.#firstLine;
    this.#isStarted = true;
    return sealedPart(this.#hash, kind, content, firstLine);
  }

  end(): Uint8Array {
    assert(this.#isStarted, "PB1: a backup begins with its head");
    return sealedPart(this.#hash, "end", this.#hash.copy().digest());
  }
}

function sealedPart(
  hash: Sha256,
  kind: BackupPartKind,
  content: Uint8Array,
  before: Uint8Array = new Uint8Array(),
): Uint8Array {
  assert(content.byteLength <= protocolLimits.backupPartBytesMax, "a part fits its bound");
  const start = before.byteLength;
  const end = start + PART_HEAD_BYTES + content.byteLength;
  const bytes = new Uint8Array(end + CHECKSUM_BYTES);
  bytes.set(before);
  bytes[start] = PART_KINDS.indexOf(kind);
  new DataView(bytes.buffer).setUint32(start + 1, content.byteLength);
  bytes.set(content, start + PART_HEAD_BYTES);
  bytes.set(checksumWith(hash, bytes.subarray(0, end)), end);
  return bytes;
}

/** Adds the bytes to the running hash and returns the checksum up to here, which is then added to the hash as well. */
function checksumWith(hash: Sha256, bytes: Uint8Array): Uint8Array {
  const checksum = hash.update(bytes).copy().digest().subarray(0, CHECKSUM_BYTES);
  hash.update(checksum);
  return checksum;
}

/**
 * Splits the bytes of a backup into parts, and detects parts that are damaged, missing or out of order (PB2). It
 * buffers at most one incomplete part.
 */
export class BackupParts {
  readonly #hash = createSha256();
  readonly #file: FileKind;
  /** The buffer for what comes next: the first line, the header of a part, or the whole part once its size is known. */
  #next: Uint8Array;
  #filledBytes = 0;
  #checkedBytes = 0;
  #last: BackupPartKind | undefined;
  #digest: string | undefined;
  #format = 0;

  constructor(file: FileKind = "backup") {
    this.#file = file;
    this.#next = new Uint8Array(firstLineOf(file, FORMAT_MAX).byteLength);
  }

  get #noun(): string {
    return this.#file === "backup" ? "the backup" : "the file";
  }

  /** Whether the file has format 2. That is known once its head has been returned. */
  get hasDeadlines(): boolean {
    return this.#format === 2;
  }

  /** The total size of the intact parts so far. */
  get checkedBytes(): number {
    return this.#checkedBytes;
  }

  /** The SHA-256 of the whole backup, in hex. @throws AspenError `corrupt` if the backup is not complete */
  get digest(): string {
    if (this.#digest !== undefined) return this.#digest;
    const length = this.#checkedBytes + this.#filledBytes;
    if (length === 0) throw new AspenError("corrupt", `${this.#noun} is empty`);
    if (this.#checkedBytes === 0) throw otherFileError(this.#file);
    throw new AspenError("corrupt", `${this.#noun} is incomplete: it ends after ${length} bytes`, {
      details: { byteLength: length },
    });
  }

  /**
   * Adds a chunk and returns the parts that it completes. Each part has a buffer of its own, so the caller may reuse
   * the chunk, and may keep or free the parts.
   * @throws AspenError `corrupt`, `unsupported`, `invalid_request`
   */
  push(chunk: Uint8Array): readonly BackupPart[] {
    const parts: BackupPart[] = [];
    for (let at = 0; at < chunk.byteLength;) {
      if (this.#digest !== undefined) throw this.#damage("more bytes follow its end");
      const piece = chunk.subarray(at, at + this.#next.byteLength - this.#filledBytes);
      this.#next.set(piece, this.#filledBytes);
      this.#filledBytes += piece.byteLength;
      at += piece.byteLength;
      const part = this.#filledBytes === this.#next.byteLength ? this.#take(this.#next) : undefined;
      if (part !== undefined) parts.push(part);
    }
    return parts;
  }

  /** Consumes the first line or one part. For the header of a part, it only makes room for the rest. */
  #take(bytes: Uint8Array): BackupPart | undefined {
    if (this.#checkedBytes === 0) {
      this.#format = formatIn(bytes, this.#file);
      if (this.#file === "backup") this.#assertKnownFormat();
      this.#hash.update(bytes);
      this.#advance();
      return undefined;
    }
    const view = new DataView(bytes.buffer);
    const contentBytes = view.getUint32(1);
    if (contentBytes > protocolLimits.backupPartBytesMax) throw this.#damage("a part is too long");
    const end = PART_HEAD_BYTES + contentBytes;
    if (bytes.byteLength === PART_HEAD_BYTES) {
      this.#next = new Uint8Array(end + CHECKSUM_BYTES);
      this.#next.set(bytes);
      return undefined;
    }
    const digestBefore = this.#hash.copy();
    if (!equalBytes(checksumWith(this.#hash, bytes.subarray(0, end)), bytes.subarray(end))) {
      throw this.#damage("a part does not match its checksum, or parts before it are missing");
    }
    // A flipped bit in the first line of a file of changes must count as damage, so the checksum is compared first.
    this.#assertKnownFormat();
    const kind = this.#kindOf(view.getUint8(0));
    const content = bytes.subarray(PART_HEAD_BYTES, end);
    if (kind === "end") {
      if (!equalBytes(digestBefore.digest(), content)) throw this.#damage("its last part has another checksum");
      this.#digest = bytesToHex(this.#hash.digest());
    }
    this.#last = kind;
    this.#advance();
    return { kind, content };
  }

  #assertKnownFormat(): void {
    if (this.#format <= FORMAT_MAX) return;
    const problem = `${this.#noun} has format ${this.#format}, and this release knows formats up to ${FORMAT_MAX}`;
    throw new AspenError("unsupported", `${problem}; use the release that made it, or a later one`);
  }

  #advance(): void {
    this.#checkedBytes += this.#filledBytes;
    this.#next = new Uint8Array(PART_HEAD_BYTES);
    this.#filledBytes = 0;
  }

  /**
   * Returns the kind of a part, and checks that the head comes first and content follows its blob or document (PB1).
   */
  #kindOf(number: number): BackupPartKind {
    const kind = PART_KINDS[number];
    if (kind === undefined) {
      throw new AspenError("unsupported", `${this.#noun} has a part that this release does not know`);
    }
    const isFirst = this.#last === undefined;
    if ((kind === "head") !== isFirst) throw this.#damage("its parts are not in order");
    if (kind === "content" && !WITH_CONTENT.has(this.#last)) {
      throw this.#damage("its parts are not in order");
    }
    return kind;
  }

  #damage(problem: string): AspenError {
    const offset = this.#checkedBytes;
    return new AspenError("corrupt", `${this.#noun} is damaged at byte ${offset}: ${problem}`, { details: { offset } });
  }
}

function formatIn(firstLine: Uint8Array, file: FileKind): number {
  const [, kind, format] = /^aspen-(\w+) ([1-9]\d?)\n?$/.exec(new TextDecoder("latin1").decode(firstLine)) ?? [];
  if (kind !== file) throw otherFileError(file);
  return Number(format);
}

function otherFileError(file: FileKind): AspenError {
  if (file === "changes") return new AspenError("corrupt", "its first line is not that of a file of changes");
  return new AspenError("invalid_request", 'this is no backup that "aspen cluster backup" has written');
}
