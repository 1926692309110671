import type { CallOptions, KeyRange, KeyValueEntry, KeyValueStore, Revision } from "@aspenjs/kv";
import { blobReaderOf, watchWithProgress, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError, AssertionFailure } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import type { Codec } from "../codecs/codec.ts";
import { askForProgress } from "../one-revision/ask-for-progress.ts";
import { readRange } from "../one-revision/read-range.ts";

/** The error codes that mean that one large value cannot be read, while the mirror as a whole can go on. */
const UNREADABLE: ReadonlySet<string> = new Set(["not_found", "value_too_large", "corrupt", "unsupported"]);

export type KeyUpdate<Value> = { readonly key: string } & (
  | { readonly kind: "put"; readonly value: Value; readonly bytes: number }
  | { readonly kind: "unreadable"; readonly error: AspenError }
  | { readonly kind: "delete" }
);

/** The updates that take a mirror from its previous revision to `revision`. */
export interface Step<Value> {
  readonly revision: Revision;
  readonly updates: readonly KeyUpdate<Value>[];
}

/** Reads and decodes the keys of a mirror from one cluster. Its caller applies every step that it returns. */
export class MirrorSource<Value> {
  readonly #store: KeyValueStore;
  readonly #codec: Codec<Value>;
  readonly #range: KeyRange;
  readonly #options: CallOptions;
  /**
   * The `modRevision` of each known key. Keys with unreadable values are included, so that each is reported only once.
   */
  #modRevisions: Map<string, Revision>;
  #revision: Revision = 0;

  /**
   * @param heldKeys the keys that the mirror has from another cluster. Their revisions mean nothing in this cluster, so
   * `readAll` reports each of them as put or deleted.
   */
  constructor(
    store: KeyValueStore,
    codec: Codec<Value>,
    range: KeyRange,
    options: CallOptions,
    heldKeys: Iterable<string>,
  ) {
    this.#modRevisions = new Map(Array.from(heldKeys, (key) => [key, 0]));
    this.#store = store;
    this.#codec = codec;
    this.#range = range;
    this.#options = options;
  }

  /** Reads all keys, and returns how they differ from what this source has reported so far. */
  async readAll(): Promise<Step<Value>> {
    const { revision, entries } = await readRange(this.#store, { range: this.#range }, this.#options);
    if (revision < this.#revision) {
      throw new AspenError("unavailable", `the mirror is at revision ${this.#revision}, and the node at ${revision}`);
    }
    const modRevisions = new Map<string, Revision>();
    for (const { key, modRevision } of entries) modRevisions.set(key, modRevision);
    const updates: KeyUpdate<Value>[] = [];
    for (const key of this.#modRevisions.keys()) if (!modRevisions.has(key)) updates.push({ kind: "delete", key });
    for (const entry of entries) {
      if (this.#modRevisions.get(entry.key) === entry.modRevision) continue;
      updates.push(entry.blob === undefined ? this.#decode(entry) : await this.#decodeLarge(entry));
    }
    this.#modRevisions = modRevisions;
    this.#revision = revision;
    return { revision, updates };
  }

  /** Watches the range and calls `apply` with each later revision. It ends only by throwing. */
  async follow(apply: (step: Step<Value>) => void): Promise<never> {
    const request = { ...watchWithProgress(this.#range, this.#revision + 1), omitLargeValues: true };
    const watch = await this.#store.watch(request, this.#options);
    for await (const { revision, changes } of watch) {
      if (revision <= this.#revision) continue;
      const updates: KeyUpdate<Value>[] = [];
      for (const change of changes) {
        if (change.kind === "delete") updates.push({ kind: "delete", key: change.key });
        else if (change.entry.blob === undefined) updates.push(this.#decode(change.entry));
        else updates.push(await this.#decodeLarge(change.entry));
      }
      for (const { kind, key } of updates) {
        if (kind === "delete") this.#modRevisions.delete(key);
        else this.#modRevisions.set(key, revision);
      }
      this.#revision = revision;
      apply({ revision, updates });
    }
    throw new AspenError("shutting_down", "the store was closed");
  }

  /**
   * Returns a revision that includes every write acknowledged so far, and prompts the node to tell the watch about it.
   */
  async currentRevision(options: CallOptions): Promise<Revision> {
    const { revision } = await this.#store.scan({ range: this.#range, limit: 1, keysOnly: true }, options);
    if (this.#revision < revision) await askForProgress(this.#store, this.#range);
    return revision;
  }

  async #decodeLarge(entry: KeyValueEntry): Promise<KeyUpdate<Value>> {
    try {
      const [whole = entry] = await withWholeValues([entry], blobReaderOf(this.#store), this.#options);
      return this.#decode(whole);
    } catch (error) {
      if (!(error instanceof AspenError) || !UNREADABLE.has(error.code)) throw error;
      if (error.code !== "not_found") return unreadable(entry, error);
      const current = await this.#store.get({ key: entry.key, omitLargeValues: true }, this.#options);
      if (current.entry?.modRevision === entry.modRevision) return unreadable(entry, error);
      throw new AspenError("lagged", "a large value was overwritten, and its content is gone", { cause: error });
    }
  }

  #decode(entry: KeyValueEntry): KeyUpdate<Value> {
    try {
      return { kind: "put", key: entry.key, value: this.#codec.decode(entry.value), bytes: entry.value.byteLength };
    } catch (error) {
      if (error instanceof AssertionFailure) throw error;
      return unreadable(entry, error);
    }
  }
}

function unreadable({ key, modRevision: revision }: KeyValueEntry, cause: unknown): KeyUpdate<never> {
  const known = cause instanceof AspenError ? cause : undefined;
  const reason = isError(cause) ? `: ${cause.message}` : "";
  const message = `the mirror cannot read the value of key ${JSON.stringify(key)}, and keeps the last good one if it has any${reason}`;
  const details = { ...known?.details, key, revision };
  return { kind: "unreadable", key, error: new AspenError(known?.code ?? "unsupported", message, { details, cause }) };
}
