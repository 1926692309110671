/** The limits of nodes, addresses and log entries. `limits` of `@aspenjs/kv` offers them to users. */
export const nodeLimits = {
  /** The size of the command in one log entry, before it is encoded. */
  commandBytesMax: 8 * 1_048_576,
  /** Members of a cluster. */
  peersMax: 64,
  /** Addresses of one node. */
  nodeAddressesMax: 16,
  addressBytesMax: 512,
  peerIdBytesMax: 128,
} as const;
