import type { PeerAddress } from "@aspenjs/api";

/** Knows which peers have which content. Content is named by its CID. */
export interface ContentProviders {
  /**
   * Tells others that this node has the content, until `withdraw`.
   * @returns whether one of them has noted it. None does before it can find the addresses of this node
   */
  provide(cid: string): Promise<boolean>;
  withdraw(cid: string): Promise<void>;
  /** Peers that have said so, which may have changed. Without addresses, only an open connection reaches them. */
  findProviders(cid: string): AsyncIterable<PeerAddress>;
}
