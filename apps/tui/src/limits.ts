import { limits as apiLimits } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

const MEBIBYTE = 1_048_576;

/** Limits and waits of the dashboard. */
export const limits = {
  /** The shortest time between two redraws of the screen. */
  frameMs: 100,
  /** How long an update from the cluster may wait, so that it is drawn together with those that follow. */
  newsMs: 150,
  /** The period of the timer that updates the ages on the screen and adds a sample to the charts. */
  tickMs: 1_000,
  /** How often each node is asked for its metrics, and how often while no leader is known. */
  pollMs: 1_000,
  pollWithoutLeaderMs: 250,
  /** A node is asked for its free disk space and its peers' clocks only once in this many polls. */
  pollsPerObservation: 5,
  /** How long a poll waits for one answer from one node. */
  pollDeadlineMs: 2_000,
  /** How often the membership and the registry of nodes are read. */
  statePollMs: 2_000,
  /** The pause between two attempts to connect to the cluster. */
  reconnectMs: 1_000,
  /** Data that was read longer ago than this is marked as out of date. */
  freshMs: 3_000,
  callDeadlineMs: 10_000,
  /** The deadline of a membership change or another slow action, which may have to wait for a node to catch up. */
  changeDeadlineMs: 60_000,
  /** How many samples the charts keep. One sample is taken every `tickMs`. */
  historySamples: 300,
  noticeMs: 8_000,
  /** How many rows (keys and folders) one page of the keys screen has. */
  levelPageRows: 200,
  /** How many keys one scan reads while a folder is listed. */
  levelScanKeys: 100,
  searchRows: 200,
  /** How long the key search waits after a key press, so that fast typing starts only one search. */
  searchDelayMs: 150,
  /** How long the selection must rest on a key before its value is read. */
  previewDelayMs: 60,
  /** How many bytes of a value are shown at most. */
  previewBytes: 64 * 1_024,
  /** After a reading, a screen pauses this many times as long as the reading took, up to the maximum. */
  refreshPauseFactor: 10,
  refreshPauseMsMax: 60_000,
  /** The time over which the rates of a queue are averaged. */
  rateWindowMs: 10_000,
  jobPageRows: 500,
  documentPageRows: 1_000,
  /** A filter stops reading further pages of a list once it has found this many rows. */
  filterRowsMax: 500,
  /** How many earlier screens are remembered for Esc to return to. */
  trailScreens: 100,
  leasePageRows: 1_000,
  leaseKeysShown: 100,
  blobPageRows: 500,
  documentValuesShown: 50,
  /** How many tags are read at most to label the blobs of a page. */
  blobTagsRead: 1_000,
  /** How many changes are kept while the user watches a key or a folder. */
  changesMax: 1_000,
  /** How many entries of the replicated log are read at once. */
  logPageEntries: 200,
  logPollMs: 500,
  /**
   * How many lines of the nodes' logs are kept in all, and how many bytes at the end of each file are read at first.
   */
  eventsMax: 5_000,
  eventTailBytes: MEBIBYTE,
  eventPollMs: 500,
  eventLineUnitsMax: 16 * 1_024,
  sqlDeadlineMs: apiLimits.sqlDeadlineMsMax,
  /** How many SQL statements the history of the prompt keeps. */
  historyLines: 100,
  /** The most keys that one write deletes. A folder with more keys is deleted in several writes. */
  deleteAtOnceKeys: apiLimits.changedKeysMax,
  /** How many keys each write deletes when a large folder is deleted in parts. */
  deletePartKeys: 1_000,
  editedFileBytesMax: 2 * MEBIBYTE,
} as const;

assert(limits.levelScanKeys <= apiLimits.scanLimitMax, "a part of a level is a valid scan");
assert(limits.leasePageRows <= apiLimits.scanLimitMax, "a page of leases is a valid request");
assert(limits.deletePartKeys <= apiLimits.changedKeysMax, "a part of a deletion is a valid command");
assert(limits.pollWithoutLeaderMs < limits.freshMs, "a new leader is seen before old answers are shown as old");
