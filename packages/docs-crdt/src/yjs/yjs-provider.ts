/**
 * Stores a Yjs document in a `SharedDocument`.
 *
 * In a shared document the last writer of a key wins, so storing the Yjs state under one key would lose concurrent
 * edits. Instead, each editing session appends its updates under keys of its own (DM1), and the provider applies those
 * of all sessions. It also reports edits that cannot be stored (DM2), stores what the Yjs document had before (DM3),
 * keeps nested documents apart (DM4), rescues edits when a page closes (DM5), detects edits that a revocation has
 * removed (DM6), and erases deleted text when it ends (DM12). The ids refer to SPEC.md.
 */
import { refusalOfOptions, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext, keepUnproxied, withMethods } from "@aspenjs/runtime/internal";
import { BACKGROUND_CLOCK, warn } from "@aspenjs/store-kit/internal";
import { applyUpdate, Doc, encodeStateAsUpdate, encodeStateVector, getState, transact, type Transaction } from "yjs";
import { assertDocument, assertOptions, assertText } from "../document/arguments.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { assertKey, type Entry } from "../entries/entry.ts";
import { isMarked } from "../pages/replica-marks.ts";
import { rescueEdits, type RescuedEdits } from "../pages/rescued-edits.ts";
import { STORAGE_NAMES } from "../pages/storage-names.ts";
import { shareWithTabs } from "../pages/tab-presence.ts";
import { presenceOf } from "../presence/presence-table.ts";
import { AwarenessBridge, type YjsAwareness } from "./awareness-bridge.ts";
import { Compaction, type CompactionTime } from "./compaction.ts";
import { EditQueue } from "./edit-queue.ts";
import { initialUpdate } from "./initial-content.ts";
import { SessionLog } from "./session-log.ts";
import { YjsEntries } from "./yjs-entries.ts";

/** The awareness that a provider shares, and how it reports what it cannot store or apply. */
export interface YjsProviderOptions<Awareness extends YjsAwareness | undefined = YjsAwareness | undefined> {
  /** An `Awareness` of y-protocols. Its states, such as cursors, reach the connected replicas and are never stored. */
  readonly awareness?: Awareness;
  /**
   * Writes the first content into the Yjs document that it is given, if this replica has no edits yet. The content
   * appears once, however many replicas do so. The function is called several times, and must always make the same
   * edits.
   */
  readonly initialContent?: (doc: Doc) => void;
  /**
   * Called when edits cannot be stored, for example because the storage is full or the ticket allows only reading, and
   * for stored edits that Yjs refuses. Edits that are not stored stay in the Yjs document. The next edit, or `flush`,
   * tries again, and so does a timer while the storage is full. Only a new value of more than 16 MB is deleted instead,
   * because no later edit could be stored otherwise. Default: prints a warning.
   */
  readonly onError?: (error: unknown) => void;
}

const EXAMPLE = 'new YjsProvider(document, "text", new Y.Doc(), { awareness, onError })';
const AN_AWARENESS = withMethods("an Awareness of y-protocols", "on", "off", "emit");

/** For each Yjs document, the destroyed providers that are still storing their last edits. A new one waits for them. */
const ENDING = new WeakMap<Doc, Promise<unknown>>();

/** Stores a Yjs document in a shared document, so that its edits reach every replica. */
export class YjsProvider<Awareness extends YjsAwareness | undefined = YjsAwareness | undefined> {
  static {
    keepUnproxied(this.prototype);
  }

  /** Resolves when the Yjs document has everything that this replica has. */
  readonly whenSynced: Promise<void>;
  /** The awareness from the options. Editor bindings look for it in this property. */
  readonly awareness: Awareness;
  readonly #document: SharedDocument;
  readonly #key: string;
  readonly #prefix: string;
  readonly #doc: Doc;
  readonly #onError: (error: unknown) => void;
  readonly #stopping = new AbortController();
  readonly #entries: YjsEntries;
  readonly #log: SessionLog;
  readonly #compaction: Compaction;
  #edits: EditQueue | undefined;
  #rescued: RescuedEdits | undefined;
  #leave: (() => void) | undefined;
  /** Whether a revocation may have removed edits that the Yjs document has. */
  #isInDoubt = false;

  /**
   * @param key the Yjs document is stored under the keys `KEY/SESSION/NUMBER`. Other Yjs documents may use nested keys
   * such as `KEY/child`
   */
  constructor(document: SharedDocument, key: string, doc: Doc, options: YjsProviderOptions<Awareness> = {}) {
    assertDocument(document, EXAMPLE);
    assertText("the key", key, EXAMPLE);
    if ((doc as Partial<Doc> | undefined)?.clientID === undefined) throw wrongCall("a provider needs a Y.Doc", EXAMPLE);
    assertOptions(options, { awareness: "object", initialContent: "function", onError: "function" }, EXAMPLE);
    const { awareness, initialContent, onError } = options;
    if (awareness !== undefined) AN_AWARENESS(awareness, "options.awareness");
    const initial = initialContent && initialUpdate(initialContent);
    this.#document = document;
    this.#key = key;
    this.#prefix = `${key}/`;
    this.#entries = new YjsEntries(document, key);
    this.#doc = doc;
    this.#log = new SessionLog(document, this.#prefix);
    this.#compaction = new Compaction(document, this.#prefix, this.#doc, () => this.#entries.loadOwn());
    this.#onError = bindToContext((error) => report(onError, error));
    this.awareness = awareness as Awareness;
    if (awareness !== undefined) this.#join(awareness);
    this.whenSynced = this.#load(initial);
    this.whenSynced.catch(this.#onError);
    document.beforeClose.add(this.#beforeClose);
  }

  /** Whether the Yjs document has edits that are not durable in this replica yet. */
  get hasUnsavedEdits(): boolean {
    return this.#edits?.isEmpty === false;
  }

  /**
   * Resolves when all edits are durable in this replica.
   * @throws AspenError `conflict` while the Yjs document has edits that a revocation has removed
   */
  async flush(): Promise<void> {
    const refusal = refusalOfOptions("flush", arguments);
    if (refusal !== undefined) return refusal;
    await this.whenSynced;
    await this.#edits?.flush();
    if (this.#isInDoubt) this.#assertStored();
    await this.#compaction.idle;
  }

  /**
   * Replaces the stored edits by one snapshot of their result, which has no deleted text. The provider does this by
   * itself before the edits take twice the space of that result, and when it ends with deleted text in them.
   * @throws AspenError `forbidden` if the ticket does not allow writing; `value_too_large` if the result exceeds 16 MB
   */
  async compact(): Promise<void> {
    const refusal = refusalOfOptions("compact", arguments);
    if (refusal !== undefined) return refusal;
    await this.flush();
    await this.#compaction.run("now");
  }

  /**
   * Removes this client from the awareness of others at once, stores the last edits, erases deleted text from the
   * replica, and stops the provider. The document, the Yjs document and the awareness stay open.
   */
  async destroy(): Promise<void> {
    const refusal = refusalOfOptions("destroy", arguments);
    if (refusal !== undefined) return refusal;
    this.#leave?.();
    const ending = this.#end();
    ENDING.set(
      this.#doc,
      Promise.allSettled([ENDING.get(this.#doc), ending]).then(() => {}),
    );
    await ending;
  }

  async #end(): Promise<void> {
    try {
      await this.whenSynced;
      await this.#edits?.flush();
    } finally {
      this.#doc.off("update", this.#onUpdate);
      this.#doc.off("destroy", this.#onDestroy);
      this.#stopping.abort();
      this.#edits?.close();
      this.#rescued?.close();
      await this.#compact("ifDueOrDeleted");
      this.#document.beforeClose.delete(this.#beforeClose);
    }
  }

  /** Does the last work of `destroy` if the document closes first. Unsaved edits stay, so that a page can rescue them. */
  readonly #beforeClose = async (): Promise<void> => {
    this.#document.beforeClose.delete(this.#beforeClose);
    // Failures are not reported here, because the loading and the edit queue have passed them to `onError`.
    await Promise.allSettled([this.whenSynced.then(() => this.#edits?.flush())]);
    await this.#compact("ifDueOrDeleted");
  };

  async #compact(when: CompactionTime): Promise<void> {
    try {
      if (this.#isWriter) await this.#compaction.run(when);
    } catch (error) {
      // A closed replica or an invalid ticket is not reported: no edit is lost, and the next writer compacts.
      const isOver = error instanceof AspenError && ["shutting_down", "not_found", "forbidden"].includes(error.code);
      if (!isOver) this.#onError(error);
    }
  }

  get #isWriter(): boolean {
    const { grants } = this.#document.replica.membership;
    return grants.some(({ access, prefix }) => access === "write" && this.#prefix.startsWith(prefix));
  }

  readonly #onDestroy = (): void => {
    this.destroy().catch(this.#onError);
  };

  readonly #onUpdate = (update: Uint8Array, origin: unknown, _doc: Doc, transaction: Transaction): void => {
    this.#compaction.noteEdit(update, transaction);
    if (origin === this) return;
    this.#edits?.add(update);
    this.#rescued?.noteEdit();
  };

  #join(awareness: YjsAwareness): void {
    if (!((awareness as Partial<YjsAwareness> | null)?.states instanceof Map)) {
      const example = 'new YjsProvider(document, "text", doc, { awareness: new Awareness(doc) })';
      throw new AspenError("invalid_request", `awareness must be an Awareness of y-protocols, as in ${example}`);
    }
    // The key is validated here, because peers would refuse every awareness message with an invalid key, and with it
    // the states of other Yjs documents.
    assertKey("put", this.#prefix);
    const document = this.#document;
    const onError = this.#onError;
    const bridge = new AwarenessBridge({
      table: presenceOf(document),
      key: this.#key,
      awareness,
      origin: this,
      onError,
    });
    const storageName = STORAGE_NAMES.get(document);
    const leaveTabs = storageName === undefined ? undefined : shareWithTabs(document, storageName, onError);
    this.#leave = () => {
      this.#leave = undefined;
      bridge.close();
      leaveTabs?.();
    };
  }

  async #load(initial: Uint8Array | undefined): Promise<void> {
    // Wait for earlier providers of this Yjs document. Awaiting also lets the constructor return before any error.
    await ENDING.get(this.#doc);
    const document = this.#document;
    const position = document.replica.durablePosition;
    const log = this.#log;
    const onSaved = (): void => {
      this.#rescued?.noteSaved();
      if (this.#compaction.mayBeDue) void this.#compact("ifDue");
    };
    this.#edits = new EditQueue({
      document,
      doc: this.#doc,
      log,
      clock: BACKGROUND_CLOCK,
      onError: this.#onError,
      onSaved,
    });
    const isEmpty = this.#doc.store.clients.size === 0;
    // Listen before applying the stored updates, because an observer of the application may react to them with edits.
    this.#doc.on("update", this.#onUpdate);
    this.#doc.on("destroy", this.#onDestroy);
    const stored = this.#applyAll(this.#entries.load());
    if (!isEmpty) this.#addFormerEdits(stored);
    else if (stored.length === 0 && initial !== undefined) {
      this.#applyAll([initial]);
      if (this.#isWriter) this.#edits.add(initial);
    }
    this.#startRescue(this.#edits);
    void this.#follow(position);
    // A tab that closes has no time to write a snapshot, so the next one that opens the text does it.
    if (STORAGE_NAMES.has(document)) void this.#compact("ifDueOrDeleted");
  }

  #startRescue(edits: EditQueue): void {
    const { id } = this.#document;
    const storageName = STORAGE_NAMES.get(this.#document);
    if (storageName === undefined || !this.#isWriter) return;
    this.#rescued = rescueEdits({
      storageName,
      place: [id, this.#key],
      unsaved: () => (isDeleted(this.#document, storageName) ? undefined : edits.unsaved),
      adopt: (update) => this.#applyAll([update]).forEach((accepted) => edits.add(accepted)),
      onError: this.#onError,
    });
    this.#rescued?.start();
  }

  /**
   * Stores the content that the Yjs document had before the provider was created, as far as it is not stored yet (DM3).
   * A difference by state vectors contains all deletions, also stored ones, so it is applied to a second document with
   * the stored updates, which emits only what is new.
   */
  #addFormerEdits(stored: readonly Uint8Array[]): void {
    const known = docOf(stored);
    known.on("update", this.#onUpdate);
    applyUpdate(known, encodeStateAsUpdate(this.#doc, encodeStateVector(known)));
    known.destroy();
  }

  /**
   * Throws if the Yjs document has edits that a revocation has removed from the replica (DM6). Yjs cannot take edits
   * back, and other replicas cannot apply what is typed next to edits that they lack.
   */
  #assertStored(): void {
    const stored = this.#applyAll(this.#entries.load());
    const unsaved = this.#edits?.unsaved;
    const known = docOf(unsaved === undefined ? stored : [...stored, unsaved]);
    const { store } = this.#doc;
    this.#isInDoubt = [...store.clients.keys()].some((id) => getState(known.store, id) < getState(store, id));
    known.destroy();
    if (!this.#isInDoubt) return;
    const problem = "a revocation has removed edits of this Yjs document, so further edits may reach no other copy";
    const remedy = "with a new Y.Doc to drop the removed edits, or with this one to store them again";
    throw new AspenError("conflict", `${problem}. Start a new provider: ${remedy}`);
  }

  async #follow(after: number): Promise<void> {
    try {
      for await (const { entry } of this.#document.changes({ after, signal: this.#stopping.signal })) {
        if (this.#entries.isUndoing(entry)) {
          this.#isInDoubt = true;
          this.flush().catch(this.#onError);
        }
        if (!this.#isShown(entry)) continue;
        const update = this.#entries.add(entry);
        // Even without an update, the entry may belong to a nested document that pending edits are waiting for.
        if (update !== undefined) this.#applyAll([update]);
        else if (this.#doc.store.pendingStructs !== null) this.#applyAll([]);
      }
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#onError(error);
    }
    this.#leave?.();
  }

  /**
   * Whether to apply the entry: it has this document's prefix, is from another session, and is not deleted or replaced.
   */
  #isShown({ key, author, timeUs }: Entry): boolean {
    if (!key.startsWith(this.#prefix) || key.startsWith(this.#log.sessionPrefix)) return false;
    const present = this.#document.find(key);
    return present?.author === author && present.timeUs === timeUs;
  }

  /** Applies the updates, and those of nested documents that they depend on. Returns the ones that Yjs has accepted. */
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
      // The error comes from an observer of the application, which Yjs calls at the end of the transaction.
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
}

function docOf(updates: readonly Uint8Array[]): Doc {
  const doc = new Doc({ gc: false });
  transact(doc, () => updates.forEach((update) => applyUpdate(doc, update)));
  return doc;
}

/** Whether the user has deleted the replica. Its edits must then not be rescued to `localStorage`. */
function isDeleted({ replica }: SharedDocument, storageName: string): boolean {
  try {
    replica.assertUsable();
    return false;
  } catch (error) {
    // A replica that was closed first does not learn of its deletion, so its mark in `localStorage` is checked too.
    return AspenError.isCode(error, "not_found") || !isMarked(storageName);
  }
}

function report(onError: ((error: unknown) => void) | undefined, error: unknown): void {
  try {
    if (onError === undefined) warn(new Error(`YjsProvider: ${String(error)}`));
    else onError(error);
  } catch (failure) {
    warn(new Error(`onError of a YjsProvider failed with ${String(failure)}, for: ${String(error)}`));
  }
}
