/**
 * `KadDHT.get` returns a value only after it has queried all the closest peers, so one peer that does not answer delays
 * every read until the timeout. This returns the first record that a peer sends. It may be outdated: the
 * `AnnouncementBook` keeps the newest one.
 */
import type { KadDHT } from "@libp2p/kad-dht";

/** Returns the first value that any peer sends for the key, or `undefined` if no peer has one. */
export async function firstRecord(dht: KadDHT, key: Uint8Array, signal: AbortSignal): Promise<Uint8Array | undefined> {
  for await (const event of dht.get(key, { signal })) {
    if (event.name === "VALUE") return event.value;
    if (event.name === "PEER_RESPONSE" && event.record !== undefined) return event.record.value;
  }
  return undefined;
}
