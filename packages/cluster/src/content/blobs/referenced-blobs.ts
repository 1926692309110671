/**
 * Tracks which blobs the keys reference ("name"), and protects those blobs from garbage collection.
 *
 * The state machine cannot do this, because a reference is an ordinary value to it. So this class scans all keys once,
 * and then looks for references in each applied log entry. It does not follow deletions. Instead, it later compares its
 * list with the state.
 *
 * Invariants
 * KY1  Once the state was scanned, every blob that an applied entry names is listed, and held in the store.
 * KY2  A listed blob may be one that no key names any more. `refresh` compares the list with the state.
 * KY3  A key counts for `graceMs` after it has stopped naming a blob, so that watches and slow readers find the
 *      content. The key of a blob ticket then only keeps the blob: deleting it takes the access back at once.
 */
import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import { decodeValueBlob, type CommandResult, type KeyValueStateMachine, type OperationResult } from "@aspenjs/kv";
import { BLOB_SHARE_PREFIX, isWrite, VALUE_BLOB_START, visitCommandValues } from "@aspenjs/kv/internal";
import type { ApplyOutcome, LogEntry, LogIndex, StateMachine, ValueBlob } from "@aspenjs/ports";
import { commandsOfEntry, decodeLogCommand, LARGE_VALUE_MEMBERS_KEY } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { InterceptedMachine } from "../../core/replication/intercepted-machine.ts";

interface NamingKey {
  /** Whether the key references the blob as a sequence (a list of blobs), and so references its children too. */
  readonly isSequence: boolean;
  /** The index of the log entry that may have written the reference into the key. */
  readonly index: LogIndex;
  /** When the key was found to no longer reference the blob. `undefined` while it still does. */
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
/** How many keys are compared with the state in one turn of the event loop. */
const TURN_KEYS = 200;
/**
 * Two commands in one buffer are searched for references together if at most this many bytes lie between them. In a
 * Raft message, that gap is the header of an entry.
 */
const GAP_BYTES_MAX = 64;

export class ReferencedBlobs {
  readonly #deps: ReferencedBlobsDeps;
  readonly #named = new Map<string, NamedBlob>();
  /** The blobs that keys were written with since the last call of `takeNew`. A blob can appear more than once. */
  #new: ValueBlob[] = [];
  #nextIndex: LogIndex;
  #isScanned = false;
  #replacedCount = 0;
  #scanning: Promise<void> | undefined;
  #isStopped = false;

  constructor(deps: ReferencedBlobsDeps) {
    this.#deps = deps;
    this.#nextIndex = deps.machine.appliedState.lastApplied.index + 1;
  }

  /**
   * Whether all references are known. It is `false` at the start and after a snapshot was installed, until `scan` has
   * ended.
   */
  get isScanned(): boolean {
    return this.#isScanned && this.#deps.machine.appliedState.lastApplied.index < this.#nextIndex;
  }

  /** The blobs that keys reference or recently referenced, in no particular order. */
  get blobs(): readonly ValueBlob[] {
    return [...this.#named.values()].map(({ blob }) => blob);
  }

  takeNew(): readonly ValueBlob[] {
    return this.#new.splice(0);
  }

  find(hash: string): ValueBlob | undefined {
    return this.#named.get(hash)?.blob;
  }

  /**
   * Demands a new scan, because a repair has replaced the state, perhaps at the same log index. The old state may have
   * lacked references.
   */
  noteStateReplaced(): void {
    this.#isScanned = false;
    this.#replacedCount += 1;
  }

  /**
   * Wraps the state machine for Raft, to note the references in applied entries. An entry without one costs a single
   * search of its bytes.
   */
  observe(): StateMachine<CommandResult> {
    const { machine } = this.#deps;
    return new InterceptedMachine(machine, (entries) => {
      this.#noteEntries(entries);
      return this.#named.size === 0 && this.#isScanned ? machine.apply(entries) : this.#applyAndFollow(entries);
    });
  }

  /**
   * Finds all references by reading all keys, page by page. A state that never held a large value is not read.
   * Concurrent calls share one scan.
   * @throws AspenError
   */
  scan(): Promise<void> {
    return (this.#scanning ??= this.#scan().finally(() => (this.#scanning = undefined)));
  }

  /** Ends a running scan, which could otherwise delay the stop of the node for seconds. */
  stop(): void {
    this.#isStopped = true;
  }

  async #scan(): Promise<void> {
    const { machine } = this.#deps;
    const { index } = machine.appliedState.lastApplied;
    const replacedCount = this.#replacedCount;
    // From here on, only a snapshot that arrives during this scan shows as a gap in the indexes.
    if (index >= this.#nextIndex) this.#isScanned = false;
    this.#nextIndex = Math.max(this.#nextIndex, index + 1);
    const range = { kind: "prefix", prefix: "" } as const;
    let isDone = machine.get(LARGE_VALUE_MEMBERS_KEY) === undefined;
    for (let after: string | undefined; !isDone;) {
      if (this.#isStopped) throw new AspenError("shutting_down", "the node stops");
      const page = machine.scan({ range, limit: SCAN_PAGE_KEYS, reverse: false, keysOnly: false, after });
      for (const { key, value } of page.entries) this.#noteValue(key, value, index);
      after = page.entries.at(-1)?.key;
      isDone = !page.isTruncated;
      await this.#nextTurn();
    }
    if (replacedCount !== this.#replacedCount) throw new AspenError("unavailable", "the state was replaced");
    this.#isScanned = true;
  }

  /** Compares all blobs with the state, and releases those that no key has referenced for the grace period. */
  async refresh(): Promise<void> {
    let count = 0;
    for (const [hash, named] of this.#named) {
      this.#compare(hash, named);
      count += Math.max(1, named.keys.size);
      if (count < TURN_KEYS) continue;
      count = 0;
      await this.#nextTurn();
      if (this.#isStopped) return;
    }
  }

  /** Returns the keys that reference this blob now. */
  keysOf(hash: string): readonly string[] {
    const named = this.#named.get(hash);
    if (named === undefined) return [];
    this.#compare(hash, named);
    return [...named.keys].flatMap(([key, { releasedMs }]) => (releasedMs === undefined ? [key] : []));
  }

  /** Whether a key that `isVisible` accepts references the blob, or did so within the grace period. */
  isNamedBy(hash: string, isVisible: (key: string) => boolean): boolean {
    const named = this.#named.get(hash);
    if (named === undefined) return false;
    this.#compare(hash, named);
    return [...named.keys.keys()].some((key) => isVisible(key) && !this.#isEndedShare(key, hash));
  }

  /** Returns the hashes of the sequences (lists of blobs) that are referenced by keys that `isVisible` accepts. */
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

  /**
   * Releases a blob that no key references now, without waiting for the grace period.
   * @returns `false` if a key still references it
   */
  release(hash: string): boolean {
    if (this.keysOf(hash).length > 0) return false;
    this.#named.get(hash)?.hold.release();
    return this.#named.delete(hash) || true;
  }

  #noteEntries(entries: readonly LogEntry[]): void {
    const [first] = entries;
    if (first === undefined) return;
    // A gap in the indexes means that a snapshot has replaced the state, so the keys must be scanned again.
    if (first.index > this.#nextIndex) this.noteStateReplaced();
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

  /**
   * Applies the entries, and then looks for references in the keys that they created. `append` and `move` store values
   * under keys that appear only in their results.
   */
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
      // The key cannot be read, so a reference may be missed. Demanding a new scan stops garbage collection until then.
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
      // A key that cannot be read counts as still referencing the blob, so that the blob is kept.
      if (error instanceof AspenError) return true;
      throw error;
    }
  }

  #nextTurn(): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.defer(resolve));
  }
}

/**
 * Whether any command may contain a reference to a blob. The commands of a batch lie next to each other in a few
 * buffers, and searching each buffer once is faster than searching each command.
 */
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
