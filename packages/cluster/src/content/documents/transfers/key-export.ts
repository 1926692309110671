/**
 * Keeps a document equal to keys of the cluster.
 *
 * Invariants
 * DK1  An entry is written only if the document differs from the applied state, so a former leader, a user with a
 *      ticket and a repeated comparison do no lasting harm.
 * DK2  Keys that were imported are not exported, so that clusters may import from each other.
 */
import {
  limits as documentLimits,
  type DocumentWrite,
  type EntryContent,
  type SharedDocument,
} from "@aspenjs/docs-crdt";
import { decodeValueBlob, type KeyValueStateMachine } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { isBelow, type KeyComparison, type SkippedKeys, type TransferredDocument } from "./key-comparison.ts";
import { KeyCount } from "./key-count.ts";
import { importedFrom } from "./key-import.ts";
import type { LargeContents } from "./large-contents.ts";

export class KeyExport implements KeyComparison {
  readonly documents: readonly TransferredDocument[];
  readonly prefixes: readonly string[];
  readonly #machine: KeyValueStateMachine;
  readonly #document: SharedDocument;
  readonly #contents: LargeContents;
  readonly #unfit = new KeyCount();
  #changedCount = 0;

  constructor(machine: KeyValueStateMachine, exported: TransferredDocument, contents: LargeContents) {
    this.#machine = machine;
    this.documents = [exported];
    this.prefixes = exported.row.exportedPrefixes;
    this.#document = exported.document;
    this.#contents = contents;
  }

  get problem(): string | undefined {
    return this.#contents.problem;
  }

  concerns(key: string): boolean {
    return isBelow(this.prefixes, key);
  }

  async settle(keys: readonly string[]): Promise<readonly string[]> {
    const changes: DocumentWrite[] = [];
    const again: string[] = [];
    for (const key of keys) {
      const change = await this.#changeOf(key);
      if (change === "later") again.push(key);
      else if (change !== undefined) changes.push(change);
    }
    if (changes.length > 0) await this.#document.write(changes);
    this.#changedCount += changes.length;
    return again;
  }

  skippedOf(): SkippedKeys {
    return { localKeys: 0, outrankedKeys: 0, unfitKeys: this.#unfit.count };
  }

  changedOf(): number {
    return this.#changedCount;
  }

  async #changeOf(key: string): Promise<DocumentWrite | "later" | undefined> {
    const entry = this.#machine.get(key);
    const blob = entry && decodeValueBlob(entry.value);
    // A directory cannot be exported, because it consists of several blobs.
    const isUnfit = blob !== undefined && (blob.format !== undefined || !this.#contents.isFit(blob.byteLength));
    this.#unfit.note(key, isUnfit);
    const present = this.#document.find(key)?.content;
    // An imported key is treated like a missing one and is not exported, so that clusters may import from each other
    // (DK2).
    if (entry === undefined || isUnfit || importedFrom(this.#machine, entry) !== undefined) {
      return present === undefined ? undefined : { kind: "delete", key };
    }
    return blob === undefined ? this.#putOf(key, entry.value, present) : this.#blobOf(key, blob, present);
  }

  async #putOf(key: string, value: Uint8Array, present: EntryContent | undefined): Promise<DocumentWrite | undefined> {
    if (present?.kind === "put" && Buffer.compare(present.value, value) === 0) return undefined;
    if (present?.kind === "blob" && present.byteLength === value.byteLength) {
      const current = await this.#document.read(key).catch(ignoreMissing);
      if (current !== undefined && Buffer.compare(current, value) === 0) return undefined;
    }
    return { kind: "put", key, value };
  }

  async #blobOf(
    key: string,
    blob: ValueBlob,
    present: EntryContent | undefined,
  ): Promise<DocumentWrite | "later" | undefined> {
    const { hash, byteLength } = blob;
    if (present?.kind === "blob" && present.hash === hash) return undefined;
    if (!this.#contents.isHere(blob)) {
      this.#contents.fetch(blob);
      return "later";
    }
    if (byteLength > documentLimits.inlineBytesMax) return { kind: "blob", key, hash, byteLength };
    return this.#putOf(key, await this.#contents.read(blob), present);
  }
}

/** Ignores the error for a value that this node has lost or cannot read. The caller then writes the value again. */
function ignoreMissing(error: unknown): undefined {
  if (AspenError.isCode(error, "not_found") || AspenError.isCode(error, "corrupt")) return undefined;
  throw error;
}
