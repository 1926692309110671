/**
 * The replicated catalog of the cluster's documents and their settings. A document is recorded either in one shared
 * list, or in a system key of its own (a row). A linked document is one that is exported, imported or joined.
 *
 * Invariants
 * KI1  A document has one name in the cluster, and a name one document.
 * KI2  Members delete a replica only when the catalog says that the document was removed, not when it lacks the
 *      document: a node that has lost its state knows no document for a while.
 * KI3  A document is either in the list or in a row. Linked documents are in the list. Others that a stored list
 *      contains move to rows with later changes. The list exists from the first document on, even if it is empty.
 */
import { isDeepStrictEqual } from "node:util";
import { mustDecode } from "@aspenjs/codec/internal";
import { hasOwnerKey } from "@aspenjs/docs-crdt/internal";
import {
  compareKeys,
  limits as apiLimits,
  type DocumentImport,
  type DocumentSettings,
  type DocumentSettingsChange,
} from "@aspenjs/kv";
import { protocolLimits } from "@aspenjs/protocol";
import {
  decodeDocumentCatalog,
  DOCUMENT_CATALOG_KEY,
  DOCUMENT_ID_PREFIX,
  DOCUMENT_ROW_PREFIX,
  documentEntries,
  encodeDocumentCatalog,
  type CatalogedDocument,
  type DocumentCatalog as Catalog,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import { systemEntries, writeSystemEntries } from "../../../core/replication/system-entries.ts";
import { firstOf } from "./first-of.ts";
import { isTransferred } from "./transfer-scope.ts";

type AddedDocument = Omit<CatalogedDocument, keyof DocumentSettings>;

const EMPTY: Catalog = { documents: [], removedIds: [] };
const NO_SETTINGS: DocumentSettings = { exportedPrefixes: [], imported: undefined };
const IMPORT_DEFAULTS: DocumentImport = { priority: 100, isEnabled: true, prefixes: [], excludedPrefixes: [] };

/**
 * Below the write level `documentRows`, all documents share one list. From that level on, each change of the list also
 * moves up to this many of them into rows of their own.
 */
const MOVED_MAX = 100;
const TRIES_MAX = 16;

export class DocumentCatalog {
  readonly #state: ConsensusGateway;
  #list = EMPTY;
  #listRevision = 0;
  #byName: ReadonlyMap<string, CatalogedDocument> = new Map();
  #byId: ReadonlyMap<string, CatalogedDocument> = new Map();
  #linked: readonly CatalogedDocument[] = [];
  #changing: Promise<unknown> = Promise.resolve();

  constructor(state: ConsensusGateway) {
    this.#state = state;
  }

  /** The documents that are exported, imported or joined, sorted by name. Members keep these open. */
  get linked(): readonly CatalogedDocument[] {
    return this.#linked;
  }

  /** The ids of the most recently removed documents. The array is a new object after each change. */
  get removedIds(): readonly string[] {
    return this.#list.removedIds;
  }

  /** Whether the cluster has ever had a document, as of the last `refresh`. */
  get isUsed(): boolean {
    return this.#listRevision > 0;
  }

  find(name: string): CatalogedDocument | undefined {
    const entry = this.#state.machine.get(DOCUMENT_ROW_PREFIX + name);
    if (entry !== undefined) return decodeOrReject(entry.value).documents[0];
    this.refresh();
    return this.#byName.get(name);
  }

  findById(documentId: string): CatalogedDocument | undefined {
    const entry = this.#state.machine.get(DOCUMENT_ID_PREFIX + documentId);
    const named = entry && this.find(Buffer.from(entry.value).toString());
    if (named !== undefined) return named;
    this.refresh();
    return this.#byId.get(documentId);
  }

  /**
   * Whether the catalog records that the document was removed. Only then may a replica be deleted; a missing entry is
   * not enough (KI2).
   */
  isRemoved(documentId: string): boolean {
    const entry = this.#state.machine.get(DOCUMENT_ID_PREFIX + documentId);
    if (entry !== undefined) return entry.value.byteLength === 0;
    this.refresh();
    return this.removedIds.includes(documentId);
  }

  /** Returns up to `limit` documents with this prefix whose names sort after `after`, in the order of their names. */
  page(prefix = "", after = "", limit = Infinity): CatalogedDocument[] {
    this.refresh();
    const listed = this.#list.documents.filter(({ name }) => name.startsWith(prefix) && compareKeys(name, after) > 0);
    const entries = systemEntries(this.#state.machine, DOCUMENT_ROW_PREFIX + prefix, DOCUMENT_ROW_PREFIX + after);
    const rows = firstOf(limit, entries).flatMap(({ value }) => decodeOrReject(value).documents);
    return [...listed, ...rows].sort((left, right) => compareKeys(left.name, right.name)).slice(0, limit);
  }

  /**
   * Reloads the list of documents from this node's own state, which may lag.
   * @throws AspenError if the state cannot be read
   */
  refresh(): void {
    const entry = this.#state.machine.get(DOCUMENT_CATALOG_KEY);
    if ((entry?.modRevision ?? 0) === this.#listRevision) return;
    this.#list = entry === undefined ? EMPTY : decodeOrReject(entry.value);
    this.#listRevision = entry?.modRevision ?? 0;
    const { documents } = this.#list;
    this.#byName = new Map(documents.map((document) => [document.name, document]));
    this.#byId = new Map(documents.map((document) => [document.documentId, document]));
    this.#linked = documents.filter(isLinked);
  }

  /**
   * Reloads the list of documents after a linearizable read, so that it is current.
   * @throws AspenError as `RaftNode.readIndex`
   */
  async freshen(): Promise<void> {
    await this.#state.freshen("linearizable");
    this.refresh();
  }

  /**
   * Adds a document. If the same document already has this name with other credentials (`keys`), its credentials and
   * peers are replaced.
   * @param admit called before the change, with the row that it replaces
   * @throws AspenError `conflict`, `resource_exhausted`; as `RaftNode.propose`
   */
  async add(
    added: AddedDocument,
    change: DocumentSettingsChange,
    admit: (replaced: CatalogedDocument | undefined) => Promise<void>,
  ): Promise<CatalogedDocument> {
    await this.freshen();
    const admitted = this.#replacedBy(added, change);
    const document = { ...added, ...changedSettings(admitted ?? NO_SETTINGS, change) };
    await admit(admitted);
    const next = (): CatalogedDocument => {
      if (isDeepStrictEqual(this.#replacedBy(added, change), admitted)) return document;
      throw new AspenError("conflict", `another client has just changed the document "${added.name}"; try again`);
    };
    // A document that gets a row of its own does not change the shared list, so it need not queue behind other changes.
    if (isLinked(document) || !(await this.#replace(added.name, next))) await this.#update(added.name, next);
    return document;
  }

  /**
   * Returns the entry that adding this document would replace. A document has one name, and a name one document (KI1).
   * @throws AspenError `conflict`
   */
  #replacedBy(
    { name, documentId, keys }: AddedDocument,
    change: DocumentSettingsChange,
  ): CatalogedDocument | undefined {
    const named = this.find(name);
    if (named === undefined) {
      const same = this.findById(documentId);
      if (same === undefined) return undefined;
      throw new AspenError("conflict", `the cluster has this document already, under the name "${same.name}"`);
    }
    const isNewTicket = named.documentId === documentId && Buffer.compare(named.keys, keys) !== 0;
    // A new ticket may not turn a plain document into an import or export, because what clients have written to it must
    // not become keys of the cluster by accident.
    if (isNewTicket && (isTransferred(named) || Object.keys(change).length === 0)) return named;
    throw new AspenError("conflict", `the cluster has a document "${name}" already`);
  }

  /** Changes the settings of a document. @throws AspenError `not_found`; as `RaftNode.propose` */
  async change(name: string, change: DocumentSettingsChange): Promise<CatalogedDocument> {
    await this.#update(name, () => {
      const document = this.#existing(name);
      return { ...document, ...changedSettings(document, change) };
    });
    return this.#existing(name);
  }

  /**
   * Removes a document from the catalog.
   * @param admit throws to reject
   * @throws AspenError `not_found`; as `RaftNode.propose`
   */
  async remove(name: string, admit: (removed: CatalogedDocument) => void): Promise<CatalogedDocument> {
    let removed: CatalogedDocument | undefined;
    await this.#update(name, () => {
      removed = this.#existing(name);
      admit(removed);
      return undefined;
    });
    assert(removed !== undefined, "an update has looked at the catalog");
    return removed;
  }

  #existing(name: string): CatalogedDocument {
    const document = this.find(name);
    if (document !== undefined) return document;
    throw documentMissing(name);
  }

  /**
   * Applies a change with retries. Changes run one at a time, because each is a compare-and-swap of the same list and
   * would make the others fail.
   */
  async #update(name: string, next: () => CatalogedDocument | undefined): Promise<void> {
    await this.#state.freshen("linearizable");
    const change = this.#changing.then(async () => {
      for (let tries = 0; tries < TRIES_MAX; tries += 1) if (await this.#replace(name, next)) return;
      throw new AspenError("unavailable", "others are changing the same document; try again");
    });
    this.#changing = Promise.allSettled([change]);
    await change;
  }

  /**
   * Stores the result of `next` under this name, or removes the name if it is `undefined`. One transaction keeps names
   * unique (KI1), and each document in either the list or a row (KI3).
   * @returns false if another change came first
   */
  async #replace(name: string, next: () => CatalogedDocument | undefined): Promise<boolean> {
    this.refresh();
    const before = this.find(name);
    const after = next();
    const documentId = (after ?? before)?.documentId;
    assert(documentId !== undefined, "a change concerns a document");
    const rowKey = DOCUMENT_ROW_PREFIX + name;
    const idKey = DOCUMENT_ID_PREFIX + documentId;
    const values = new Map<string, Uint8Array | undefined>([
      [rowKey, undefined],
      [idKey, after === undefined ? new Uint8Array(0) : undefined],
    ]);
    const listed = [after ?? [], this.#list.documents.filter((each) => each !== before)].flat();
    const isNewRow = before === undefined && after !== undefined && !isLinked(after);
    const moved = isNewRow ? [after] : listed.filter((each) => !isLinked(each)).slice(0, MOVED_MAX);
    for (const { key, value } of moved.flatMap(documentEntries)) values.set(key, value);
    if (!isNewRow || !this.isUsed) {
      const documents = listed
        .filter((each) => !moved.includes(each))
        .sort((left, right) => (left.name < right.name ? -1 : 1));
      const others = this.removedIds.filter((each) => each !== documentId);
      const removedIds =
        after === undefined ? [...others, documentId].slice(-protocolLimits.removedDocumentsMax) : others;
      values.set(DOCUMENT_CATALOG_KEY, encodeWithinLimit({ documents, removedIds }));
    }
    return writeSystemEntries(this.#state, values, [DOCUMENT_CATALOG_KEY, rowKey, idKey]);
  }
}

/**
 * Whether a document must stay open without any request, because it exports or imports keys, or dials the peers of its
 * ticket.
 */
function isLinked(document: CatalogedDocument): boolean {
  return isTransferred(document) || !hasOwnerKey(document.keys);
}

export function documentMissing(name: string): AspenError {
  return new AspenError("not_found", `the cluster has no document "${name}"`);
}

function changedSettings(settings: DocumentSettings, change: DocumentSettingsChange): DocumentSettings {
  const { exportedPrefixes = settings.exportedPrefixes, ...importChange } = change;
  const isImport = settings.imported !== undefined || Object.keys(importChange).length > 0;
  const imported = isImport ? { ...IMPORT_DEFAULTS, ...settings.imported, ...importChange } : undefined;
  if (exportedPrefixes.length === 0 || imported === undefined) return { exportedPrefixes, imported };
  throw new AspenError("invalid_request", "a document is exported or imported, and not both");
}

function decodeOrReject(bytes: Uint8Array): Catalog {
  return mustDecode(
    decodeDocumentCatalog,
    bytes,
    "unsupported",
    "a newer release wrote the list of documents. Upgrade this node",
  );
}

function encodeWithinLimit(catalog: Catalog): Uint8Array {
  const { documentsMax } = protocolLimits;
  const bytes = catalog.documents.length > documentsMax ? undefined : encodeDocumentCatalog(catalog);
  if (bytes !== undefined && bytes.byteLength <= apiLimits.valueBytesMax) return bytes;
  const message = `a cluster exports, imports or joins at most ${documentsMax} documents. Remove one first, which loses it unless it has another copy`;
  throw new AspenError("resource_exhausted", message, { details: { max: documentsMax } });
}
