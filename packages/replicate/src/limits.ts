const MIB = 1024 * 1024;

export const limits = {
  /**
   * The largest command, result or serialized initial state. It is small enough to fit into a log entry and a request.
   */
  valueBytesMax: 4 * MIB,
  /** The deepest nesting of arrays and objects in JSON. */
  jsonDepthMax: 256,
  /** The most commands in one log entry, and their most bytes. The first command alone may exceed the byte limit. */
  batchCommandsMax: 1_024,
  batchBytesMax: MIB,
  /** The most batch checksums in one confirmation entry. Only a log without confirmations can have more batches. */
  checksumsMax: 20_000,
  /** How long `close` waits for the log to confirm the last commands, which the final snapshot needs. */
  closingMs: 1_000,
  /** The most commands of this node that may wait to be applied. */
  waitingCommandsMax: 1_000_000,
  waitingBytesMax: 256 * MIB,
  idBytesMax: 256,
  /**
   * How many of the newest command ids are remembered to detect duplicates. All nodes must forget the same ids, so a
   * change of these values needs a new format.
   */
  idsMax: 100_000,
  idCharactersMax: 32 * MIB,
  /**
   * The most characters of results kept from each node's last batch. A node needs them if it learns from a snapshot
   * that its own batch was applied.
   */
  sessionCharactersMax: 8 * MIB,
  /**
   * After each command, a JSON state is checked for values that JSON cannot keep, until it first exceeds this length.
   * All nodes must use the same limit.
   */
  checkedCharactersMax: 8_192,
  /** The log is compacted after this many entries or bytes, but not before they outweigh the last snapshot. */
  compactionEntries: 10_000,
  compactionBytes: 4 * MIB,
  /**
   * If the state cannot be saved, new commands are refused once this many characters of commands have been applied
   * since the last save.
   */
  unsavedCharactersMax: 256 * MIB,
  peersMax: 16,
  callDeadlineMs: 30_000,
  /** The deadline of one request to a peer, and (`retryMs`) the pause between two attempts. */
  attemptMs: 5_000,
  retryMs: 25,
  /** How often peers are asked for their status, before and after this node is usable. */
  startingRoundMs: 100,
  runningRoundMs: 1_000,
  /**
   * How often a starting node reports what it is waiting for, and after how long it emits a warning if the user gave
   * neither `onWaiting` nor a logger.
   */
  waitingRoundMs: 1_000,
  startWarningMs: 10_000,
  strangerMs: 10_000,
  strangerBytesMax: 16_384,
  /** How often a node checks that its directory still exists, besides before each write. */
  directoryCheckMs: 1_000,
} as const;
