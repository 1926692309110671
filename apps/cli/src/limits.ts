import { limits as apiLimits } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

const MEBIBYTE = 1_048_576;

/** Limits and defaults of the command line. */
export const limits = {
  deadlineMsDefault: 10_000,
  deadlineMsMax: 3_600_000,
  /** A command that stays connected longer than this is assumed to transfer much data, and V8 is tuned for that. */
  shortCommandMs: 1_000,
  /** The largest value that is read from standard input by commands that need all of it in memory, such as `kv cas`. */
  valueInMemoryBytesMax: 64 * MEBIBYTE,
  /**
   * How many bytes of messages may wait for a slow reader. Further messages are dropped, and only their number is
   * reported.
   */
  messagesWaitingBytesMax: MEBIBYTE,
  /** After Ctrl-C or SIGTERM, the time that a slow reader has for the rest of the output. */
  interruptedFlushMsMax: 2_000,
  /** The longest line of an import. It exceeds the largest value because JSON may escape one byte as six characters. */
  importLineBytesMax: 8 * MEBIBYTE,
  /** The most problems that `kv import --dry-run` lists. */
  importProblemsMax: 20,
  importBatchPairsDefault: 100,
  /** A batch is sent when it reaches this size, even if it has fewer pairs than allowed. */
  importBatchBytesMax: MEBIBYTE,
  importConcurrencyDefault: 16,
  importConcurrencyMax: 256,
  exportPageEntries: 5_000,
  scanPageEntries: 1_000,
  /** How many keys each write of `kv del --in-parts` deletes. */
  deletePartKeys: 1_000,
  leasePageEntries: 1_000,
  /** How many blobs or tags one call lists. */
  blobPageItems: 1_000,
  /** How many values of a document one call lists. */
  documentPageValues: 1_000,
  /** How long a command waits for the file of a document while another command has it open. */
  replicaOpenTimeoutMs: 10_000,
  /**
   * While a document's file is kept synchronized: the deadline for connecting to a peer, and the pause between two
   * rounds.
   */
  replicaDialMs: 3_000,
  replicaPauseMs: 500,
  /** The pause between two attempts to open the file of a document. */
  replicaRetryMs: 50,
  /**
   * A synchronization closes the document's file after `replicaLingerMs` without work. Even when it is busy, it closes
   * the file briefly after `replicaHoldMsMax`, so that other commands can open it.
   */
  replicaLingerMs: 20,
  replicaHoldMsMax: 1_000,
  /** How long to wait for a peer whose replica differs to start an exchange of its own. */
  replicaAskedBackMs: 1_500,
  /** How many commands may synchronize one document's file at the same time. */
  replicaSynchronizationsMax: 8,
  /** How many keys a message about missing content names. */
  replicaKeysNamed: 5,
  /** The most keys that `lease ttl --keys` lists. */
  leaseKeysMax: apiLimits.scanLimitMax,
  holdTtlMsDefault: 10_000,
  /** The longest timeout, because the timers of Node.js overflow at about 24.8 days. */
  timerMsMax: 24 * 86_400_000,
  /** The pause between two checks of whether a process group has ended. */
  groupPollMs: 20,
  /** How long the error output of a process group is read after the group has ended. */
  groupOutputMsMax: 1_000,
  /** The largest input of `queue add`, which keeps all its jobs in memory. */
  jobSourceBytesMax: 256 * MEBIBYTE,
  /** How many jobs `queue add` adds in one call. */
  jobBatchItems: 1_000,
  jobsListedDefault: 100,
  /** The most jobs that `queue work` runs at once. Each job needs two processes and three pipes. */
  jobConcurrencyMax: 1_000,
  /** How many bytes from the end of a command's error output are stored as the error of the job's attempt. */
  jobErrorBytesMax: 1_500,
  /** The longest pause before a failed renewal is repeated. */
  keepAliveRetryMsMax: 1_000,
  /** The most lines in the text of a transaction, including empty ones. */
  transactionLinesMax: 2 * apiLimits.transactionItemsMax,
  /**
   * The largest text of a transaction. It exceeds the largest value because one byte may be escaped as four characters.
   */
  transactionTextBytesMax: 8 * MEBIBYTE,
  /** The longest line of SQL input. It is larger than a statement may be, because a line can also have comments. */
  sqlLineBytesMax: MEBIBYTE,
  /** How many bytes of a BLOB the table of a query result shows. */
  sqlBlobBytesShown: 32,
  /** The deadline for probing one member. */
  statusProbeMs: 3_000,
  /**
   * The default port of `aspen metrics --serve`. It is the usual one for exporters that have no port of their own in
   * the list of the Prometheus project.
   */
  metricsPortDefault: 9_464,
  rotationPollMs: 500,
  /** How often `blob verify` asks the members for their progress. */
  verificationPollMs: 500,
  /** The maximum of `cluster rotate-secret --finish-after`. */
  rotationClientsMsMax: 7 * 86_400_000,
  /** A second signal within this time belongs to the same press of Ctrl-C. */
  interruptEchoMs: 500,
  /** The time between two updates of a status line on a terminal. */
  progressRedrawMs: 200,
  /** The time between two status lines in a file or pipe. */
  progressLineMs: 5_000,
  upNodesDefault: 3,
  upNodesMax: 9,
  upPortDefault: 7_600,
  /** How many ports after the first one `aspen up` tries in its search for free ones. */
  upPortsTriedMax: 200,
  upStatusPollMs: 500,
  /** How long a node of `aspen up` may take from its start until it listens. */
  nodeStartMs: 60_000,
  /** How long a node of `aspen up` has to stop after SIGTERM, before it gets SIGKILL. */
  nodeStopMs: 10_000,
  clusterFormMs: 60_000,
  restartDelayMsMin: 250,
  restartDelayMsMax: 10_000,
  /** A node that ran this long is restarted with the shortest delay. */
  restartForgetMs: 30_000,
  /** A node log of this size is rotated at the next start. */
  nodeLogBytesMax: 16 * MEBIBYTE,
  /** How many bytes are read from the end of a node's log to explain why the node has exited. */
  nodeErrorBytesMax: 4_096,
} as const;

assert(
  limits.importLineBytesMax >= 6 * (apiLimits.keyBytesMax + apiLimits.valueBytesMax) + 64,
  "every pair fits a line, even if all of it is escaped",
);
assert(limits.importBatchPairsDefault <= apiLimits.batchItemsMax, "the default batch is a valid command");
assert(
  limits.importBatchBytesMax + apiLimits.keyBytesMax + apiLimits.valueBytesMax <= apiLimits.commandBytesMax,
  "a batch that is nearly full has room for the largest pair",
);
assert(limits.exportPageEntries <= apiLimits.scanLimitMax, "a page of an export is a valid scan");
assert(limits.deletePartKeys <= apiLimits.changedKeysMax, "a part of a deletion is a valid command");
assert(limits.leasePageEntries <= apiLimits.scanLimitMax, "a page of leases is a valid request");
assert(
  limits.transactionTextBytesMax >= 4 * (apiLimits.keyBytesMax + apiLimits.valueBytesMax) + 1_024,
  "every pair fits a transaction, even if all of it is escaped",
);
assert(limits.transactionTextBytesMax <= apiLimits.commandBytesMax, "every transaction text fits a command");
assert(limits.scanPageEntries <= apiLimits.scanLimitMax, "a page of a scan is a valid scan");
assert(limits.rotationClientsMsMax < 2 ** 31, "timers support the longest rotation");
assert(limits.restartDelayMsMin <= limits.restartDelayMsMax, "the restart delays are in order");
assert(limits.upNodesDefault <= limits.upNodesMax, "the default number of nodes is valid");
