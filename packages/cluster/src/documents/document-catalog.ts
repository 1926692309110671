/**
 * Which documents the cluster has, and what it does with them.
 *
 * Invariants
 * KI1  A document has one name in the cluster, and a name one document.
 * KI2  Members delete a copy only when the catalog says that the document was removed, not when it lacks the document: a
 *      node that has lost its state knows no document for a while.
 */
import { isDeepStrictEqual } from "node:util";
import {
  AspenError,
  limits as apiLimits,
  type DocumentImport,
  type DocumentSettings,
  type DocumentSettingsChange,
} from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { mustDecode } from "@aspenjs/codec/internal";
import { protocolLimits } from "@aspenjs/protocol";
import {
  decodeDocumentCatalog,
  DOCUMENT_CATALOG_KEY,
  encodeDocumentCatalog,
  type CatalogedDocument,
  type DocumentCatalog as Catalog,
} from "@aspenjs/protocol/internal";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { SystemValue } from "../replication/system-value.ts";
import { isTransferred } from "./transfer-scope.ts";

type AddedDocument = Omit<CatalogedDocument, keyof DocumentSettings>;

const EMPTY: Catalog = { documents: [], removedIds: [] };
const NO_SETTINGS: DocumentSettings = { exportedPrefixes: [], imported: undefined };
const IMPORT_DEFAULTS: DocumentImport = { priority: 100, isEnabled: true, prefixes: [], excludedPrefixes: [] };

export class DocumentCatalog {
  readonly #state: ConsensusGateway;
  readonly #value: SystemValue<Catalog>;
  #byName: ReadonlyMap<string, CatalogedDocument> = new Map();

  constructor(state: ConsensusGateway) {
    this.#state = state;
    this.#value = new SystemValue(state, {
      key: DOCUMENT_CATALOG_KEY,
      decode: decodeOrRefuse,
      encode: encodeWithinLimit,
      onChange: () => {
        this.#byName = new Map(this.documents.map((document) => [document.name, document]));
      },
    });
  }

  get documents(): readonly CatalogedDocument[] {
    return (this.#value.value ?? EMPTY).documents;
  }

  get removedIds(): readonly string[] {
    return (this.#value.value ?? EMPTY).removedIds;
  }

  /** As of the last `refresh`. */
  find(name: string): CatalogedDocument | undefined {
    return this.#byName.get(name);
  }

  /** Reads what this node has applied. @throws AspenError if the state cannot be read */
  refresh(): void {
    this.#value.refresh();
  }

  /** Reads what the cluster has applied. @throws AspenError as `RaftNode.readIndex` */
  async freshen(): Promise<void> {
    await this.#state.freshen("linearizable");
    this.refresh();
  }

  /**
   * Adds a document. Other keys for the document that has this name replace its keys and peers.
   * @param admit called before the change, with the row that it replaces
   * @throws AspenError `conflict`, `resource_exhausted`; as `RaftNode.propose`
   */
  async add(
    added: AddedDocument,
    change: DocumentSettingsChange,
    admit: (replaced: CatalogedDocument | undefined) => Promise<void>,
  ): Promise<void> {
    await this.freshen();
    const admitted = this.#replacedBy(added, change);
    const document = { ...added, ...changedSettings(admitted ?? NO_SETTINGS, change) };
    await admit(admitted);
    await this.#update(({ documents, removedIds }) => {
      const replaced = this.#replacedBy(added, change);
      if (!isDeepStrictEqual(replaced, admitted)) {
        throw new AspenError("conflict", `another client has just changed the document "${added.name}"; try again`);
      }
      return {
        documents: [...documents.filter((each) => each !== replaced), document],
        removedIds: removedIds.filter((documentId) => documentId !== document.documentId),
      };
    });
  }

  /** (KI1) @throws AspenError `conflict` */
  #replacedBy(
    { name, documentId, keys }: AddedDocument,
    change: DocumentSettingsChange,
  ): CatalogedDocument | undefined {
    const named = this.find(name);
    if (named === undefined) {
      const same = this.documents.find((document) => document.documentId === documentId);
      if (same === undefined) return undefined;
      throw new AspenError("conflict", `the cluster has this document already, under the name "${same.name}"`);
    }
    const isNewTicket = named.documentId === documentId && Buffer.compare(named.keys, keys) !== 0;
    // What clients have written to a plain document must not become keys by accident.
    if (isNewTicket && (isTransferred(named) || Object.keys(change).length === 0)) return named;
    throw new AspenError("conflict", `the cluster has a document "${name}" already`);
  }

  /** @throws AspenError `not_found`; as `RaftNode.propose` */
  async change(name: string, change: DocumentSettingsChange): Promise<CatalogedDocument> {
    await this.#update(({ documents, removedIds }) => {
      const document = this.#existing(name);
      const changed = { ...document, ...changedSettings(document, change) };
      return { documents: documents.map((each) => (each === document ? changed : each)), removedIds };
    });
    return this.#existing(name);
  }

  /** @param admit throws to refuse @throws AspenError `not_found`; as `RaftNode.propose` */
  async remove(name: string, admit: (removed: CatalogedDocument) => void): Promise<CatalogedDocument> {
    let removed: CatalogedDocument | undefined;
    await this.#update(({ documents, removedIds }) => {
      removed = this.#existing(name);
      admit(removed);
      return {
        documents: documents.filter((document) => document !== removed),
        removedIds: [...removedIds, removed.documentId].slice(-protocolLimits.removedDocumentsMax),
      };
    });
    assert(removed !== undefined, "an update has looked at the catalog");
    return removed;
  }

  #existing(name: string): CatalogedDocument {
    const document = this.find(name);
    if (document !== undefined) return document;
    throw documentMissing(name);
  }

  async #update(next: (catalog: Catalog) => Catalog): Promise<void> {
    await this.#state.freshen("linearizable");
    await this.#value.update(() => {
      const { documents, removedIds } = next(this.#value.value ?? EMPTY);
      return { documents: documents.toSorted((left, right) => (left.name < right.name ? -1 : 1)), removedIds };
    });
  }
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

function decodeOrRefuse(bytes: Uint8Array): Catalog {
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
  throw new AspenError("resource_exhausted", `a cluster has at most ${documentsMax} documents. Remove one first`, {
    details: { max: documentsMax },
  });
}
