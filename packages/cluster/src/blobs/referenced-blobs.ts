/**
 * The blobs that keys name. The state machine knows nothing of them: their references are ordinary values to it.
 *
 * Invariants
 * KY1  Once the state was scanned, every blob that an applied entry names is here, and held in the store.
 * KY2  A blob that was named here may be one that no key names any more. `refresh` compares with the state.
 * KY3  A key counts for `graceMs` after it has stopped naming a blob, so that watches and slow readers find the content.
 *      The key of a blob ticket then only keeps the blob: deleting it takes the access back at once.
 */
import {
  AspenError,
  decodeValueBlob,
  type ApplyOutcome,
  type Clock,
  type CommandResult,
  type KeyValueStateMachine,
  type LogEntry,
  type LogIndex,
  type OperationResult,
  type StateMachine,
  type ValueBlob,
} from "@aspenjs/api";
import { BLOB_SHARE_PREFIX, isWrite, VALUE_BLOB_START, visitCommandValues } from "@aspenjs/api/internal";
import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import { commandsOfEntry, decodeLogCommand, LARGE_VALUE_MEMBERS_KEY } from "@aspenjs/protocol/internal";
import { InterceptedMachine } from "../replication/intercepted-machine.ts";

interface NamingKey {
  /** Whether the key names the children of the blob, too. */
  readonly isSequence: boolean;
  /** The entry of the log that may have made the key name the blob. */
  readonly index: LogIndex;
  /** Since when it no longer does. */
  readonly releasedMs: number | undefined;
}

interface NamedBlob {
  blob: ValueBlob;
  readonly hold: BlobHold;
  readonly keys: Map<string, NamingKey>;
}

export interface ReferencedBlobsDeps {
  readonly store: BlobStore;
  readonly machine: KeyValueStateMachine;
  readonly clock: Pick<Clock, "defer" | "nowMs">;
  readonly graceMs: number;
}

const SCAN_PAGE_KEYS = 200;
/** Keys that are compared with the state in one turn of the event loop. */
const TURN_KEYS = 200;
/** Between two commands that are searched together. In a message there is the head of an entry between them. */
const GAP_BYTES_MAX = 64;

export class ReferencedBlobs {
  readonly #deps: ReferencedBlobsDeps;
  readonly #named = new Map<string, NamedBlob>();
  /** Named since `takeNew` was last called, perhaps again. */
  #new: ValueBlob[] = [];
  #nextIndex: LogIndex;
  #isScanned = false;
  #replacedCount = 0;

  constructor(deps: ReferencedBlobsDeps) {
    this.#deps = deps;
    this.#nextIndex = deps.machine.appliedState.lastApplied.index + 1;
  }

  /** `false` at the start, and after a snapshot was installed, until `scan` has ended. */
  get isScanned(): boolean {
    return this.#isScanned && this.#deps.machine.appliedState.lastApplied.index < this.#nextIndex;
  }

  /** In no particular order. */
  get blobs(): readonly ValueBlob[] {
    return [...this.#named.values()].map(({ blob }) => blob);
  }

  takeNew(): readonly ValueBlob[] {
    return this.#new.splice(0);
  }

  find(hash: string): ValueBlob | undefined {
    return this.#named.get(hash)?.blob;
  }

  /** A repair has replaced the state, perhaps at the same index. The old state may have lacked references. */
  noteStateReplaced(): void {
    this.#isScanned = false;
    this.#replacedCount += 1;
  }

  /** The state machine that consensus applies entries to. Other entries cost one search in their bytes. */
  observe(): StateMachine<CommandResult> {
    const { machine } = this.#deps;
    return new InterceptedMachine(machine, (entries) => {
      this.#noteEntries(entries);
      return this.#named.size === 0 && this.#isScanned ? machine.apply(entries) : this.#applyAndFollow(entries);
    });
  }

  /** Reads all keys, page by page. A state that never held a large value is not read. @throws AspenError */
  async scan(): Promise<void> {
    const { machine } = this.#deps;
    const { index } = machine.appliedState.lastApplied;
    const replacedCount = this.#replacedCount;
    const range = { kind: "prefix", prefix: "" } as const;
    let isDone = machine.get(LARGE_VALUE_MEMBERS_KEY) === undefined;
    for (let after: string | undefined; !isDone;) {
      const page = machine.scan({ range, limit: SCAN_PAGE_KEYS, reverse: false, keysOnly: false, after });
      for (const { key, value } of page.entries) this.#noteValue(key, value, index);
      after = page.entries.at(-1)?.key;
      isDone = !page.isTruncated;
      await this.#nextTurn();
    }
    if (replacedCount !== this.#replacedCount) throw new AspenError("unavailable", "the state was replaced");
    this.#nextIndex = Math.max(this.#nextIndex, index + 1);
    this.#isScanned = true;
  }

  /** Compares all blobs with the state, and lets go of those that no key has named for the grace period. */
  async refresh(): Promise<void> {
    let count = 0;
    for (const [hash, named] of this.#named) {
      this.#compare(hash, named);
      count += Math.max(1, named.keys.size);
      if (count < TURN_KEYS) continue;
      count = 0;
      await this.#nextTurn();
    }
  }

  /** The keys that name a blob now. */
  keysOf(hash: string): readonly string[] {
    const named = this.#named.get(hash);
    if (named === undefined) return [];
    this.#compare(hash, named);
    return [...named.keys].flatMap(([key, { releasedMs }]) => (releasedMs === undefined ? [key] : []));
  }

  /** Whether such a key names a blob, or did a moment ago. */
  isNamedBy(hash: string, isVisible: (key: string) => boolean): boolean {
    const named = this.#named.get(hash);
    if (named === undefined) return false;
    this.#compare(hash, named);
    return [...named.keys.keys()].some((key) => isVisible(key) && !this.#isEndedShare(key, hash));
  }

  /** The sequences whose children such keys name. */
  sequencesOf(isVisible: (key: string) => boolean): readonly string[] {
    const hashes: string[] = [];
    for (const [hash, { blob, keys }] of this.#named) {
      if (blob.format === undefined) continue;
      if ([...keys].some(([key, { isSequence }]) => isSequence && isVisible(key) && !this.#isEndedShare(key, hash))) {
        hashes.push(hash);
      }
    }
    return hashes;
  }

  /** Lets go of a blob that no key names now, without waiting for the grace period. @returns whether it is free */
  release(hash: string): boolean {
    if (this.keysOf(hash).length > 0) return false;
    this.#named.get(hash)?.hold.release();
    return this.#named.delete(hash) || true;
  }

  #noteEntries(entries: readonly LogEntry[]): void {
    const [first] = entries;
    if (first === undefined) return;
    // A snapshot has replaced the state in between.
    if (first.index > this.#nextIndex) this.#isScanned = false;
    this.#nextIndex = first.index + entries.length;
    if (!mayHaveReference(entries)) return;
    for (const { index, payload } of entries) {
      if (payload.kind !== "command" || !hasReference(payload.command)) continue;
      for (const command of commandsOfEntry(payload.command)) {
        const { action } = decodeLogCommand(command);
        if (!isWrite(action)) continue;
        visitCommandValues(action, (value, use, key) => {
          if (use === "stored") this.#noteValue(key, value, index);
        });
      }
    }
  }

  /** `append` and `move` store values under keys that only their results name. */
  async #applyAndFollow(entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> {
    const outcome = await this.#deps.machine.apply(entries);
    if (outcome.kind !== "applied") return outcome;
    const index = entries.at(-1)?.index ?? 0;
    this.#noteResults(outcome.results, index);
    return outcome;
  }

  #noteResults(results: readonly (CommandResult | undefined)[], index: LogIndex): void {
    for (const result of results) {
      if (result?.kind === "batch") this.#noteResults(result.results, index);
      if (result?.kind !== "written" || result.result.kind !== "transaction") continue;
      for (const key of createdKeys(result.result.results)) this.#noteKey(key, index);
    }
  }

  #noteKey(key: string, index: LogIndex): void {
    try {
      const entry = this.#deps.machine.get(key);
      if (entry !== undefined) this.#noteValue(key, entry.value, index);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // No blob is removed until the state has been read again.
      this.noteStateReplaced();
    }
  }

  #noteValue(key: string, value: Uint8Array, index: LogIndex): void {
    const blob = decodeValueBlob(value);
    if (blob === undefined) return;
    let named = this.#named.get(blob.hash);
    if (named === undefined) {
      named = { blob, hold: this.#deps.store.hold(), keys: new Map() };
      this.#named.set(blob.hash, named);
      named.hold.protect({ hash: blob.hash, format: blob.format ?? "raw" });
    } else if (blob.format === "sequence" && named.blob.format === undefined) {
      named.blob = blob;
      named.hold.protect({ hash: blob.hash, format: "sequence" });
    }
    this.#new.push(blob);
    named.keys.set(key, { index, releasedMs: undefined, isSequence: blob.format === "sequence" });
  }

  #compare(hash: string, { hold, keys }: NamedBlob): void {
    const { machine, clock, graceMs } = this.#deps;
    const appliedIndex = machine.appliedState.lastApplied.index;
    const nowMs = clock.nowMs();
    for (const [key, naming] of keys) {
      const { index, releasedMs } = naming;
      if (appliedIndex < index || this.#names(key, hash)) {
        if (releasedMs !== undefined) keys.set(key, { ...naming, releasedMs: undefined });
      } else if (releasedMs === undefined) keys.set(key, { ...naming, releasedMs: nowMs });
      else if (nowMs - releasedMs >= graceMs) keys.delete(key);
    }
    if (keys.size > 0) return;
    hold.release();
    this.#named.delete(hash);
  }

  #isEndedShare(key: string, hash: string): boolean {
    return key.startsWith(BLOB_SHARE_PREFIX) && !this.#names(key, hash);
  }

  #names(key: string, hash: string): boolean {
    try {
      const entry = this.#deps.machine.get(key);
      return entry !== undefined && decodeValueBlob(entry.value)?.hash === hash;
    } catch (error) {
      // The entry cannot be read now: its blob stays.
      if (error instanceof AspenError) return true;
      throw error;
    }
  }

  #nextTurn(): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.defer(resolve));
  }
}

/** The commands of a batch lie next to each other in a few buffers: to search those once takes less than each command. */
function mayHaveReference(entries: readonly LogEntry[]): boolean {
  let buffer: ArrayBufferLike | undefined;
  let start = 0;
  let end = 0;
  for (const { payload } of entries) {
    if (payload.kind !== "command") continue;
    const { command } = payload;
    const gap = command.buffer === buffer ? command.byteOffset - end : -1;
    if (gap < 0 || gap > GAP_BYTES_MAX) {
      if (buffer !== undefined && isReferenceIn(buffer, start, end)) return true;
      buffer = command.buffer;
      start = command.byteOffset;
    }
    end = command.byteOffset + command.byteLength;
  }
  return buffer !== undefined && isReferenceIn(buffer, start, end);
}

function createdKeys(results: readonly OperationResult[]): readonly string[] {
  return results.flatMap((result) => {
    if (result.kind === "transaction") return createdKeys(result.results);
    if (result.kind === "move") return result.entries.map(({ key }) => key);
    return result.kind === "append" ? [result.key] : [];
  });
}

function hasReference(command: Uint8Array): boolean {
  return isReferenceIn(command.buffer, command.byteOffset, command.byteOffset + command.byteLength);
}

function isReferenceIn(buffer: ArrayBufferLike, start: number, end: number): boolean {
  return (
    end - start > VALUE_BLOB_START.byteLength && Buffer.from(buffer, start, end - start).indexOf(VALUE_BLOB_START) >= 0
  );
}
