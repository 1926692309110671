import type { Random } from "@aspenjs/runtime";

const SECTOR_BYTES = 512;
const PER_MILLE = 1_000;

/**
 * Decides how much unsynced data survives a simulated power cut. Each part survives with a chance of `keptPerMille`.
 */
export interface CutMercy {
  readonly random: Random;
  readonly keptPerMille: number;
  /** Whether a file keeps the length of its unsynced appends, with zeros for lost data. Default: by chance, for each file. */
  readonly isLengthKept?: boolean;
}

export function isSpared({ random, keptPerMille }: CutMercy): boolean {
  return random.below(PER_MILLE) < keptPerMille;
}

type Change = { readonly endedMicros: number } & (
  | { readonly kind: "write"; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: "truncate"; readonly byteLength: number }
);

/** The content of a file: what is durable, and in order the changes that are not. */
export class DiskFile {
  readonly kind = "file";
  readonly #durable: Content;
  #pending: Change[] = [];

  constructor(durable: Uint8Array = new Uint8Array()) {
    this.#durable = new Content(durable);
  }

  change(change: Change): void {
    this.#pending.push(change);
  }

  /** Applies a sync, which makes those changes durable that had returned before the sync began. */
  sync(startedMicros: number): void {
    this.#settle((change) => change.endedMicros <= startedMicros);
  }

  /** Applies a synchronous write (`O_DSYNC`), which makes its own range durable, and earlier truncations. */
  syncRange(offset: number, byteLength: number, endedMicros: number): void {
    this.#settle((change) => {
      const isOver = change.kind === "truncate" || overlaps(change, offset, byteLength);
      return isOver && change.endedMicros <= endedMicros;
    });
  }

  /** Returns the content that a running process would read, including unsynced changes. */
  live(): Uint8Array {
    return this.#afterCut(() => true, false);
  }

  afterCut(mercy: CutMercy): Uint8Array {
    const { random, isLengthKept = random.below(2) === 0 } = mercy;
    return this.#afterCut(() => isSpared(mercy), isLengthKept);
  }

  /**
   * Returns whether the real file may have this content. If the process died during a call, any part of that call may
   * have taken effect.
   */
  mayHold(bytes: Uint8Array): boolean {
    const all = this.live();
    const certain = this.#durable.copy();
    for (const change of this.#pending) if (change.endedMicros !== Infinity) apply(certain, change, () => true);
    const sure = certain.bytes();
    const lengths = [all.length, sure.length];
    if (bytes.length < Math.min(...lengths) || bytes.length > Math.max(...lengths)) return false;
    return bytes.every((byte, index) => byte === (all[index] ?? 0) || byte === (sure[index] ?? 0));
  }

  #settle(isDurable: (change: Change) => boolean): void {
    for (const change of this.#pending.filter(isDurable)) apply(this.#durable, change, () => true);
    this.#pending = this.#pending.filter((change) => !isDurable(change));
  }

  #afterCut(isKept: () => boolean, isLengthKept: boolean): Uint8Array {
    const content = this.#durable.copy();
    for (const change of this.#pending) {
      apply(content, change, isKept);
      if (isLengthKept && change.kind === "write") content.extend(change.offset + change.bytes.length);
    }
    return content.bytes();
  }
}

/** Applies a change. `isKept` is asked for each sector of a write, because a disk persists sectors independently. */
function apply(content: Content, change: Change, isKept: () => boolean): void {
  if (change.kind === "truncate") {
    if (isKept()) content.truncate(change.byteLength);
    return;
  }
  const end = change.offset + change.bytes.length;
  for (let from = change.offset; from < end;) {
    const to = Math.min(end, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (isKept()) content.write(from, change.bytes.subarray(from - change.offset, to - change.offset));
    from = to;
  }
}

function overlaps(change: Change & { readonly kind: "write" }, offset: number, byteLength: number): boolean {
  return change.offset < offset + byteLength && offset < change.offset + change.bytes.length;
}

/** A growable byte buffer. Gaps that were never written read as zeros. */
class Content {
  #buffer: Uint8Array;
  #byteLength: number;

  constructor(bytes: Uint8Array) {
    this.#buffer = bytes;
    this.#byteLength = bytes.length;
  }

  copy(): Content {
    return new Content(new Uint8Array(this.bytes()));
  }

  bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#byteLength);
  }

  write(offset: number, bytes: Uint8Array): void {
    this.#reserve(offset + bytes.length);
    this.#buffer.set(bytes, offset);
    this.#byteLength = Math.max(this.#byteLength, offset + bytes.length);
  }

  extend(byteLength: number): void {
    if (byteLength > this.#byteLength) this.truncate(byteLength);
  }

  truncate(byteLength: number): void {
    this.#reserve(byteLength);
    if (byteLength < this.#byteLength) this.#buffer.fill(0, byteLength, this.#byteLength);
    this.#byteLength = byteLength;
  }

  #reserve(byteLength: number): void {
    if (byteLength <= this.#buffer.length) return;
    const larger = new Uint8Array(Math.max(byteLength, 2 * this.#buffer.length));
    larger.set(this.bytes());
    this.#buffer = larger;
  }
}
