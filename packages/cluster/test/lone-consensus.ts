import type { CommandResult, KeyValueStateMachine, LogAction } from "@aspenjs/kv";
import { decodeLogCommand, encodeLogCommand } from "@aspenjs/protocol/internal";
import type { UnsealedCommand } from "@aspenjs/raft";
import type { AspenError, Clock } from "@aspenjs/runtime";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { LogClock } from "../src/core/replication/log-clock.ts";
import { ConsensusGateway } from "../src/core/replication/consensus-gateway.ts";

/** Consensus without other nodes: a proposal is committed and applied at once, unless the test holds it back. */
export class LoneConsensus {
  readonly machine: KeyValueStateMachine = createMemoryStateMachine();
  readonly logClock: LogClock;
  readonly state: ConsensusGateway;
  /** What was proposed, whether or not it was committed. */
  readonly proposed: LogAction[] = [];
  /** Proposals are committed when it resolves. */
  held: Promise<void> = Promise.resolve();
  /** Proposals and reads are rejected with it. */
  failure: AspenError | undefined;
  readonly #clock: Clock;
  #unapplied: Uint8Array[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
    this.logClock = new LogClock(clock, this.machine);
    this.logClock.start();
    this.state = new ConsensusGateway({ raft: this, machine: this.machine, logClock: this.logClock });
  }

  async propose({ seal }: UnsealedCommand): Promise<CommandResult> {
    const command = seal();
    this.proposed.push(decodeLogCommand(command).action);
    await this.held;
    if (this.failure !== undefined) throw this.failure;
    this.#unapplied.push(command);
    return this.#applyAll();
  }

  async readIndex(): Promise<void> {
    if (this.failure !== undefined) throw this.failure;
    if (this.#unapplied.length > 0) await this.#applyAll();
  }

  /** Another node has proposed the action, and this one has applied it. */
  async apply(action: LogAction, logTimeMs = this.#clock.nowMs()): Promise<void> {
    this.commit(action, logTimeMs);
    await this.#applyAll();
  }

  /** The action is committed, and this node applies it later: before its next own proposal or read. */
  commit(action: LogAction, logTimeMs = this.#clock.nowMs()): void {
    this.#unapplied.push(encodeLogCommand({ logTimeMs, action }));
  }

  /** @returns the result of the last command */
  async #applyAll(): Promise<CommandResult> {
    const { term, index } = this.machine.appliedState.lastApplied;
    const commands = this.#unapplied;
    this.#unapplied = [];
    const entries = commands.map((command, position) => {
      return { term: Math.max(1, term), index: index + 1 + position, payload: { kind: "command", command } } as const;
    });
    const outcome = await this.machine.apply(entries);
    const result = outcome.kind === "applied" ? outcome.results.at(-1) : undefined;
    if (result === undefined) throw new Error("a command has a result");
    return result;
  }
}
