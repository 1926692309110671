/**
 * Finds the entries of one Yjs document among those that start with its key. A nested document such as `pages/oak` is
 * separate from `pages` (DM4 of SPEC.md).
 */
import type { SharedDocument } from "../document/shared-document.ts";
import type { Entry } from "../entries/entry.ts";
import type { KeyId } from "../keys/key-id.ts";
import { placeOf } from "../snapshots/spans.ts";
import { StoredUpdates, type StoredUpdate } from "../snapshots/stored-updates.ts";
import { NestedDocuments } from "./migrations/nested-documents.ts";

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
  /** It is built when an edit first waits for another that is missing. */
  #nested: NestedDocuments | undefined;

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
    if (this.#nested !== undefined) this.#noteNested(entry, this.#nested);
    return undefined;
  }

  /**
   * Includes a nested document that edits of this one depend on. `NestedDocuments` says why they can.
   * @param missing for each Yjs client, a clock that pending edits wait for
   * @returns the updates of the document that is included from now on, if one was found
   */
  includeReferenced(missing: ReadonlyMap<number, number>): readonly Uint8Array[] {
    if (this.#nested === undefined) {
      const nested = new NestedDocuments();
      for (const entry of this.#document.list({ prefix: `${this.#name}/` })) this.#noteNested(entry, nested);
      this.#nested = nested;
    }
    const name = this.#nested.findReferenced(missing, this.#included);
    if (name === undefined) return [];
    this.#included.add(name);
    return this.#updatesOf(name);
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
      for (const entry of this.#document.list({ prefix: `${name}/${digit}` })) {
        if (nameOf(entry.key) === name) yield entry;
      }
    }
  }

  #noteNested(entry: Entry, nested: NestedDocuments): void {
    const name = nameOf(entry.key);
    if (name === undefined || !name.startsWith(`${this.#name}/`)) return;
    const update = this.#stored.add(entry)?.update;
    if (update !== undefined) nested.add(name, update);
  }
}
