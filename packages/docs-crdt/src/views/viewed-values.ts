/** Caches the decoded values of one key or prefix of a document. It reads changes only when `refresh` is called. */
import { compareKeys } from "@aspenjs/kv";
import { AspenError, AssertionFailure } from "@aspenjs/runtime";
import { isError, textToBytes } from "@aspenjs/runtime/internal";
import type { Codec } from "@aspenjs/store-kit";
import type { PendingChange } from "../document/pending-writes.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import type { Entry, EntryContent } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import { compareBytes } from "../rows/byte-order.ts";
import { isSnapshotKey } from "../snapshots/spans.ts";

export type ViewedKeys = { readonly key: string } | { readonly prefix: string };

export interface ViewedValuesDeps<Value> {
  readonly document: SharedDocument;
  readonly keys: ViewedKeys;
  readonly codec: Pick<Codec<Value>, "decode">;
  readonly onUnreadable: (error: AspenError) => void;
  /** Is called when the reading of a large value has succeeded or failed. */
  readonly onLoaded: () => void;
}

/** Below this many new entries, reading them one by one is cheaper than listing the prefix, even for an empty view. */
const FEW_ENTRIES = 16;

export class ViewedValues<Value> {
  readonly #deps: ViewedValuesDeps<Value>;
  /** The undecoded content of each key, including values that are large or cannot be decoded. */
  readonly #contents = new Map<string, EntryContent>();
  readonly #values = new Map<string, Value>();
  /** A large value passes through these three sets in order: not fetched yet, ready to be read, and being read. */
  readonly #missing = new Set<string>();
  readonly #ready = new Set<string>();
  readonly #reading = new Set<EntryContent>();
  #position: number | undefined;
  /** The keys for which the view shows a write that is not durable yet. */
  #pending = new Map<string, PendingChange>();
  #pendingVersion = 0;
  #undoCount = 0;
  #nextArrival: Promise<void> | undefined;
  #isSorted = true;
  #lastKey = "";
  #version = 0;
  #error: AspenError | undefined;

  constructor(deps: ViewedValuesDeps<Value>) {
    this.#deps = deps;
  }

  /** A counter that increases whenever a value changes. */
  get version(): number {
    return this.#version;
  }

  get error(): AspenError | undefined {
    return this.#error;
  }

  get isLoading(): boolean {
    return this.#error === undefined && this.#missing.size + this.#ready.size + this.#reading.size > 0;
  }

  /** The decoded values, in key order. */
  get values(): ReadonlyMap<string, Value> {
    if (this.#isSorted) return this.#values;
    const sorted = [...this.#values].sort(([left], [right]) => compareKeys(left, right));
    this.#values.clear();
    for (const [key, value] of sorted) this.#values.set(key, value);
    this.#isSorted = true;
    return this.#values;
  }

  /** Reads the changes of the document since the last call. A failure ends the view, and is reported in `error`. */
  refresh(): void {
    if (this.#error !== undefined) return;
    const { replica, pending } = this.#deps.document;
    try {
      replica.assertUsable();
      const { durablePosition, arrivals, undoCount } = replica;
      // After a rollback, as when the storage is full, read everything again: the view may show undone changes.
      if (this.#undoCount !== undoCount) this.#position = undefined;
      this.#undoCount = undoCount;
      if (this.#position !== durablePosition || this.#pendingVersion !== pending.version) {
        // All changes are read before any is applied, so that a failed read cannot leave half of a write in the view.
        for (const [key, content] of this.#withPending(this.#readChanges())) this.#note(key, content);
        this.#position = durablePosition;
        this.#pendingVersion = pending.version;
      }
      if (this.#nextArrival !== arrivals.next) for (const key of this.#missing) this.#place(key);
      this.#nextArrival = arrivals.next;
      this.#startReading();
    } catch (error) {
      this.#error =
        error instanceof AspenError ? error : new AspenError("internal", "the view has failed", { cause: error });
    }
  }

  /**
   * Overlays the pending writes on the stored entries, and returns the content to show for each key that may have
   * changed. A key whose pending write has ended shows its stored value again.
   */
  #withPending(stored: ReadonlyMap<string, Entry | undefined>): ReadonlyMap<string, EntryContent | undefined> {
    const { document, keys } = this.#deps;
    const contents = new Map(Array.from(stored, ([key, entry]) => [key, entry?.content]));
    const shown = this.#pending;
    this.#pending = new Map();
    const written =
      "key" in keys
        ? []
        : [...document.pending.keys(this.#contents.keys())].filter((key) => key.startsWith(keys.prefix));
    for (const key of new Set([...stored.keys(), ...shown.keys(), ...written])) {
      const change = document.pending.of(key);
      if (change === undefined) {
        if (shown.has(key) && !stored.has(key)) contents.set(key, document.find(key)?.content);
        continue;
      }
      this.#pending.set(key, change);
      const { kind, value = "" } = change;
      if (shown.get(key) === change || kind === "blob") contents.delete(key);
      else {
        contents.set(
          key,
          kind === "put" ? { kind, value: typeof value === "string" ? textToBytes(value) : value } : undefined,
        );
      }
    }
    return contents;
  }

  /** Returns the current entry of each key that may have changed since the last refresh. */
  #readChanges(): ReadonlyMap<string, Entry | undefined> {
    const { document, keys } = this.#deps;
    if ("key" in keys) return new Map([[keys.key, document.get(keys.key)]]);
    const { prefix } = keys;
    const { set } = document.replica;
    const after = this.#position;
    if (after === undefined || set.lastPosition - after > this.#contents.size + FEW_ENTRIES) return this.#list(prefix);
    const changed = new Set<string>();
    for (const { signed } of set.entriesAfter(after)) {
      const { key, content } = signed.entry;
      const isInside = key.startsWith(prefix);
      // Revocations, prefix deletions and snapshots can affect many keys at once, so the whole prefix is listed again.
      const isSweeping =
        content.kind === "revoke" || (content.kind === "deletePrefix" && (isInside || prefix.startsWith(key)));
      if (isSweeping || (isInside && isSnapshotKey(key))) return this.#list(prefix);
      if (isInside) changed.add(key);
    }
    return new Map(Array.from(changed, (key) => [key, document.find(key)]));
  }

  #list(prefix: string): ReadonlyMap<string, Entry | undefined> {
    const { document } = this.#deps;
    const entries = new Map<string, Entry | undefined>(Array.from(this.#contents.keys(), (key) => [key, undefined]));
    for (const entry of document.list({ prefix })) entries.set(entry.key, entry);
    return entries;
  }

  #note(key: string, content: EntryContent | undefined): void {
    const known = this.#contents.get(key);
    if (isSame(known, content)) return;
    this.#missing.delete(key);
    this.#ready.delete(key);
    if (content === undefined) {
      this.#contents.delete(key);
      this.#remove(key);
      return;
    }
    this.#contents.set(key, content);
    if (content.kind === "put") this.#decode(key, content.value);
    else this.#place(key);
  }

  #place(key: string): void {
    const { set } = this.#deps.document.replica;
    const isMissing = set.blobs.isMissing(set.deciding(key)?.position ?? 0);
    (isMissing ? this.#missing : this.#ready).add(key);
    if (!isMissing) this.#missing.delete(key);
  }

  #startReading(): void {
    for (const key of this.#ready) {
      if (this.#reading.size >= limits.contentFetchesMax) return;
      this.#ready.delete(key);
      const content = this.#contents.get(key);
      if (content !== undefined) void this.#read(key, content);
    }
  }

  async #read(key: string, content: EntryContent): Promise<void> {
    this.#reading.add(content);
    const [outcome] = await Promise.allSettled([this.#deps.document.read(key)]);
    this.#reading.delete(content);
    this.refresh();
    if (this.#error === undefined && this.#contents.get(key) === content) {
      if (outcome.status === "fulfilled") {
        if (outcome.value !== undefined) this.#decode(key, outcome.value);
      } else if (AspenError.isCode(outcome.reason, "not_found")) {
        // The document now counts the content as missing, and gets it from peers again.
        this.#missing.add(key);
      } else {
        this.#leaveOut(key, outcome.reason);
      }
    }
    this.#deps.onLoaded();
  }

  #decode(key: string, bytes: Uint8Array): void {
    let value: Value;
    try {
      value = this.#deps.codec.decode(bytes);
    } catch (error) {
      if (error instanceof AssertionFailure) throw error;
      this.#leaveOut(key, error);
      return;
    }
    if (!this.#values.has(key)) {
      if (compareKeys(key, this.#lastKey) > 0) this.#lastKey = key;
      else this.#isSorted = false;
    }
    this.#values.set(key, value);
    this.#version += 1;
  }

  #remove(key: string): void {
    if (this.#values.delete(key)) this.#version += 1;
  }

  #leaveOut(key: string, cause: unknown): void {
    this.#remove(key);
    const known = cause instanceof AspenError ? cause : undefined;
    const reason = isError(cause) ? `: ${cause.message}` : "";
    const message = `the view leaves out key ${JSON.stringify(key)}, because its value cannot be read${reason}`;
    const details = { ...known?.details, key };
    this.#deps.onUnreadable(new AspenError(known?.code ?? "unsupported", message, { details, cause }));
  }
}

function isSame(left: EntryContent | undefined, right: EntryContent | undefined): boolean {
  if (left?.kind === "put" && right?.kind === "put") return compareBytes(left.value, right.value) === 0;
  if (left?.kind === "blob" && right?.kind === "blob") return left.hash === right.hash;
  return left === right;
}
