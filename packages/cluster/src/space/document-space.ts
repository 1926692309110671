import type { PeerId } from "@aspenjs/api";
import type { DocumentOptions, DocumentSync } from "@aspenjs/docs-crdt";
import type { ContentSpace } from "./content-space.ts";

type ValueExchange = NonNullable<ConstructorParameters<typeof DocumentSync>[0]["exchange"]>;

/** Entries of members were accepted by the cluster already. Those of other peers are new data. */
export function documentRoom(
  content: ContentSpace,
  isMember: (peerId: PeerId) => boolean,
): NonNullable<DocumentOptions["room"]> {
  return {
    admitWrite: (byteLength, isDeletion) => content.admitDocumentWrite(byteLength, isDeletion),
    admitEntries: (byteLength, peerId) => content.admitDocumentEntries(byteLength, isMember(peerId)),
  };
}

/** Content that does not fit stays missing, and the document asks for it again later. */
export function exchangeWithinRoom(content: ContentSpace, exchange: ValueExchange): ValueExchange {
  return {
    fetch: async (hash, options) => {
      using _claim = await content.claimDocumentValue({ hash, byteLength: options.ranges[0].end });
      return await exchange.fetch(hash, options);
    },
  };
}
