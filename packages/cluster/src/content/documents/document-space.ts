import type { DocumentOptions, DocumentSync } from "@aspenjs/docs-crdt";
import type { PeerId } from "@aspenjs/ports";
import type { ContentSpace } from "../../core/space/content-space.ts";
import type { StorageWatch } from "../../core/space/storage-watch.ts";

type ValueExchange = NonNullable<ConstructorParameters<typeof DocumentSync>[0]["exchange"]>;

/**
 * Connects documents to the checks of disk space. Entries from members were accepted by the cluster already, and are
 * checked leniently. Those from other peers count as new data.
 */
export function documentRoom(
  content: ContentSpace,
  isMember: (peerId: PeerId) => boolean,
  storageWatch?: StorageWatch,
): NonNullable<DocumentOptions["room"]> {
  return {
    admitWrite: async (byteLength, isDeletion) => {
      storageWatch?.assertPresent();
      await content.admitDocumentWrite(byteLength, isDeletion);
    },
    admitEntries: (byteLength, peerId) => {
      storageWatch?.assertPresent();
      content.admitDocumentEntries(byteLength, isMember(peerId));
    },
  };
}

/**
 * Makes each fetch of a document's large value claim disk space first. Content that does not fit stays missing, and the
 * document asks for it again later.
 */
export function exchangeWithinRoom(content: ContentSpace, exchange: ValueExchange): ValueExchange {
  return {
    fetch: async (hash, options) => {
      using _claim = await content.claimDocumentValue({ hash, byteLength: options.ranges[0].end });
      return await exchange.fetch(hash, options);
    },
  };
}
