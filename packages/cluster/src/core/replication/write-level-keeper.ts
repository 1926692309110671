/**
 * Raises the write level of the cluster, the version number that says which kinds of log commands all members can apply
 * (`write-level.ts` of `@aspenjs/kv`). It keeps out nodes that do not support the level.
 *
 * Invariants
 * KWL1  A leader raises the level to `WRITE_LEVELS.required` before it serves. Every member supports that level, so the
 *       leader asks no member, and a member that is down delays nothing.
 * KWL2  A later level is proposed only when every member, learners included, has just said that it supports it. Members
 *       need not be up afterwards. Only in a new cluster does a member that is silent count as supporting it.
 * KWL3  A node that does not support the level, or one that is being proposed, does not become a member.
 * KWL4  The first leader that a node knows after its start tries the later levels before it serves, and waits briefly
 *       for silent members. After a failover, the leader serves first.
 */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn, writeLevelOfFeatures } from "@aspenjs/kv/internal";
import type { NodeRecord, PeerId } from "@aspenjs/ports";
import type { RaftView } from "@aspenjs/raft";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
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
  readonly clock: Clock;
  readonly logger: Logger;
}

const NOT_APPLIED = { outcome: "not_applied" } as const;
const ANY_KEY = {
  range: { kind: "prefix", prefix: "" },
  limit: 1,
  reverse: false,
  keysOnly: true,
  after: undefined,
} as const;

/** The highest write level of each member that has responded. */
type Levels = Map<PeerId, number>;

/** Checks that a state machine of another backend has what the write levels need. @throws AspenError `unsupported` */
export function assertSupportsRequiredLevel(machine: Partial<KeyValueStateMachine>): void {
  const missing = [
    ...(typeof machine.firstDeadlines === "function" ? [] : ["firstDeadlines()"]),
    ...(machine.appliesBatches === true ? [] : ["appliesBatches: true"]),
    ...(typeof machine.scanSystem === "function" ? [] : ["scanSystem()"]),
  ];
  if (missing.length === 0) return;
  const problem = `the state machine must support write level ${WRITE_LEVELS.deadlines}, and lacks ${missing.join(", ")}`;
  throw new AspenError("unsupported", `${problem}. See "Other backends" in SPEC.md of @aspenjs/state-machine`);
}

export class WriteLevelKeeper {
  readonly #deps: WriteLevelKeeperDeps;
  /** The highest write level that this node has proposed, even if it does not know whether that was committed. */
  #proposed = 0;
  #hasKnownLeader = false;

  constructor(deps: WriteLevelKeeperDeps) {
    this.#deps = deps;
  }

  /** Call it when this node follows a leader. */
  noteLeader(): void {
    this.#hasKnownLeader = true;
  }

  /**
   * Raises the write level before a new leader serves: to the required one (KWL1), and further if it can (KWL4).
   * @param state access to the state that bypasses `TermGate`
   * @throws AspenError as `RaftNode.propose`
   */
  async raiseBeforeServing(state: ConsensusGateway, term: LeaderTerm): Promise<void> {
    const { levelMax, localPeerId, clock } = this.#deps;
    const isFirst = !this.#hasKnownLeader;
    this.#hasKnownLeader = true;
    if (this.has(levelMax)) return;
    const isNew = !this.has(WRITE_LEVELS.first + 1) && state.machine.scan(ANY_KEY).entries.length === 0;
    const levels: Levels = new Map([[localPeerId, levelMax]]);
    const endMs = clock.nowMs() + limits.writeLevelWaitMs;
    const mayRise = (): boolean => this.#lowest(levels, 0) === 0 && this.#lowest(levels, levelMax) === levelMax;
    if (isNew || isFirst) await this.#askMembers(levels);
    if (isFirst && !isNew) {
      while (mayRise() && clock.nowMs() < endMs && !term.isOver) {
        await sleep(clock, limits.pollMs, term.signal);
        await this.#askMembers(levels);
      }
    }
    if (!term.isOver) await this.#raise(state, this.#lowest(levels, isNew ? levelMax : 0));
  }

  /** Tries to raise the write level to the highest that this node supports, until that is done or the term ends. */
  async raiseInTerm(term: LeaderTerm): Promise<void> {
    const { state, levelMax, logger } = this.#deps;
    try {
      const levels: Levels = new Map();
      if (!this.has(levelMax)) await this.#askMembers(levels);
      await this.#raise(state, this.#lowest(levels, 0));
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

  /** Raises the write level to one that all members support (KWL2). @throws AspenError as `RaftNode.propose` */
  async #raise(state: ConsensusGateway, supported: number): Promise<void> {
    const isHeld = !this.has(supported) && globalThis.aspenFaultPoint?.("write-level/raise-later") === true;
    const level = Math.max(isHeld ? 0 : supported, WRITE_LEVELS.required);
    if (this.has(level)) return;
    const isUpgrade = this.has(WRITE_LEVELS.first + 1) && level > WRITE_LEVELS.required;
    this.#proposed = Math.max(this.#proposed, level);
    await state.propose({ kind: "raiseWriteLevel", level });
    const message = "all members support a higher write level, and the cluster uses it";
    if (isUpgrade) this.#deps.logger.log("info", message, { writeLevel: level });
  }

  /** Returns the write level that all members support. One that is missing from `levels` is taken to have `silentLevel`. */
  #lowest(levels: Levels, silentLevel: number): number {
    const { nodes } = this.#deps.raft.view.membership.membership;
    return Math.min(...nodes.map(({ peerId }) => levels.get(peerId) ?? silentLevel), this.#deps.levelMax);
  }

  /** Asks the members that are not in `levels`, and adds those that respond. */
  async #askMembers(levels: Levels): Promise<void> {
    const silent = this.#deps.raft.view.membership.membership.nodes.filter(({ peerId }) => !levels.has(peerId));
    const ask = async (node: NodeRecord): Promise<void> => {
      const level = await this.#ask(node);
      if (level !== undefined) levels.set(node.peerId, level);
    };
    await Promise.all(silent.map(ask));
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
