import { limits as apiLimits } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";

const MEBIBYTE = 1_048_576;

/** Limits and waits of the dashboard. */
export const limits = {
  /** Between two frames. */
  frameMs: 100,
  /** How long news of the cluster may wait for others. */
  newsMs: 150,
  /** The clock of what is shown. */
  tickMs: 1_000,
  /** How often each node is asked for its metrics, and how often while no leader is known. */
  pollMs: 1_000,
  pollWithoutLeaderMs: 250,
  /** A node is asked for its disk and the clocks of the others only in one of this many polls. */
  pollsPerObservation: 5,
  /** For one answer of one node. */
  pollDeadlineMs: 2_000,
  /** How often the membership is read, and the registry of nodes. */
  statePollMs: 2_000,
  /** Between attempts to connect. */
  reconnectMs: 1_000,
  /** What is older than this is shown as old. */
  freshMs: 3_000,
  callDeadlineMs: 10_000,
  /** For what may wait for a node that catches up. */
  changeDeadlineMs: 60_000,
  /** Samples of the charts: one for each tick. */
  historySamples: 300,
  noticeMs: 8_000,
  /** Text that is loaded for one page of a list. */
  levelPageRows: 200,
  /** Keys of one scan while folders are listed. */
  levelScanKeys: 100,
  searchRows: 200,
  /** Between a key press and the search for what was typed. */
  searchDelayMs: 150,
  /** Between moving to a key and reading its value. */
  previewDelayMs: 60,
  /** Bytes of a value that are shown. */
  previewBytes: 64 * 1_024,
  /** After a reading, a screen pauses this many times as long as the reading took, up to the maximum. */
  refreshPauseFactor: 10,
  refreshPauseMsMax: 60_000,
  /** The time over which the rates of a queue are averaged. */
  rateWindowMs: 10_000,
  jobPageRows: 500,
  documentPageRows: 1_000,
  /** Screens that Esc can return to. */
  trailScreens: 100,
  leasePageRows: 1_000,
  leaseKeysShown: 100,
  blobPageRows: 500,
  documentValuesShown: 50,
  /** Tags that are read to show those of each blob. */
  blobTagsRead: 1_000,
  /** Changes of followed keys that are kept. */
  changesMax: 1_000,
  /** Entries of the log that are read at once. */
  logPageEntries: 200,
  logPollMs: 500,
  /** Log lines that are kept of all nodes together, and the end of each file that is read at first. */
  eventsMax: 5_000,
  eventTailBytes: MEBIBYTE,
  eventPollMs: 500,
  eventLineUnitsMax: 16 * 1_024,
  sqlDeadlineMs: apiLimits.sqlDeadlineMsMax,
  /** A key with a time to live of its own keeps at least this much when it is edited. */
  leaseRestMsMin: apiLimits.leaseTtlMsMin,
  /** Statements and commands that are remembered. */
  historyLines: 100,
  /** A larger deletion is done in parts. */
  deleteAtOnceKeys: apiLimits.changedKeysMax,
  /** Keys of each part of a large deletion. */
  deletePartKeys: 1_000,
  editedFileBytesMax: 2 * MEBIBYTE,
} as const;

assert(limits.levelScanKeys <= apiLimits.scanLimitMax, "a part of a level is a valid scan");
assert(limits.leasePageRows <= apiLimits.scanLimitMax, "a page of leases is a valid request");
assert(limits.deletePartKeys <= apiLimits.changedKeysMax, "a part of a deletion is a valid command");
assert(limits.pollWithoutLeaderMs < limits.freshMs, "a new leader is seen before old answers are shown as old");
