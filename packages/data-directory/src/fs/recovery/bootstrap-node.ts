/**
 * Bootstraps a new cluster: creates its first node from the state of another cluster, for a restore or a recovery.
 *
 * Invariants
 * KFN1  The new cluster has an id of its own. Members and tickets of the other cluster are rejected.
 * KFN2  Revisions and log indexes continue above the highest ones of the other cluster, and of all clusters that were
 *      restored from it before. So a revision or lease id that an old client remembers never means something else
 *      in the new cluster.
 * KFN3  Until the identity is replaced, the data directory is unchanged. After that, the next start completes an
 *      interrupted change.
 */
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import type { LogId, NodeId } from "@aspenjs/ports";
import type { BackupLease } from "@aspenjs/protocol";
import type { Logger, Random } from "@aspenjs/runtime";
import { readFile } from "@aspenjs/runtime/internal/fs";
import { SqliteStateBuilder, type BootstrapState } from "@aspenjs/state-machine/internal/sqlite";
import { createSystemClock } from "@aspenjs/runtime/system";
import { dataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { convertKeyLeases } from "../../migrations/key-leases.ts";
import { parseDirectoryRecord, type PendingChanges } from "../directory/directory-record.ts";
import { commitStaged, makeStaging } from "../upgrade/directory-upgrade.ts";
import { IdentityFile } from "../directory/identity-file.ts";
import { logFileNames, openNodeLog, type NodeLogOptions } from "../directory/node-log.ts";
import { assertDone } from "../../fault-error.ts";
import { firstNumber } from "./first-number.ts";

const WRONG_CLOCK =
  "the clock of this machine is wrong, or that of the old cluster was; revisions continue at a random point above the old " +
  "ones, which may be below those of an earlier restore or recovery";

export interface BootstrapNodeOptions {
  /** The data directory, which this process has locked. */
  readonly directory: string;
  readonly clusterId: string;
  /** The id of the new node. By default it is random. */
  readonly nodeId: NodeId | undefined;
  readonly logStore?: LogStoreKind | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Called after the staging directory has been created, and before an identity is written there. */
  readonly prepare?: (staging: string) => Promise<void>;
}

/** The first node of a new cluster, and the revision at which that cluster starts. */
export interface Founded {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly revision: Revision;
}

/** The state that the old cluster had applied, from which the new one starts. */
export interface OldState extends Omit<BootstrapState, "membership"> {
  readonly leases: readonly BackupLease[];
  /** When the old cluster had this state, by its own clock, if that is known. */
  readonly wallMs: number | undefined;
}

export class BootstrapNode {
  /** The builder of the new state. The caller adds the entries to it before `complete`. */
  readonly state: SqliteStateBuilder;
  readonly #options: BootstrapNodeOptions;
  readonly #identity: IdentityFile;

  private constructor(options: BootstrapNodeOptions, identity: IdentityFile, state: SqliteStateBuilder) {
    this.#options = options;
    this.#identity = identity;
    this.state = state;
  }

  /**
   * Starts a new node in an empty staging directory. If a later step fails, the caller calls `state.discard` and closes
   * the directory.
   * @throws AspenError
   */
  static async begin(options: BootstrapNodeOptions): Promise<BootstrapNode> {
    const staging = await makeStaging(options.directory);
    await options.prepare?.(staging);
    const identity = await IdentityFile.open({ ...options, directory: staging });
    return new BootstrapNode(options, identity, await SqliteStateBuilder.create(dataPaths(staging).state));
  }

  /**
   * Completes the new state and log in the staging directory.
   * @param lastEntries returns entries that depend on the first revision of the new cluster
   */
  async complete(old: OldState, lastEntries?: (revision: Revision) => readonly KeyValueEntry[]): Promise<Founded> {
    const { directory, random, logger } = this.#options;
    const { nodeId, peerId, clusterId, storeId } = this.#identity.identity;
    const staging = dataPaths(dataPaths(directory).staging);
    const source = { highest: Math.max(old.revision, old.lastApplied.index), wallMs: old.wallMs };
    const { number: revision, isFromClock } = firstNumber(source, createSystemClock().wallMs(), random);
    if (!isFromClock) logger.log("warn", WRONG_CLOCK);
    const lastApplied = { term: old.lastApplied.term, index: revision };
    // The addresses are left empty, because the node writes them into the registry as soon as it runs.
    const nodes = [{ nodeId, peerId, addresses: [] }];
    const membership = { voters: [nodeId], outgoingVoters: [], learners: [], nodes };
    if (lastEntries !== undefined) await this.state.change(lastEntries(revision), []);
    const leases = await convertKeyLeases(old.leases, old.logTimeMs, (...bound) =>
      this.state.update("lease_id", ...bound),
    );
    await this.state.finish({ ...old, leases, lastApplied, revision, membership });
    await createLog({ directory: staging.log, logStore: this.#identity.logStore, storeId }, lastApplied);
    await this.#identity.recordLogMade();
    return { nodeId, clusterId, revision };
  }

  /**
   * Commits the completed node by replacing the identity. The data directory is unchanged until then (KFN3).
   * @param choose gets the files of the new log, and returns which staged paths replace those in the data directory,
   * and which paths are removed
   */
  async commit(choose: (newLog: readonly string[]) => Promise<PendingChanges>): Promise<void> {
    const { directory } = this.#options;
    const staging = dataPaths(dataPaths(directory).staging);
    const newLog = (await logFileNames(staging.log)).map((name) => `log/${name}`);
    const { fields } = parseDirectoryRecord(staging.identity, await readFile(staging.identity, "utf8"));
    const { replaced, removed } = await choose(newLog);
    await commitStaged(directory, { fields, replaced, removed });
  }
}

/**
 * Returns a random id. A new cluster needs an id of its own (KFN1), and an id from the settings may already belong to
 * the old cluster or to an earlier restore.
 */
export function randomId(random: Random): string {
  return Buffer.from(random.bytes(16)).toString("hex");
}

/** Creates an empty log whose next entry follows the state's last applied one. */
async function createLog(options: NodeLogOptions, lastApplied: LogId): Promise<void> {
  const store = await openNodeLog(options);
  try {
    const hardState = { term: lastApplied.term, vote: undefined };
    assertDone(await store.append({ hardState, entries: [] }));
    assertDone(await store.reset(lastApplied));
  } finally {
    await store.close();
  }
}
