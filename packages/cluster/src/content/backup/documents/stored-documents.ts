/**
 * Knows which states of documents the destination has, so that a new leader or a node that stops stores only the others.
 *
 * The index of replicas has a tree of digests: one for each document, and one for each short prefix of their ids. A
 * _receipt_ is a system key that names such a digest, or the hash of a large value. Each receipt is true by itself, so
 * they may be written in any order, and the loss of one costs only an upload.
 *
 * Invariant
 * KAD1  What a receipt names is in the latest full backup, or in a file of documents that a restore of it applies.
 */
import { DOCUMENT_FILES_PREFIX } from "@aspenjs/data-directory/internal";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import { systemEntries, writeSystemEntries } from "../../../core/replication/system-entries.ts";
import { firstOf } from "../../documents/catalog/first-of.ts";
import { ID_DIGITS, type ReplicaIndex } from "../../documents/replicas/replica-index.ts";

export type DigestTree = Pick<ReplicaIndex, "digestsBelow">;

export interface StoredFile {
  /** The names under which the file was stored. */
  readonly names: string[];
  /** The digests of the stored documents, by their id. Each copy has at least the changes that its digest covers. */
  readonly digests: Map<string, string>;
  /** The hashes of the large values in the file. */
  readonly hashes: string[];
}

/** Files of changes carry the receipts, so that a restored cluster knows whether its documents have changed. */
const PREFIX = `${SYSTEM_KEY_PREFIX}stored-documents/`;
/** This prefix and a document's id, or the start of ids, form a key whose value is a digest. */
const DIGESTS = `${PREFIX}digests/`;
/** This prefix and the hash of a large value form a key with an empty value. */
const VALUES = `${PREFIX}values/`;
const TRANSACTION_KEYS_MAX = 500;

export class StoredDocuments {
  readonly #state: ConsensusGateway;
  /** The receipts that only this node knows. A node without a majority cannot commit them. */
  readonly #pending = new Map<string, string>();
  #backupName: string | undefined;

  constructor(state: ConsensusGateway) {
    this.#state = state;
  }

  /** Names the latest full backup that was begun. That backup may lack what the pending receipts name, so they lapse. */
  follow(backupName: string | undefined): void {
    if (backupName !== this.#backupName) this.#pending.clear();
    this.#backupName = backupName;
  }

  /**
   * Returns the ids with this first digit of the documents that have no receipt. It adds the receipts of the prefixes
   * that have no such document, so that the next call need not look at them.
   */
  changedBelow(tree: DigestTree, digit: string): readonly string[] {
    const visit = (prefix: string, digest: string | undefined): readonly string[] => {
      if (digest === undefined || this.#get(DIGESTS + prefix) === digest) return [];
      if (prefix.length === ID_DIGITS) return [prefix];
      const changed = [...tree.digestsBelow(prefix)].flatMap(([next, below]) => visit(next, below));
      if (changed.length === 0) this.#pending.set(DIGESTS + prefix, digest);
      return changed;
    };
    return visit(digit, tree.digestsBelow("").get(digit));
  }

  hasValue(hash: string): boolean {
    return this.#get(VALUES + hash) !== undefined;
  }

  /** Adds the receipts for a file that is stored. */
  noteStored({ names, digests, hashes }: StoredFile): void {
    for (const name of names) this.#pending.set(DOCUMENT_FILES_PREFIX + name, "");
    for (const [documentId, digest] of digests) this.#pending.set(DIGESTS + documentId, digest);
    for (const hash of hashes) this.#pending.set(VALUES + hash, "");
  }

  /**
   * Commits the pending receipts.
   * @param beforeEach is called before each transaction, and should call `follow`
   * @throws AspenError as `RaftNode.propose`
   */
  async commit(beforeEach: () => void): Promise<void> {
    for (beforeEach(); this.#pending.size > 0; beforeEach()) {
      const receipts = firstOf(TRANSACTION_KEYS_MAX, this.#pending);
      await writeSystemEntries(this.#state, new Map(receipts.map(([key, text]) => [key, Buffer.from(text)])));
      for (const [key, text] of receipts) if (this.#pending.get(key) === text) this.#pending.delete(key);
    }
  }

  /** Commits that the destination lacks the state of this document. @throws AspenError as `RaftNode.propose` */
  async commitChange(documentId: string): Promise<void> {
    if (this.#get(DIGESTS + documentId) === "") return;
    await writeSystemEntries(this.#state, new Map([[DIGESTS + documentId, new Uint8Array()]]));
  }

  /**
   * Removes the receipts of other digests than those of the tree. Call it before a full backup copies the documents,
   * because that backup will lack what they name (KAD1).
   * @throws AspenError as `RaftNode.propose`
   */
  keepDigests(tree: DigestTree): Promise<void> {
    const current = new Map(tree.digestsBelow(""));
    // The iterator of a map also visits the entries that are added meanwhile.
    for (const prefix of current.keys()) {
      if (prefix.length < ID_DIGITS) for (const [next, digest] of tree.digestsBelow(prefix)) current.set(next, digest);
    }
    return this.#removeUnless(DIGESTS, (prefix, digest) => current.get(prefix) === digest);
  }

  /**
   * Removes the receipts of the large values and the documents that a full backup lacks (KAD1), and those of the
   * files that came before it.
   * @throws AspenError as `RaftNode.propose`
   */
  async keepCopied(hashes: ReadonlySet<string>, unreadableIds: readonly string[]): Promise<void> {
    await this.#removeUnless(DOCUMENT_FILES_PREFIX, () => false);
    await this.#removeUnless(VALUES, (hash) => hashes.has(hash));
    if (unreadableIds.length === 0) return;
    await this.#removeUnless(DIGESTS, (prefix) => !unreadableIds.some((documentId) => documentId.startsWith(prefix)));
  }

  #get(key: string): string | undefined {
    const value = this.#pending.get(key) ?? this.#state.machine.get(key)?.value;
    return value === undefined ? undefined : Buffer.from(value).toString();
  }

  async #removeUnless(prefix: string, isKept: (name: string, text: string) => boolean): Promise<void> {
    const keys: string[] = [];
    for (const { key, value } of systemEntries(this.#state.machine, prefix)) {
      if (!isKept(key.slice(prefix.length), Buffer.from(value).toString())) keys.push(key);
    }
    for (let at = 0; at < keys.length; at += TRANSACTION_KEYS_MAX) {
      const removals = keys.slice(at, at + TRANSACTION_KEYS_MAX).map((key) => [key, undefined] as const);
      await writeSystemEntries(this.#state, new Map(removals));
    }
    // A pending receipt of a prefix may rest on one of those that were removed.
    if (keys.length > 0 && prefix === DIGESTS) this.#pending.clear();
  }
}
