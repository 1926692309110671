/**
 * Opens the log of a node, in a built-in store or in one of the user.
 *
 * A built-in store rejects a log that is missing. A store of the user may not: it may keep the log in memory, ignore
 * `mustExist`, or have been exchanged for another. So the data directory records that such a log has content.
 *
 * Invariants
 * KOL1  A node that has acknowledged a vote or an entry never starts with an empty log, whichever store opens it.
 */
import { dataPaths } from "@aspenjs/data-directory";
import {
  isEmptyLog,
  isForeignLogWritten,
  mayHaveBuiltInLog,
  openNodeLog,
  recordForeignLogWritten,
  recordPart,
  type IdentityFile,
} from "@aspenjs/data-directory/internal/fs";
import type { LogStore, StorageOutcome } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";

/** What a node tells a log store of your own when it opens it. */
export interface LogStoreContext {
  readonly dataDirectory: string;
  /** Identifies the log of this node. Another log must be rejected. */
  readonly storeId: string;
  /** Whether this node has had a log before. If so, a missing log was lost, and the store must refuse to open. */
  readonly mustExist: boolean;
  readonly logger: Logger;
}

/** Opens a log store of your own for `NodeBuilder.withLogStore`. */
export type OpenLogStore = (context: LogStoreContext) => Promise<LogStore>;

interface LogSettings {
  readonly dataDirectory: string;
  readonly compactionBytes: number;
  readonly logger: Logger;
  readonly openOwn: OpenLogStore | undefined;
}

/** @throws AspenError `corrupt` if the log has lost its content; the errors of the store */
export async function openLog(identityStore: IdentityFile, settings: LogSettings): Promise<LogStore> {
  const { dataDirectory, compactionBytes, logger, openOwn } = settings;
  const { identity, isLogExpected: mustExist, logStore } = identityStore;
  const context = { storeId: identity.storeId, mustExist, logger };
  const builtIn = { ...context, logStore, compactionBytes, directory: dataPaths(dataDirectory).log };
  const isRecorded = await isForeignLogWritten(dataDirectory);
  const hadContent = isRecorded || (openOwn !== undefined && (await mayHaveBuiltInLog(dataDirectory, builtIn)));
  const store = await (openOwn === undefined ? openNodeLog(builtIn) : openOwn({ ...context, dataDirectory }));
  try {
    const isEmpty = isEmptyLog(store);
    if (isEmpty && hadContent) throw emptyLogError(dataDirectory, isRecorded);
    await recordPart(dataDirectory, "log", openOwn !== undefined);
    await identityStore.recordLogMade();
    if (openOwn === undefined || isRecorded) return store;
    if (isEmpty) return recordingFirstWrite(store, dataDirectory);
    await recordForeignLogWritten(dataDirectory);
    return store;
  } catch (error) {
    // An error of closing is dropped, so that the caller sees why the log was rejected.
    await store.close().catch(() => {});
    throw error;
  }
}

function emptyLogError(dataDirectory: string, wasForeign: boolean): AspenError {
  const store = wasForeign ? "a log store of your own" : "a built-in log store";
  const problem = `the node in ${dataDirectory} has written to ${store}, and the log that was opened now is empty`;
  const remedy = "start it with the store that has its log. If that log is lost, replace the node by an empty one";
  return new AspenError("corrupt", `${problem}. The node would forget its votes and entries; ${remedy}`);
}

/**
 * Records that the log has content after the first content is durable, and before that write is acknowledged (KOL1). All
 * writes wait for the same promise, so they still complete in the order of the calls.
 */
function recordingFirstWrite(store: LogStore, dataDirectory: string): LogStore {
  let recording: Promise<StorageOutcome> | undefined;
  const acknowledge = async (writing: Promise<StorageOutcome>, hasContent: boolean): Promise<StorageOutcome> => {
    const outcome = await writing;
    if (hasContent && outcome.kind === "done") {
      recording ??= recordForeignLogWritten(dataDirectory).then(
        () => outcome,
        (cause: unknown) => ({ kind: "fault", fault: { code: "io_failed", message: String(cause), cause } }),
      );
    }
    const recorded = await recording;
    return recorded?.kind === "fault" ? recorded : outcome;
  };
  return {
    get state() {
      return store.state;
    },
    append: (batch) => acknowledge(store.append(batch), batch.entries.length > 0 || (batch.hardState?.term ?? 0) > 0),
    purge: (through) => acknowledge(store.purge(through), false),
    reset: (to) => acknowledge(store.reset(to), to.index > 0),
    read: (from, to, bytesMax) => store.read(from, to, bytesMax),
    termRuns: () => store.termRuns(),
    verify: () => store.verify(),
    async close() {
      await store.close();
      await recording;
    },
    ...(store.byteLength && { byteLength: store.byteLength.bind(store) }),
    ...(store.membershipsAfter && { membershipsAfter: store.membershipsAfter.bind(store) }),
  };
}
