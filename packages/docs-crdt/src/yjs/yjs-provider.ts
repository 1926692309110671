/**
 * Keeps a Yjs document in a shared one. Each session adds its edits below a key of its own, so that no copy replaces what
 * another one has written. Keeps the invariants DM1 to DM4 of SPEC.md.
 */
import { applyUpdate, Doc, encodeStateAsUpdate, encodeStateVector, mergeUpdates, transact } from "yjs";
import type { SharedDocument } from "../document/shared-document.ts";
import type { Entry } from "../entries/entry.ts";
import { SessionLog } from "./session-log.ts";
import { YjsEntries } from "./yjs-entries.ts";

/** How a provider reports edits that it cannot store or apply. */
export interface YjsProviderOptions {
  /**
   * Called when edits cannot be stored, for example because the ticket allows only reading, and for stored edits that Yjs
   * refuses. Edits that are not stored stay in the Yjs document. The next edit, or `flush`, tries again.
   */
  readonly onError?: (error: unknown) => void;
}

/** Stores a Yjs document in a shared document, so that its edits reach every copy. */
export class YjsProvider {
  /** Resolves when the Yjs document has everything that this copy has. */
  readonly whenSynced: Promise<void>;
  readonly #document: SharedDocument;
  readonly #prefix: string;
  readonly #doc: Doc;
  readonly #onError: (error: unknown) => void;
  readonly #stopping = new AbortController();
  readonly #entries: YjsEntries;
  /** Edits that are not stored yet. */
  #edits: readonly Uint8Array[] = [];
  #log: SessionLog | undefined;
  #saving: Promise<void> | undefined;

  /** @param key the Yjs document takes the keys `KEY/SESSION/NUMBER`. Other ones may have keys below it */
  constructor(document: SharedDocument, key: string, doc: Doc, { onError = () => {} }: YjsProviderOptions = {}) {
    this.#document = document;
    this.#prefix = `${key}/`;
    this.#entries = new YjsEntries(document, key);
    this.#doc = doc;
    this.#onError = onError;
    this.whenSynced = this.#load();
    this.whenSynced.catch(onError);
  }

  /** Resolves when all edits are durable in this copy. */
  async flush(): Promise<void> {
    await this.whenSynced;
    while (this.#edits.length > 0 || this.#saving !== undefined) {
      this.#saving ??= this.#save().finally(() => {
        this.#saving = undefined;
      });
      await this.#saving;
    }
  }

  /** Stores the last edits, and ends. Neither of the documents is closed. */
  async destroy(): Promise<void> {
    try {
      await this.flush();
    } finally {
      this.#doc.off("update", this.#onUpdate);
      this.#doc.off("destroy", this.#onDestroy);
      this.#stopping.abort();
    }
  }

  readonly #onDestroy = (): void => {
    this.destroy().catch(this.#onError);
  };

  readonly #onUpdate = (update: Uint8Array, origin: unknown): void => {
    if (origin === this) return;
    this.#edits = [...this.#edits, update];
    this.flush().catch(this.#onError);
  };

  async #load(): Promise<void> {
    // Errors are reported to the caller, who has the provider by then.
    await Promise.resolve();
    const position = this.#document.replica.durablePosition;
    const session = `${this.#prefix}${this.#doc.clientID}/`;
    this.#log = new SessionLog(this.#doc, session, this.#entries.nextIndex(session));
    const isEmpty = this.#doc.store.clients.size === 0;
    const stored = this.#applyAll(this.#entries.load());
    this.#doc.on("update", this.#onUpdate);
    this.#doc.on("destroy", this.#onDestroy);
    if (!isEmpty) this.#addFormerEdits(stored);
    void this.#follow(position);
  }

  /**
   * Stores what the Yjs document had before it came here (DM3). A difference by state vectors has all deletions, old ones
   * too, so a second document with the stored updates tells which of them are new.
   */
  #addFormerEdits(stored: readonly Uint8Array[]): void {
    const known = new Doc({ gc: false });
    transact(known, () => stored.forEach((update) => applyUpdate(known, update)));
    known.on("update", (update: Uint8Array) => this.#onUpdate(update, undefined));
    applyUpdate(known, encodeStateAsUpdate(this.#doc, encodeStateVector(known)));
    known.destroy();
  }

  async #follow(after: number): Promise<void> {
    try {
      for await (const { entry } of this.#document.changes({ after, signal: this.#stopping.signal })) {
        if (!this.#isShown(entry)) continue;
        const update = this.#entries.add(entry);
        // An entry of a document below may be what edits wait for.
        if (update !== undefined) this.#applyAll([update]);
        else if (this.#doc.store.pendingStructs !== null) this.#applyAll([]);
      }
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#onError(error);
    }
  }

  /** Excludes the edits of this session, and deleted entries. */
  #isShown({ key, author, timeUs }: Entry): boolean {
    const parent = key.slice(0, key.lastIndexOf("/"));
    if (!key.startsWith(this.#prefix) || parent === `${this.#prefix}${this.#doc.clientID}`) return false;
    const present = this.#document.get(key);
    return present?.author === author && present.timeUs === timeUs;
  }

  /** Applies the updates, and those to which they refer. @returns the ones that Yjs has accepted */
  #applyAll(updates: readonly Uint8Array[]): readonly Uint8Array[] {
    const accepted: Uint8Array[] = [];
    const apply = (): void => {
      let next = updates;
      do {
        for (const update of next) if (this.#apply(update)) accepted.push(update);
        const missing = this.#doc.store.pendingStructs?.missing;
        next = missing === undefined ? [] : this.#entries.includeReferenced(missing);
      } while (next.length > 0);
    };
    try {
      transact(this.#doc, apply, this, false);
    } catch (error) {
      // Observers of the program run at the end of the transaction.
      this.#onError(error);
    }
    return accepted;
  }

  #apply(update: Uint8Array): boolean {
    try {
      applyUpdate(this.#doc, update, this);
      return true;
    } catch (error) {
      this.#onError(error);
      return false;
    }
  }

  async #save(): Promise<void> {
    const edits = this.#edits;
    this.#edits = [];
    try {
      const planned = this.#log?.plan(mergeUpdates([...edits]));
      await this.#document.write(planned?.writes ?? []);
      planned?.done();
    } catch (error) {
      this.#edits = [...edits, ...this.#edits];
      throw error;
    }
  }
}
