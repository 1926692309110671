/** Reads the addresses of a peer that has the network key, and serves the DHT of another cluster id (SPEC.md, DT6). */
import type { Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { generateKeyPair, privateKeyToProtobuf } from "@libp2p/crypto/keys";
import { decodeAnnouncement, type Announcement } from "../announcements/announcement.ts";
import { DhtNode, type OtherDhtPeer } from "./dht-node.ts";

/** The pause before reading again, because a new connection takes a moment to enter the routing table. */
const RETRY_MS = 100;

/** Joins the peer's DHT briefly and reads its announcement. Rejects if the signal aborts before that succeeds. */
export async function readOtherDht(
  { clusterId, peerId, address }: OtherDhtPeer,
  { networkKey, clock }: { readonly networkKey: Uint8Array; readonly clock: Clock },
  signal: AbortSignal,
): Promise<Announcement> {
  // The visit uses a temporary identity, because the peer already has a connection with this node's own.
  const privateKey = privateKeyToProtobuf(await generateKeyPair("Ed25519"));
  const visitor = await DhtNode.start({ privateKey, clusterId, networkKey, listen: [] });
  try {
    await visitor.connect(address, signal);
    for (;;) {
      signal.throwIfAborted();
      const bytes = await visitor.announcementOf(peerId, signal);
      if (bytes !== undefined) return decodeAnnouncement(Uint8Array.from(bytes));
      await sleep(clock, RETRY_MS);
    }
  } finally {
    await visitor.stop();
  }
}
