/**
 * Raises the write level of the cluster, the version number that says which kinds of log commands all members can apply
 * (`write-level.ts` of `@aspenjs/kv`). It keeps out nodes that do not support the level.
 *
 * Invariants
 * KWL1  A leader raises the level to `WRITE_LEVELS.required` before it serves. Every member supports that level, so the
 *       leader asks no member, and a member that is down delays nothing.
 * KWL2  A later level is proposed only when every member, learners included, has just said that it supports it. Members
 *       need not be up afterwards.
 * KWL3  A node that does not support the level, or one that is being proposed, does not become a member.
 */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn, writeLevelOfFeatures } from "@aspenjs/kv/internal";
import type { NodeRecord, PeerId } from "@aspenjs/ports";
import type { RaftView } from "@aspenjs/raft";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import type { PeerClient } from "../network/peer-client.ts";
import type { ConsensusGateway } from "./consensus-gateway.ts";
import type { LeaderTerm } from "./leader-terms.ts";

export interface WriteLevelKeeperDeps {
  readonly state: ConsensusGateway;
  readonly raft: { readonly view: Pick<RaftView, "membership"> };
  readonly peers: Pick<PeerClient, "listFeatures">;
  readonly localPeerId: PeerId;
  /** The highest write level that this node supports. */
  readonly levelMax: number;
  readonly logger: Logger;
}

const NOT_APPLIED = { outcome: "not_applied" } as const;

/** Checks that a state machine of another backend supports the required level. @throws AspenError `unsupported` */
export function assertSupportsRequiredLevel(machine: Partial<KeyValueStateMachine>): void {
  const missing = [
    ...(machine.hasExpiryIndex === true ? [] : ["hasExpiryIndex: true"]),
    ...(machine.appliesBatches === true ? [] : ["appliesBatches: true"]),
    ...(typeof machine.scanSystem === "function" ? [] : ["scanSystem()"]),
  ];
  if (missing.length === 0) return;
  const problem = `the state machine must support write level ${WRITE_LEVELS.required}, and lacks ${missing.join(", ")}`;
  throw new AspenError("unsupported", `${problem}. See "Other backends" in SPEC.md of @aspenjs/state-machine`);
}

/**
 * Raises a new cluster, or one with data of a lower level, to the required write level (KWL1).
 * @param state access to the state that bypasses `TermGate`
 * @throws AspenError as `RaftNode.propose`
 */
export async function raiseToRequiredLevel(state: ConsensusGateway): Promise<void> {
  const level = WRITE_LEVELS.required;
  if (writeLevelIn(state.machine) < level) await state.propose({ kind: "raiseWriteLevel", level });
}

export class WriteLevelKeeper {
  readonly #deps: WriteLevelKeeperDeps;
  /** The highest write level that this node has proposed, even if it does not know whether that was committed. */
  #proposed = 0;

  constructor(deps: WriteLevelKeeperDeps) {
    this.#deps = deps;
  }

  /** Tries to raise the write level to the highest that this node supports, until that is done or the term ends. */
  async raiseInTerm(term: LeaderTerm): Promise<void> {
    const { levelMax, logger } = this.#deps;
    try {
      if (!this.has(levelMax)) await this.#raise();
      if (this.has(levelMax)) return;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("debug", "the write level cannot be raised now", { reason: error.message });
    }
    term.setTimer(limits.writeLevelPeriodMs, () => void this.raiseInTerm(term));
  }

  /** Whether the replicated state has reached this write level. @throws AspenError if it cannot be read */
  has(level: number): boolean {
    return level <= writeLevelIn(this.#deps.state.machine);
  }

  /**
   * Asks a connected node that is to become a member whether it supports the cluster's write level, without which it
   * must not join (KWL3).
   * @returns a check, to be called in the same turn as the change of the membership. It throws AspenError `unsupported`
   * @throws AspenError `unavailable`
   */
  async checkNewMember(node: NodeRecord): Promise<() => void> {
    const { nodeId } = node;
    const supported = await this.#ask(node);
    if (supported === undefined) {
      throw new AspenError("unavailable", `node ${nodeId} does not answer`, { details: NOT_APPLIED });
    }
    if (supported < this.#deps.levelMax) await this.#deps.state.freshen("linearizable");
    return () => {
      if (Math.max(WRITE_LEVELS.required, this.#proposed) <= supported && !this.has(supported + 1)) return;
      const problem = `node ${nodeId} supports only write level ${supported}, and cannot apply the writes of this cluster`;
      throw new AspenError("unsupported", `${problem}. Upgrade it first`, { details: { ...NOT_APPLIED, nodeId } });
    };
  }

  /**
   * Asks all members, and raises the write level to the highest that all of them have just said they support (KWL2).
   * @throws AspenError as `RaftNode.propose`
   */
  async #raise(): Promise<void> {
    const { raft, state, logger } = this.#deps;
    const members = () => raft.view.membership.membership.nodes;
    const levels = new Map(
      await Promise.all(members().map(async (node) => [node.peerId, await this.#ask(node)] as const)),
    );
    // Read the members again, because a node may have joined meanwhile. It counts as not having responded.
    const supported = Math.min(...members().map(({ peerId }) => levels.get(peerId) ?? 0), this.#deps.levelMax);
    // The state lacks the required level only if a fault of the disk has failed `raiseToRequiredLevel`.
    const level = Math.max(supported, WRITE_LEVELS.required);
    if (this.has(level)) return;
    this.#proposed = Math.max(this.#proposed, level);
    await state.propose({ kind: "raiseWriteLevel", level });
    logger.log("info", "all members support a higher write level, and the cluster uses it", { writeLevel: level });
  }

  /** Returns the highest write level that a node supports, or `undefined` if the node does not respond. */
  async #ask(node: NodeRecord): Promise<number | undefined> {
    const { peers, localPeerId, levelMax } = this.#deps;
    try {
      return node.peerId === localPeerId ? levelMax : writeLevelOfFeatures(await peers.listFeatures(node));
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      return undefined;
    }
  }
}
