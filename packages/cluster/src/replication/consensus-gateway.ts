import type { CommandResult, KeyValueStateMachine, LogAction, ReadConsistency } from "@aspenjs/api";
import { assertReadOptions } from "@aspenjs/api/internal";
import type { SessionReference } from "@aspenjs/protocol";
import { logCommandCells, stampLogCommand, writeRequestCells } from "@aspenjs/protocol/internal";
import type { RaftNode } from "@aspenjs/raft";
import type { LogClock } from "./log-clock.ts";

export interface ConsensusGatewayDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "propose" | "readIndex">;
  readonly machine: KeyValueStateMachine;
  readonly logClock: LogClock;
}

/** Changes the replicated state through consensus, and waits until this node's copy of it is fresh enough to read. */
export class ConsensusGateway {
  readonly #deps: ConsensusGatewayDeps;

  constructor(deps: ConsensusGatewayDeps) {
    this.#deps = deps;
  }

  /** What this node has applied. */
  get machine(): KeyValueStateMachine {
    return this.#deps.machine;
  }

  /**
   * Resolves with the result once the command is committed and applied here.
   * @throws AspenError as `RaftNode.propose`
   */
  propose(action: LogAction, session?: SessionReference): Promise<CommandResult> {
    return this.#propose(logCommandCells(session === undefined ? { action } : { action, session }));
  }

  /**
   * As `propose`, for the write of a request as it is.
   * @param request accepted by `decodeClientCall`, as a write
   */
  proposeRequest(request: Uint8Array): Promise<CommandResult> {
    return this.#propose(writeRequestCells(request));
  }

  /**
   * Resolves with this node's copy of the state when a read of it has this consistency.
   * @throws AspenError as `RaftNode.readIndex`
   */
  async freshen(consistency: ReadConsistency): Promise<KeyValueStateMachine> {
    assertReadOptions({ consistency });
    const { raft, machine } = this.#deps;
    if (consistency === "linearizable") await raft.readIndex("quorum");
    else if (consistency === "lease") await raft.readIndex("lease");
    return machine;
  }

  /** A command may wait for its place in the log, and gets the log time of that. */
  #propose(cells: Uint8Array): Promise<CommandResult> {
    const { raft, logClock } = this.#deps;
    return raft.propose({ byteLength: cells.byteLength, seal: () => stampLogCommand(cells, logClock.nowMs()) });
  }
}
