import type { NodeId } from "@aspenjs/ports";
import { shortAddress } from "@aspenjs/protocol/internal";
import { printable } from "../text/printable.ts";

interface Located {
  readonly hostName?: string | undefined;
  readonly member: { readonly addresses: readonly string[] };
}

/** Says where a member runs: the name of its host, or else its first address. The result is safe on a terminal. */
export function placeOf({ hostName, member: { addresses } }: Located): string | undefined {
  const [address] = addresses;
  const place = hostName || (address && shortAddress(address.replace(/\/p2p\/[^/]+$/, "")));
  return place ? printable(place) : undefined;
}

/** Returns the id of a node with the result of `placeOf`, as in `4711 (db-1)`. */
export function nodeLabel(nodeId: NodeId | string, place: string | undefined): string {
  return place === undefined ? String(nodeId) : `${nodeId} (${place})`;
}
