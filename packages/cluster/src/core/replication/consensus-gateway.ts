import type { CommandResult, KeyValueStateMachine, LogAction, ReadConsistency, WriteCommand } from "@aspenjs/kv";
import { assertReadOptions } from "@aspenjs/kv/internal";
import type { SessionReference } from "@aspenjs/protocol";
import { logCommandCells } from "@aspenjs/protocol/internal";
import type { RaftNode } from "@aspenjs/raft";
import { assert } from "@aspenjs/runtime/internal";
import type { BackgroundShare } from "../../tasks/background-share.ts";
import { batchWeightOf } from "./batch-weight.ts";
import { fitsBatch, WriteBatcher, type WriteBatcherDeps, type WriteGroup, type WriteOutcome } from "./write-batcher.ts";

export interface ConsensusGatewayDeps extends WriteBatcherDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "propose" | "readIndex">;
  readonly machine: KeyValueStateMachine;
  /** With it, large deletions of ranges give way to requests. */
  readonly background?: Pick<BackgroundShare, "runRequest">;
}

/** From this many keys on, the deletion of a range is background work (KSH1). The steps of `deletePrefix` have more. */
const LARGE_DELETION_KEYS_MIN = 500;

/**
 * Changes the replicated state through consensus, and waits until this node's replica of it is fresh enough to read.
 */
export class ConsensusGateway {
  readonly #deps: ConsensusGatewayDeps;
  readonly #batcher: WriteBatcher;

  constructor(deps: ConsensusGatewayDeps) {
    this.#deps = deps;
    this.#batcher = new WriteBatcher(deps);
  }

  /** The state as this node has applied it, which may lag behind the cluster. */
  get machine(): KeyValueStateMachine {
    return this.#deps.machine;
  }

  /**
   * Resolves with the result once the command is committed and applied here.
   * @throws AspenError as `RaftNode.propose`
   */
  propose(action: LogAction, session?: SessionReference): Promise<CommandResult> {
    return this.#batcher.proposeAlone(logCommandCells(session === undefined ? { action } : { action, session }));
  }

  /**
   * As `propose`, for the write of a client.
   * @param cells the encoded session and write
   * @param mayShareEntry whether it may be part of a batch
   */
  proposeWrite(write: WriteCommand, cells: Uint8Array, mayShareEntry: boolean): Promise<CommandResult> {
    if (write.kind === "deleteRange" && this.#deps.background !== undefined) {
      return this.#deps.background.runRequest(() => this.#batcher.proposeAlone(cells), isLargeDeletion);
    }
    const weight = batchWeightOf(write);
    if (!mayShareEntry || !fitsBatch(weight, cells.byteLength)) return this.#batcher.proposeAlone(cells);
    return this.#batcher.proposeBatched({ kind: "cells", bytes: cells, writeCount: 1, weight }).then(onlyResultOf);
  }

  /** As `proposeWrite`, for writes that may share an entry. It never rejects. */
  proposeGroup(group: WriteGroup): Promise<readonly WriteOutcome[]> {
    return this.#batcher.proposeBatched(group);
  }

  /**
   * Waits until this node's state is fresh enough for a read with this consistency, and returns it.
   * @throws AspenError as `RaftNode.readIndex`
   */
  async freshen(consistency: ReadConsistency): Promise<KeyValueStateMachine> {
    assertReadOptions({ consistency });
    const { raft, machine } = this.#deps;
    if (consistency === "linearizable") await raft.readIndex("quorum");
    else if (consistency === "lease") await raft.readIndex("lease");
    return machine;
  }
}

function isLargeDeletion(outcome: CommandResult): boolean {
  if (outcome.kind !== "written" || outcome.result.kind !== "delete") return false;
  return outcome.result.deletedCount >= LARGE_DELETION_KEYS_MIN;
}

function onlyResultOf([outcome]: readonly WriteOutcome[]): CommandResult {
  assert(outcome !== undefined, "a write has an outcome");
  if (outcome.kind === "failed") throw outcome.error;
  return outcome;
}
