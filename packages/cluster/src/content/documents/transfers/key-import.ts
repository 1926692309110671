/**
 * Imports keys from the documents of other clusters.
 *
 * Invariants
 * DK3  A key that was set in this cluster is never changed. Each write names the revisions that it replaces.
 * DK4  An imported key and its origin are written together, so equal revisions show that the key is still as imported.
 * DK5  Of the documents that have a key, the enabled one with the lowest priority number provides it. Keys of documents
 *      that were disabled, removed or limited to other keys stay, until another document provides them.
 */
import {
  decodeValueBlob,
  type Compare,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type TransactionOperation,
} from "@aspenjs/kv";
import { encodeValueBlob } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { coveringPrefixes } from "@aspenjs/docs-crdt/internal";
import { encodeKeyOrigin, keyOriginKey } from "@aspenjs/protocol/internal";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import type { SpaceGuard } from "../../../core/space/space-guard.ts";
import { isLackOfSpace } from "../../../core/space/space-refusal.ts";
import { isContentAwaited } from "../sync/proven-content.ts";
import { documentOfOrigin } from "./document-of-origin.ts";
import { isBehindImport, noteImportTime } from "./import-times.ts";
import { isBelow, type KeyComparison, type SkippedKeys, type TransferredDocument } from "./key-comparison.ts";
import { KeyCounts } from "./key-count.ts";
import type { LargeContents } from "./large-contents.ts";

export interface KeyImportDeps {
  /** Imported keys count as writes of clients. */
  readonly clientState: ConsensusGateway;
  readonly space?: Pick<SpaceGuard, "admitWrite">;
  readonly identity: { readonly clusterId: string };
}

/** One key that has to change, and what its write depends on. */
interface KeyWrite {
  readonly key: string;
  readonly compares: readonly Compare[];
  readonly operations: readonly TransactionOperation[];
  readonly byteLength: number;
  readonly documentId: string;
  /** The document from which the present value of the key was imported. */
  readonly origin: string | undefined;
  /** Set if the value that is written is a reference to this blob. */
  readonly blob?: ValueBlob | undefined;
}

/** A value in the form in which the replicated state stores it: the bytes themselves, or a reference to a blob. */
type StoredValue = Pick<KeyWrite, "blob"> & { readonly value: Uint8Array };

const TRANSACTION_KEYS_MAX = 100;
const TRANSACTION_BYTES_MAX = 1_048_576;

/**
 * Returns the id of the document from which the entry was imported, or `undefined` if the key was last set in this
 * cluster.
 */
export function importedFrom(machine: KeyValueStateMachine, entry: KeyValueEntry): string | undefined {
  const origin = machine.get(keyOriginKey(entry.key));
  return origin?.modRevision === entry.modRevision ? documentOfOrigin(origin) : undefined;
}

export class KeyImport implements KeyComparison {
  readonly documents: readonly TransferredDocument[];
  readonly prefixes: readonly string[];
  readonly #state: ConsensusGateway;
  readonly #contents: LargeContents;
  readonly #space: Pick<SpaceGuard, "admitWrite"> | undefined;
  readonly #clusterId: string;
  #spaceProblem: string | undefined;
  /** The last document for which a key had to wait (DK7). */
  #awaited: TransferredDocument | undefined;
  readonly #local = new KeyCounts();
  readonly #outranked = new KeyCounts();
  readonly #unfit = new KeyCounts();
  readonly #changed = new Map<string, number>();

  /** @param documents the documents whose import is enabled */
  constructor(
    { clientState, space, identity }: KeyImportDeps,
    documents: readonly TransferredDocument[],
    contents: LargeContents,
  ) {
    this.#clusterId = identity.clusterId;
    this.#space = space;
    this.#state = clientState;
    this.#contents = contents;
    const priorityOf = ({ row }: TransferredDocument): number => row.imported?.priority ?? 0;
    this.documents = documents.toSorted((left, right) => priorityOf(left) - priorityOf(right));
    this.prefixes = coveringPrefixes(
      documents.flatMap(({ row }) => {
        const { prefixes = [] } = row.imported ?? {};
        return prefixes.length === 0 ? [""] : prefixes;
      }),
    );
  }

  get problem(): string | undefined {
    if (this.#awaited !== undefined && this.#isBehind(this.#awaited)) {
      return (
        `the restored document "${this.#awaited.row.name}" is older than the keys that were imported from it. ` +
        "They stay as they are until a peer sends the missing changes, or the document is changed again"
      );
    }
    return this.#spaceProblem ?? this.#contents.problem;
  }

  concerns(key: string): boolean {
    return this.documents.some((document) => isChosen(document, key));
  }

  async settle(keys: readonly string[]): Promise<readonly string[]> {
    const again: string[] = [];
    const writes: KeyWrite[] = [];
    for (const key of keys) {
      const write = await this.#writeOf(key);
      if (write === "later" || (write !== undefined && this.#mustWait(write))) again.push(key);
      else if (write?.blob !== undefined) {
        if (this.#hasRoom(write)) this.#contents.write(key, write.blob, () => this.#write([write]));
        again.push(key);
      } else if (write !== undefined) writes.push(write);
    }
    // Space is claimed in the same turn of the event loop as the proposal. A measurement in between would find these
    // bytes neither in the log nor on the disk.
    const fitting = writes.filter((write) => this.#hasRoom(write));
    again.push(...writes.filter((write) => !fitting.includes(write)).map(({ key }) => key));
    const outcomes = await Promise.all(inTransactions(fitting).map((together) => this.#write(together)));
    return [...again, ...outcomes.flat()];
  }

  skippedOf(documentId: string): SkippedKeys {
    return {
      localKeys: this.#local.of(documentId),
      outrankedKeys: this.#outranked.of(documentId),
      unfitKeys: this.#unfit.of(documentId),
    };
  }

  changedOf(documentId: string): number {
    return this.#changed.get(documentId) ?? 0;
  }

  /** Whether this write could undo a change that the cluster had imported before it was restored (DK7). */
  #mustWait(write: KeyWrite): boolean {
    const behind = this.#documentsOf([write]).find((document) => this.#isBehind(document));
    this.#awaited = behind ?? this.#awaited;
    return behind !== undefined;
  }

  #isBehind(document: TransferredDocument): boolean {
    return isBehindImport(this.#state.machine, document, this.#clusterId);
  }

  /** Returns the documents that provide the new values of these writes, or have provided the present ones. */
  #documentsOf(writes: readonly KeyWrite[]): readonly TransferredDocument[] {
    const ids = new Set(writes.flatMap(({ documentId, origin }) => [documentId, origin]));
    return this.documents.filter(({ row }) => ids.has(row.documentId));
  }

  /**
   * Whether the disk has room for this write. It does not throw, so that a key without room waits and does not hold up
   * deletions.
   */
  #hasRoom({ compares, operations, byteLength }: KeyWrite): boolean {
    try {
      this.#space?.admitWrite({ kind: "transaction", compares, success: operations, failure: [] }, byteLength);
      this.#spaceProblem = undefined;
      return true;
    } catch (error) {
      if (!(error instanceof AspenError) || !isLackOfSpace(error)) throw error;
      this.#spaceProblem = error.message;
      return false;
    }
  }

  async #writeOf(key: string): Promise<KeyWrite | "later" | undefined> {
    const { machine } = this.#state;
    const entry = machine.get(key);
    const origin = entry && importedFrom(machine, entry);
    const isLocal = entry !== undefined && origin === undefined;
    const chosen = this.documents.filter((document) => isChosen(document, key));
    const [provider, ...others] = chosen.filter(({ document }) => document.find(key) !== undefined);
    for (const { row } of this.documents) {
      const isProvider = row === provider?.row;
      this.#unfit.note(row.documentId, key, false);
      this.#local.note(row.documentId, key, isLocal && isProvider);
      this.#outranked.note(
        row.documentId,
        key,
        others.some((other) => other.row === row),
      );
    }
    // An import never changes a key that was set in this cluster (DK3).
    if (isLocal) return undefined;
    if (provider === undefined) {
      // A replica without any entries is new, as after the loss of its file, so its lack of the key does not mean that
      // the key was deleted.
      const isFollowed = chosen.some(({ row, document }) => row.documentId === origin && document.entryCount > 0);
      return entry !== undefined && origin !== undefined && isFollowed ? this.#deletion(entry, origin) : undefined;
    }
    const { documentId } = provider.row;
    const stored = await this.#storedValueOf(provider, key);
    if (stored === "later") return "later";
    if (stored === "unfit") {
      this.#unfit.note(documentId, key, true);
      return undefined;
    }
    const { value, blob } = stored;
    if (origin === documentId && entry !== undefined && Buffer.compare(entry.value, value) === 0) return undefined;
    return {
      key,
      documentId,
      origin,
      blob,
      byteLength: value.byteLength + key.length,
      compares: this.#comparesOf(key, entry),
      operations: [
        { kind: "set", key, value },
        { kind: "set", key: keyOriginKey(key), value: encodeKeyOrigin(documentId) },
      ],
    };
  }

  async #storedValueOf({ document }: TransferredDocument, key: string): Promise<StoredValue | "unfit" | "later"> {
    const content = document.find(key)?.content;
    if (content?.kind === "put") {
      const { value } = content;
      if (decodeValueBlob(value) === undefined) return { value };
      // These bytes look like a reference to a blob, and would be mistaken for one. So they are stored as a blob
      // themselves.
      return this.#contents.isFit(value.byteLength) ? referenceTo(await this.#contents.add(value)) : "unfit";
    }
    if (content?.kind !== "blob") return "unfit";
    // Wait until the document itself has received the content. A blob with the same hash in the store is not enough
    // (KTK4).
    if (isContentAwaited(document, key)) return "later";
    if (this.#contents.isLarge(content.byteLength)) {
      const { hash, byteLength } = content;
      if (!this.#contents.isFit(byteLength)) return "unfit";
      // If the blob is missing, try later: this node's replica of the document fetches it.
      return this.#contents.isHere({ hash, byteLength }) ? referenceTo({ hash, byteLength }) : "later";
    }
    try {
      const value = await document.read(key);
      return value === undefined ? "later" : { value };
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) return "later";
      if (AspenError.isCode(error, "corrupt")) return "unfit";
      throw error;
    }
  }

  #deletion(entry: KeyValueEntry, documentId: string): KeyWrite {
    const { key } = entry;
    return {
      key,
      documentId,
      origin: documentId,
      byteLength: key.length,
      compares: this.#comparesOf(key, entry),
      operations: [
        { kind: "delete", key },
        { kind: "delete", key: keyOriginKey(key) },
      ],
    };
  }

  #comparesOf(key: string, entry: KeyValueEntry | undefined): readonly Compare[] {
    return [{ target: "modRevision", operator: "=", key, number: entry?.modRevision ?? 0 }];
  }

  /**
   * Writes the keys in one transaction, and each alone if that conflicts.
   * @returns the keys that another writer has changed first
   */
  async #write(writes: readonly KeyWrite[]): Promise<readonly string[]> {
    const outcome = await this.#state.propose({
      kind: "transaction",
      compares: writes.flatMap(({ compares }) => compares),
      success: [
        ...writes.flatMap(({ operations }) => operations),
        ...this.#documentsOf(writes).map((document) => noteImportTime(document, this.#clusterId)),
      ],
      failure: [],
    });
    assert(outcome.kind === "written" && outcome.result.kind === "transaction", "a transaction has its result");
    if (outcome.result.succeeded) {
      for (const { documentId } of writes) this.#changed.set(documentId, this.changedOf(documentId) + 1);
      return [];
    }
    if (writes.length === 1) return writes.map(({ key }) => key);
    return (await Promise.all(writes.map((write) => this.#write([write])))).flat();
  }
}

function isChosen({ row }: TransferredDocument, key: string): boolean {
  const { prefixes = [], excludedPrefixes = [] } = row.imported ?? {};
  return (prefixes.length === 0 || isBelow(prefixes, key)) && !isBelow(excludedPrefixes, key);
}

function referenceTo(blob: ValueBlob): StoredValue {
  return { blob, value: encodeValueBlob(blob) };
}

function inTransactions(writes: readonly KeyWrite[]): readonly (readonly KeyWrite[])[] {
  const transactions: KeyWrite[][] = [];
  let byteLength = 0;
  for (const write of writes) {
    const last = transactions.at(-1);
    byteLength += write.byteLength;
    if (last === undefined || last.length >= TRANSACTION_KEYS_MAX || byteLength > TRANSACTION_BYTES_MAX) {
      transactions.push([write]);
      byteLength = write.byteLength;
    } else last.push(write);
  }
  return transactions;
}
