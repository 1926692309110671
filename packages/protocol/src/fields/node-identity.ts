import type { RowReader } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { protocolLimits } from "../limits.ts";

export function readNodeIds(row: RowReader, name: string): number[] {
  return row.list(name, limits.peersMax, (items) => items.integer("nodeId", 1));
}

export function readAddresses(row: RowReader): string[] {
  return row.list("addresses", limits.nodeAddressesMax, (items) => items.text("address", limits.addressBytesMax));
}

export function readPeerId(row: RowReader): string {
  return row.text("peerId", protocolLimits.peerIdBytesMax);
}

export function readClusterId(row: RowReader): string {
  return row.text("clusterId", protocolLimits.clusterIdBytesMax);
}
