/**
 * Finds the entries of one Yjs document among those that start with its key. A nested document such as `pages/oak` is
 * separate from `pages` (DM4 of SPEC.md).
 */
import { parseUpdateMeta } from "yjs";
import type { SharedDocument } from "../document/shared-document.ts";
import type { Entry } from "../entries/entry.ts";
import type { KeyId } from "../keys/key-id.ts";
import { placeOf } from "../snapshots/spans.ts";
import { StoredUpdates, type StoredUpdate } from "../snapshots/stored-updates.ts";

/** Matches `NAME/SESSION/NUMBER`. The last two parts have no slash, so each key belongs to only one Yjs document. */
const ENTRY_KEY = /^(.*)\/\d+\/\d+$/s;
const DIGITS = "0123456789";

function nameOf(key: string): string | undefined {
  return ENTRY_KEY.exec(key)?.[1];
}

export class YjsEntries {
  readonly #document: SharedDocument;
  readonly #name: string;
  /** The name of this document, and of the nested documents to which its edits refer. */
  readonly #included: Set<string>;
  readonly #stored = new StoredUpdates();
  /** For each author, the time of the newest entry that was read. */
  readonly #newestUs = new Map<KeyId, number>();
  /**
   * For each Yjs client, the nested documents that have edits of it, each with the clock at which those edits end. The
   * map is built when it is first needed.
   */
  #clocksBelow: Map<number, Map<string, number>> | undefined;

  constructor(document: SharedDocument, name: string) {
    this.#document = document;
    this.#name = name;
    this.#included = new Set([name]);
  }

  /** Returns all updates of the Yjs document that this replica has. */
  load(): readonly Uint8Array[] {
    return [...this.#included].flatMap((name) => this.#updatesOf(name));
  }

  /** Returns the complete updates with their entries, without those of nested documents. */
  loadOwn(): readonly StoredUpdate[] {
    const stored = new StoredUpdates();
    return [...this.#entriesOf(this.#name)].flatMap((entry) => (placeOf(entry.key) && stored.add(entry)) ?? []);
  }

  /** Takes a new entry, and returns the update of this Yjs document that it completes, if any. */
  add(entry: Entry): Uint8Array | undefined {
    const name = nameOf(entry.key);
    if (name === undefined) return undefined;
    if (this.#included.has(name)) return this.#read(entry);
    if (this.#clocksBelow !== undefined) this.#noteBelow(entry, this.#clocksBelow);
    return undefined;
  }

  /**
   * Includes a nested document that edits of this one depend on. Release 0.2.0 merged nested documents into the one at
   * the parent key. Edits from that time may refer to them, and Yjs cannot apply such edits without them.
   * @param missing for each Yjs client, a clock that pending edits wait for
   * @returns the updates of the document that is included from now on, if one was found
   */
  includeReferenced(missing: ReadonlyMap<number, number>): readonly Uint8Array[] {
    this.#clocksBelow ??= this.#readClocksBelow();
    for (const [client, clock] of missing) {
      for (const [name, endClock] of this.#clocksBelow.get(client) ?? []) {
        if (endClock <= clock || this.#included.has(name)) continue;
        this.#included.add(name);
        return this.#updatesOf(name);
      }
    }
    return [];
  }

  /** Whether this entry is a revocation that removes an entry that has already been read. */
  isUndoing({ key, content }: Entry): boolean {
    return content.kind === "revoke" && (this.#newestUs.get(key) ?? 0) > content.keepUntilUs;
  }

  #read(entry: Entry): Uint8Array | undefined {
    this.#newestUs.set(entry.author, Math.max(entry.timeUs, this.#newestUs.get(entry.author) ?? 0));
    return this.#stored.add(entry)?.update;
  }

  #updatesOf(name: string): readonly Uint8Array[] {
    return [...this.#entriesOf(name)].flatMap((entry) => this.#read(entry) ?? []);
  }

  *#entriesOf(name: string): Generator<Entry, void> {
    // Session ids begin with a digit, so listing by digit skips the entries of most nested documents.
    for (const digit of DIGITS) {
      for (const entry of this.#list(`${name}/${digit}`)) if (nameOf(entry.key) === name) yield entry;
    }
  }

  #readClocksBelow(): Map<number, Map<string, number>> {
    const clocks = new Map<number, Map<string, number>>();
    for (const entry of this.#list(`${this.#name}/`)) this.#noteBelow(entry, clocks);
    return clocks;
  }

  #noteBelow(entry: Entry, clocks: Map<number, Map<string, number>>): void {
    const name = nameOf(entry.key);
    if (name === undefined || !name.startsWith(`${this.#name}/`)) return;
    const update = this.#stored.add(entry)?.update;
    for (const [client, endClock] of update === undefined ? [] : endClocksOf(update)) {
      const names = clocks.get(client) ?? new Map<string, number>();
      clocks.set(client, names.set(name, Math.max(endClock, names.get(name) ?? 0)));
    }
  }

  *#list(prefix: string): Generator<Entry, void> {
    for (let page = this.#document.list({ prefix }); ;) {
      yield* page;
      const last = page.at(-1);
      if (last === undefined) return;
      page = this.#document.list({ prefix, after: last.key });
    }
  }
}

function endClocksOf(update: Uint8Array): ReadonlyMap<number, number> {
  try {
    return parseUpdateMeta(update).to;
  } catch {
    // A malformed update is ignored here. It belongs to a nested Yjs document, whose own provider reports it.
    return new Map();
  }
}
