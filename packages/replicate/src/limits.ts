const MIB = 1024 * 1024;

export const limits = {
  /** A command, a result and the saved first state. One of each fits into a log entry and into a request. */
  valueBytesMax: 4 * MIB,
  /** Arrays and objects within each other. */
  jsonDepthMax: 256,
  /** The commands of one log entry. The first one may exceed the bytes. */
  batchCommandsMax: 1_024,
  batchBytesMax: MIB,
  /** The batches that one confirmation names. Only a log of release 0.3.0 has more that are unconfirmed. */
  checksumsMax: 20_000,
  /** How long `close` waits for the confirmation that its snapshot needs. */
  closingMs: 1_000,
  /** Commands of this node that wait for their turn. */
  waitingCommandsMax: 1_000_000,
  waitingBytesMax: 256 * MIB,
  idBytesMax: 256,
  /** The newest ids are remembered. This is replicated state: other values need a new format. */
  idsMax: 100_000,
  idCharactersMax: 32 * MIB,
  /** Results of the last batch of each node, for a node that learns of its own batch from a snapshot. */
  sessionCharactersMax: 8 * MIB,
  /** A JSON state is checked after each command until it has once been longer. All nodes must use the same bound. */
  checkedCharactersMax: 8_192,
  /** The log is compacted after this many entries or bytes, but not before they outweigh the last snapshot. */
  compactionEntries: 10_000,
  compactionBytes: 4 * MIB,
  /** Commands are refused when this much has been applied to a state that cannot be saved. */
  unsavedCharactersMax: 256 * MIB,
  snapshotBytesMax: 1_024 * MIB,
  peersMax: 16,
  callDeadlineMs: 30_000,
  /** For one request to a peer, and between two attempts. */
  attemptMs: 5_000,
  retryMs: 25,
  /** How often peers are asked for their status, before and after this node is usable. */
  startingRoundMs: 100,
  runningRoundMs: 1_000,
  /** How often a node that is not usable yet looks for the reason, and when it warns if nobody asks for it. */
  waitingRoundMs: 1_000,
  startWarningMs: 10_000,
  strangerMs: 10_000,
  strangerBytesMax: 16_384,
} as const;
