import type { ContentProviders, PeerBook } from "@aspenjs/discovery";
import type { EntryGossip } from "@aspenjs/docs-crdt";
import type { PeerDiscovery, PeerId } from "@aspenjs/ports";

/** How a node finds its peers: the sources of addresses, and the book that remembers them. */
export interface NodeDiscovery {
  /** Remembers where peers are. */
  readonly book: PeerBook;
  readonly sources: readonly PeerDiscovery[];
  /** The addresses of all members, with or without this node, for `formCluster`. They need no peer ids. */
  readonly members?: readonly string[] | undefined;
  /** All addresses that an entry of `members` stands for now. Default: the entry alone. @throws AspenError */
  readonly resolve?: ((member: string) => Promise<readonly string[]>) | undefined;
  /** The DHT in which nodes announce which blobs they have. */
  readonly content?: ContentProviders | undefined;
  /** Carries changes of documents to members, once the sources have started. */
  readonly documentGossip?: EntryGossip | undefined;
  /** Sends a connected peer the addresses of others, if it may know them. */
  readonly greet: (peerId: PeerId) => void;
  /** Makes discovery sign and check announcements with this cluster id from now on. */
  readonly changeCluster?: (clusterId: string) => void;
  /** What the DHT has found out about other clusters with the same secret. */
  readonly dht?: { readonly hasTriedEntrances: boolean; readonly otherClusterId: string | undefined } | undefined;
  /** Closes discovery, and resolves when the address book is stored. */
  readonly close: () => Promise<unknown>;
}
