/**
 * Makes the first node of a new cluster from the state of another cluster.
 *
 * Invariants
 * KFN1  The new cluster has an id of its own. Members and tickets of the other one are refused.
 * KFN2  Revisions and log indexes continue above those of the other cluster, and of all that were made from it before. What
 *      their clients have seen last, or number by the log, such as leases, never means something else here.
 * KFN3  Until the identity is replaced, the data directory is unchanged. From then on the next start completes it.
 */
import { readFile } from "node:fs/promises";
import type { Logger, LogId, NodeId, Random, Revision } from "@aspenjs/api";
import { SqliteStateBuilder, type FoundingState } from "@aspenjs/state-machine/internal/sqlite";
import { createSystemClock } from "@aspenjs/runtime/system";
import { dataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { parseDirectoryRecord, type PendingChanges } from "../directory/directory-record.ts";
import { commitStaged, makeStaging, currentVersion } from "../upgrade/directory-upgrade.ts";
import { IdentityFile } from "../directory/identity-file.ts";
import { logFileNames, openNodeLog, type NodeLogOptions } from "../directory/node-log.ts";
import { assertDone } from "../../fault-error.ts";
import { firstNumber } from "./first-number.ts";

const WRONG_CLOCK =
  "the clock of this machine is wrong, or that of the old cluster was; revisions continue at a random point above the old " +
  "ones, which may be below those of an earlier restore or recovery";

export interface FoundedNodeOptions {
  /** Locked by this process. */
  readonly directory: string;
  readonly clusterId: string;
  /** A random one if left out. */
  readonly nodeId: NodeId | undefined;
  readonly logStore?: LogStoreKind | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when the staging directory is there, and has no identity yet. */
  readonly prepare?: (staging: string) => Promise<void>;
}

export interface Founded {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly revision: Revision;
}

/** What the old cluster had applied. */
export interface OldState extends Omit<FoundingState, "membership"> {
  /** When that was, by the clock of the old cluster, if it is known. */
  readonly wallMs: number | undefined;
}

export class FoundedNode {
  /** Add the entries to it. */
  readonly state: SqliteStateBuilder;
  readonly #options: FoundedNodeOptions;
  readonly #identity: IdentityFile;

  private constructor(options: FoundedNodeOptions, identity: IdentityFile, state: SqliteStateBuilder) {
    this.#options = options;
    this.#identity = identity;
    this.state = state;
  }

  /** Begins in an empty staging directory. If anything fails, call `state.discard`, and close the directory. @throws AspenError */
  static async begin(options: FoundedNodeOptions): Promise<FoundedNode> {
    const staging = await makeStaging(options.directory);
    await options.prepare?.(staging);
    const identity = await IdentityFile.open({ ...options, directory: staging });
    return new FoundedNode(options, identity, await SqliteStateBuilder.create(dataPaths(staging).state));
  }

  /**
   * Completes state and log, and replaces the identity (KFN3).
   * @param choose which files and directories of the staging directory replace others, and which of the data directory are
   * removed. It is given the files of the new log
   */
  async commit(old: OldState, choose: (newLog: readonly string[]) => Promise<PendingChanges>): Promise<Founded> {
    const { directory, random, logger } = this.#options;
    const { nodeId, peerId, clusterId, storeId } = this.#identity.identity;
    const staging = dataPaths(dataPaths(directory).staging);
    const source = { highest: Math.max(old.revision, old.lastApplied.index), wallMs: old.wallMs };
    const { number: revision, isFromClock } = firstNumber(source, createSystemClock().wallMs(), random);
    if (!isFromClock) logger.log("warn", WRONG_CLOCK);
    const lastApplied = { term: old.lastApplied.term, index: revision };
    // The node writes its addresses into the registry as soon as it runs.
    const nodes = [{ nodeId, peerId, addresses: [] }];
    const membership = { voters: [nodeId], outgoingVoters: [], learners: [], nodes };
    await this.state.finish({ ...old, lastApplied, revision, membership });
    await createLog({ directory: staging.log, logStore: this.#identity.logStore, storeId }, lastApplied);
    const newLog = (await logFileNames(staging.log)).map((name) => `log/${name}`);
    await this.#identity.recordLogMade();
    const { fields } = parseDirectoryRecord(staging.identity, await readFile(staging.identity, "utf8"));
    const { replaced, removed } = await choose(newLog);
    await commitStaged(directory, currentVersion(), { fields, replaced, removed });
    return { nodeId, clusterId, revision };
  }
}

/** (KFN1) Never an id from the settings: they are those of the old cluster, or of an earlier restore. */
export function randomId(random: Random): string {
  return Buffer.from(random.bytes(16)).toString("hex");
}

/** An empty log that continues after the state. */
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
