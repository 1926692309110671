import type { ClusterDocument, DocumentClient } from "@aspenjs/client";
import type { Entry, SharedDocument } from "@aspenjs/docs-crdt";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type { DocumentStatus } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

/** The documents of a cluster of one node, in memory. */
export class MemoryDocuments {
  readonly documents = new Map<string, SharedDocument>();
  readonly #statuses = new Map<string, Partial<DocumentStatus>>();

  readonly client: DocumentClient = {
    open: (name) => this.#open(name),
    ensure: async (name) => {
      if (!this.documents.has(name)) await this.client.create(name);
      return this.#open(name);
    },
    list: () => Promise.resolve([...this.documents.keys()].toSorted().map((name) => this.#statusOf(name))),
    create: async (name, { ticket, deadlineMs: _deadline, signal: _signal, ...settings } = {}) => {
      const isNewTicket =
        ticket !== undefined && this.documents.get(name)?.id === decodeDocumentTicket(ticket).document;
      if (this.documents.has(name) && !isNewTicket) {
        throw new AspenError("conflict", `the cluster has a document "${name}" already`);
      }
      this.documents.set(name, createMemoryDocument(ticket === undefined ? {} : { ticket }));
      return this.client.change(name, settings);
    },
    change: (name, { exportedPrefixes = [], ...imported }) => {
      const before = this.#statuses.get(name)?.imported;
      const defaults = { priority: 100, isEnabled: true, prefixes: [], excludedPrefixes: [] };
      const isImport = before !== undefined || Object.keys(imported).length > 0;
      this.#statuses.set(name, {
        exportedPrefixes,
        imported: isImport ? { ...defaults, ...before, ...imported } : undefined,
      });
      return Promise.resolve(this.#statusOf(name));
    },
    revokeTicket: (name, ticket) => this.#existing(name).revokeTicket(ticket),
    remove: (name) => {
      this.#existing(name);
      this.documents.delete(name);
      return Promise.resolve();
    },
    originOf: () => Promise.resolve(undefined),
  };

  #existing(name: string): SharedDocument {
    const document = this.documents.get(name);
    if (document === undefined) throw new AspenError("not_found", `the cluster has no document "${name}"`);
    return document;
  }

  #statusOf(name: string): DocumentStatus {
    const { id, isOwner, entryCount, fingerprint } = this.#existing(name);
    return {
      name,
      documentId: id,
      isOwned: isOwner,
      entryCount,
      fingerprint,
      peerCount: 0,
      exportedPrefixes: [],
      imported: undefined,
      transfer: undefined,
      ...this.#statuses.get(name),
    };
  }

  #open(name: string): ClusterDocument {
    return {
      name,
      get: async (key) => {
        const entry = this.#existing(name).get(key);
        return Promise.resolve(entry && valueOf(entry));
      },
      put: (key, value) => this.#existing(name).put(key, value),
      delete: (key) => this.#existing(name).delete(key),
      write: (changes) => this.#existing(name).write(changes),
      list: async (request = {}) => {
        const values = this.#existing(name).list(request).map(valueOf);
        return Promise.resolve({ values, isTruncated: false });
      },
      changes: async function* () {},
      createTicket: ({ grants } = {}) =>
        Promise.resolve(this.#existing(name).createTicket(grants === undefined ? {} : { grants })),
      synchronize: () => Promise.resolve({ equalPeers: 2, failedPeers: 0 }),
    };
  }
}

function valueOf({ key, author, timeUs, content }: Entry) {
  const value = content.kind === "put" ? content.value : new Uint8Array();
  return { kind: "put", key, author, timeUs, byteLength: value.byteLength, value } as const;
}
