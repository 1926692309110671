import type { PeerAddress } from "@aspenjs/ports";

/** A directory of which peers have which content. Content is named by its content identifier (CID). */
export interface ContentProviders {
  /**
   * Tells other nodes that this node has the content, until `withdraw` is called.
   * @returns whether another node has stored that. It is false until others can find the addresses of this node
   */
  provide(cid: string): Promise<boolean>;
  withdraw(cid: string): Promise<void>;
  /**
   * Yields the peers that have announced the content, although they may no longer have it. A peer without addresses can
   * be reached only over an existing connection.
   */
  findProviders(cid: string): AsyncIterable<PeerAddress>;
}
