/** Holds writes and reads back until a new leader has set log time (KTI3). */
import type { CommandResult } from "@aspenjs/kv";
import type { NodeRecord, Term } from "@aspenjs/ports";
import { notLeaderError } from "@aspenjs/protocol/internal";
import type { RaftNode } from "@aspenjs/raft";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import type { Proposer } from "./trace-step.ts";

export interface TermGateDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "view" | "assertApplying">;
  readonly proposer: Proposer;
}

export class TermGate implements Proposer {
  /**
   * Asks the leader, and resolves when it has begun to serve. `expiryFeature` sets this function, because the client for
   * peers is created after the gate.
   */
  askLeader: (leader: NodeRecord) => Promise<void> = () => Promise.resolve();
  /**
   * Closes the gate if the leader's wall clock has jumped ahead, as it does after a suspend of the machine. Calls then
   * wait until the leader has decided whether that time counts (KTI6). `timeFeature` sets this function.
   */
  checkClock: () => void = () => {};
  readonly #deps: TermGateDeps;
  #term: Term = 0;
  #isLeading = false;
  /** The latest term whose leader is known to serve. */
  #openTerm: Term | undefined;
  #held: (() => void)[] = [];
  #asking: Promise<void> | undefined;

  constructor(deps: TermGateDeps) {
    this.#deps = deps;
  }

  get term(): Term {
    return this.#term;
  }

  get isLeading(): boolean {
    return this.#isLeading;
  }

  get isOpen(): boolean {
    return this.#openTerm === this.#term;
  }

  /** Whether this node leads and has set log time, so that a proposal would pass at once. */
  isServing(): boolean {
    this.checkClock();
    return this.#isLeading && this.isOpen;
  }

  noteRole(isLeading: boolean, term: Term): void {
    if (term !== this.#term) this.#asking = undefined;
    this.#isLeading = isLeading;
    this.#term = term;
    this.#release();
  }

  open(): void {
    this.#openTerm = this.#term;
    this.#release();
  }

  close(): void {
    this.#openTerm = undefined;
  }

  propose(command: Parameters<Proposer["propose"]>[0]): Promise<CommandResult> {
    const { proposer } = this.#deps;
    return this.isServing() ? proposer.propose(command) : this.asLeader(() => proposer.propose(command));
  }

  readIndex(mode: Parameters<Proposer["readIndex"]>[0]): Promise<void> {
    this.checkClock();
    const openTerm = this.#openTerm;
    return this.#deps.proposer.readIndex(mode).then(() => {
      return openTerm === this.#term ? undefined : this.#untilOpen().then(() => this.readIndex(mode));
    });
  }

  /**
   * Runs the work once this leader has begun to serve (the gate is open), in the order of the calls.
   * @throws AspenError `not_leader`
   */
  async asLeader<Value>(work: () => Value | Promise<Value>): Promise<Value> {
    const { raft } = this.#deps;
    raft.assertApplying();
    if (!this.#isLeading) throw notLeaderError(raft.view.leader);
    this.checkClock();
    if (this.isOpen) return work();
    if (this.#held.length >= limits.heldCallsMax) {
      const details = { outcome: "not_applied" } as const;
      throw new AspenError("unavailable", "the new leader does not serve yet; try again", { details });
    }
    return new Promise((resolve) => void this.#held.push(() => resolve(this.asLeader(work))));
  }

  #release(): void {
    for (const run of this.#held.splice(0)) run();
  }

  async #untilOpen(): Promise<void> {
    if (this.#isLeading) await this.asLeader(() => undefined);
    else if (!this.isOpen) await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
  }

  async #ask(): Promise<void> {
    const term = this.#term;
    const { leader, membership } = this.#deps.raft.view;
    const record = membership.membership.nodes.find(({ nodeId }) => nodeId === leader);
    if (record === undefined) throw notLeaderError(undefined);
    try {
      await this.askLeader(record);
    } catch (cause) {
      // After a timeout the caller begins its read again, which fails if the leader is gone.
      if (AspenError.isCode(cause, "timeout")) return;
      throw new AspenError("unavailable", `the new leader does not serve yet: ${asAspenError(cause).message}`, {
        cause,
      });
    }
    if (term === this.#term) this.#openTerm = term;
  }
}
