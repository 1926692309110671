/**
 * Tells a listener when the state of this node may be read without asking consensus. The only member of a cluster is
 * the only node that applies entries, and it answers a write after it has applied it. So no client can have seen a
 * later state.
 *
 * Invariants
 * KAL1  The node counts as alone only after a linearizable read has succeeded while it led without other members. So it
 *       has applied all that earlier terms and members have committed, and has set log time (KTI3).
 * KAL2  That ends with every change of its role or its members, before it can send anything to a new one. It ends for
 *       good when the node fails or begins to stop.
 */
import type { RaftView } from "@aspenjs/raft";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";

export interface LoneLeaderDeps {
  readonly raft: { readonly view: Pick<RaftView, "leading" | "membership"> };
  readonly state: Pick<ConsensusGateway, "machine" | "freshen">;
}

type Standing = { readonly kind: "unknown" | "reading" | "alone" | "ended" };

export class LoneLeader {
  readonly #deps: LoneLeaderDeps;
  readonly #listener: (isAlone: boolean) => void;
  #standing: Standing = { kind: "unknown" };

  constructor(deps: LoneLeaderDeps, listener: (isAlone: boolean) => void) {
    this.#deps = deps;
    this.#listener = listener;
  }

  get isAlone(): boolean {
    return this.#standing.kind === "alone";
  }

  /**
   * Stops treating the node as the only member, because its role or the members have changed (KAL2). Both changes lead
   * to a log entry, so `noteApplied` will check again.
   */
  noteChange(): void {
    if (this.#standing.kind !== "ended") this.#become({ kind: "unknown" });
  }

  noteApplied(): void {
    if (this.#standing.kind === "unknown" && this.#leadsAlone()) void this.#read();
  }

  /** Stops treating the node as the only member for good, because it has failed or begins to stop (KAL2). */
  end(): void {
    this.#become({ kind: "ended" });
  }

  #leadsAlone(): boolean {
    const { raft, state } = this.#deps;
    const applied = state.machine.appliedState.membership;
    if (applied.membership.nodes.length !== 1) return false;
    const { leading, membership } = raft.view;
    return leading?.peers.length === 0 && membership.logId.index === applied.logId.index;
  }

  /**
   * Makes one linearizable read. Only after it succeeds may later reads skip consensus, because the node has then
   * applied all committed entries (KAL1).
   */
  async #read(): Promise<void> {
    const reading: Standing = { kind: "reading" };
    this.#become(reading);
    let next: Standing = { kind: "alone" };
    try {
      await this.#deps.state.freshen("linearizable");
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The error can be dropped, because clients get the same one for their own reads. The next applied entry starts
      // another attempt.
      next = { kind: "unknown" };
    }
    if (this.#standing === reading) this.#become(next);
  }

  #become(standing: Standing): void {
    const wasAlone = this.isAlone;
    this.#standing = standing;
    if (wasAlone !== (standing.kind === "alone")) this.#listener(!wasAlone);
  }
}
