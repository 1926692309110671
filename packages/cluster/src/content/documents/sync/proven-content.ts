/**
 * Fetches the large values of documents. They share a store with those of all keys and other documents, and an entry
 * references its value by a hash alone. So an author who only knows a hash could otherwise read a blob that belongs to
 * someone else.
 *
 * Invariants
 * KTK4  The content of an entry has arrived only if the cluster wrote the entry, a member has the content for an entry
 *       that the same grant reaches, or a peer outside of the cluster has shown that it has the content. Until then
 *       nothing reads it through this entry.
 */
import type { BlobExchange } from "@aspenjs/blobs";
import type { Entry, SharedDocument, ValueExchange } from "@aspenjs/docs-crdt";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import type { PeerClient } from "../../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../../core/network/peer-directory.ts";

export interface ProvenContentDeps {
  readonly exchange: BlobExchange;
  readonly directory: Pick<PeerDirectory, "isMember">;
  readonly peers: Pick<PeerClient, "hasDocumentContent">;
  readonly random: Random;
  readonly find: (documentId: string) => SharedDocument | undefined;
}

export type ContentQuestion = Parameters<PeerClient["hasDocumentContent"]>[1];

/**
 * Wraps the exchange of blobs so that content counts as arrived for an entry only with proof that its author, or a
 * member on its behalf, really has it (KTK4).
 */
export function provenExchange({ exchange, directory, peers, random, find }: ProvenContentDeps): ValueExchange {
  const isVouchedFor = (member: PeerId, question: ContentQuestion): Promise<boolean> =>
    peers.hasDocumentContent(member, question).catch((error: unknown) => {
      if (!(error instanceof AspenError)) throw error;
      // An error, such as a timeout, is no proof.
      return false;
    });
  return {
    fetch: async (hash, { namedBy, ...options }) => {
      const document = namedBy && find(namedBy.document);
      const entry = document && findEntry(document, hash, ({ author }) => author === namedBy?.author);
      if (document === undefined || entry === undefined) throw new AspenError("unavailable", "the entry is gone");
      const question = { documentId: document.id, hash, prefix: entry.grant?.prefix ?? "" };
      // An entry counts as the cluster's own only if the cluster owns the document. In a joined document, the issuer of
      // the ticket also knows the author's key.
      const isOwn = document.isOwner && entry.author === document.author;
      if (hasContent(document, question)) return exchange.fetch(hash, options);
      const members = options.providers.filter(({ peerId }) => directory.isMember(peerId));
      // All members are asked at once, because a dead one still counts as connected for seconds. Waiting for it would
      // let the writer be answered before a second member has its value (DP3).
      const holder = await firstThat(members, ({ peerId }) => isVouchedFor(peerId, question));
      if (holder !== undefined) {
        return exchange.fetch(hash, { ...options, providers: [holder] }).catch((error: unknown) => {
          if (!(error instanceof AspenError) || options.providers.length === 1) throw error;
          return exchange.fetch(hash, options);
        });
      }
      if (isOwn) return exchange.fetch(hash, options);
      const providers = options.providers.filter((provider) => !members.includes(provider));
      if (providers.length === 0) throw new AspenError("unavailable", "no member has the content yet");
      const fetched = await exchange.fetch(hash, { ...options, providers });
      // If the store had some or all of the blob already, the peer has not shown that it has the content, and must
      // answer a challenge.
      if (fetched.receivedBytes < fetched.byteLength) {
        await exchange.challenge(fetched, { providers, signal: options.signal }, random);
      }
      return fetched;
    },
  };
}

/** Runs the test on all items in parallel, and resolves with the first that passes, without waiting for the others. */
function firstThat<Item>(items: readonly Item[], test: (item: Item) => Promise<boolean>): Promise<Item | undefined> {
  return new Promise((resolve, reject) => {
    const tests = items.map(async (item) => {
      if (await test(item)) resolve(item);
    });
    Promise.all(tests).then(() => resolve(undefined), reject);
  });
}

/** Whether the content has arrived for some entry below the prefix. */
export function hasContent(document: SharedDocument, { hash, prefix }: ContentQuestion): boolean {
  return findEntry(document, hash, ({ key }, isAwaited) => !isAwaited && key.startsWith(prefix)) !== undefined;
}

/** Returns the first entry that references the blob and passes the test. */
function findEntry(
  { replica: { set } }: SharedDocument,
  hash: string,
  test: (entry: Entry, isAwaited: boolean) => boolean,
): Entry | undefined {
  for (const id of set.blobs.idsOf(hash)) {
    const head = set.headOf(id);
    if (head === undefined) continue;
    const { entry } = set.read(head);
    if (test(entry, set.blobs.isMissing(head.position))) return entry;
  }
  return undefined;
}

/** Whether the value of this key is large, and its content has not arrived for the document. */
export function isContentAwaited({ replica: { set } }: SharedDocument, key: string): boolean {
  return set.blobs.isMissing(set.deciding(key)?.position ?? 0);
}
