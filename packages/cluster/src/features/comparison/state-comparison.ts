/**
 * Compares the state of this node with those of the other members, and replaces it if it is wrong.
 *
 * A node asks the leader for a comparison after its start, regularly, and when its state is damaged. The leader
 * announces it to all members and proposes a marking entry. Each member computes its checksum at that entry, collects
 * those of the others, and judges only itself. So the leader is judged like any other member, and may change meanwhile.
 */
import type { CommandResult, StateDetails } from "@aspenjs/kv";
import type { LogIndex, NodeId, NodeRecord } from "@aspenjs/ports";
import type { RaftNode } from "@aspenjs/raft";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import { markerAction, type ComparisonPoint } from "../../core/replication/comparison-point.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { collectVerdict, type ChecksumAnswer } from "./comparison-round.ts";
import { ComparisonSchedule, comparisonTiming } from "./comparison-schedule.ts";
import type { Verdict } from "./verdict.ts";

export interface StateComparisonDeps {
  readonly nodeId: NodeId;
  readonly raft: Pick<RaftNode<CommandResult>, "view" | "replaceState">;
  readonly state: ConsensusGateway;
  readonly comparisonPoint: ComparisonPoint;
  readonly directory: Pick<PeerDirectory, "membership">;
  readonly peers: Pick<PeerClient, "compare">;
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly onReplaced: () => void;
}

interface Round {
  readonly comparisonId: number;
  own: ChecksumAnswer;
  /** When this node stops waiting for the marking entry. `undefined` once it has applied it. */
  reachByMs: number | undefined;
}

export class StateComparison {
  readonly #deps: StateComparisonDeps;
  readonly #schedule: ComparisonSchedule;
  readonly #stopping = new AbortController();
  readonly #counts = { matchedComparisons: 0, failedComparisons: 0, stateRepairs: 0 };
  #round: Round | undefined;
  /** True from the announcement of a comparison until its verdict has been carried out. */
  #isBusy = false;
  #disputedWith: readonly NodeId[] = [];
  #cancelTimer: CancelTimer | undefined;

  constructor(deps: StateComparisonDeps) {
    this.#deps = deps;
    this.#schedule = new ComparisonSchedule(deps.clock.nowMs(), deps.raft.view.last.index > 0);
    deps.comparisonPoint.isDisputed = () => this.details.disputedWith.length > 0;
  }

  get details(): Omit<StateDetails, "lostValues" | "lostKeys"> {
    const { nodes } = this.#deps.directory.membership;
    const disputedWith = this.#disputedWith.filter((other) => nodes.some(({ nodeId }) => nodeId === other));
    return { ...this.#counts, disputedWith };
  }

  /**
   * Starts asking for comparisons regularly. Without this call, the node only takes part in those that other members
   * ask for.
   */
  start(): void {
    this.#cancelTimer = (this.#deps.pollScheduler ?? this.#deps.clock).setTimer(comparisonTiming.pollMs, () => {
      this.start();
      this.#run("no comparison of the state could be started", () => this.#requestIfDue(), "debug");
    });
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#deps.comparisonPoint.cancel();
    this.#stopping.abort(new AspenError("shutting_down", "the node stops"));
  }

  /** Starts a comparison on the leader. @throws AspenError */
  async begin(): Promise<void> {
    const { raft, state, peers, random, directory, nodeId } = this.#deps;
    if (raft.view.role !== "leader") throw new AspenError("unavailable", "this node is not the leader");
    const comparisonId = random.below(2 ** 32);
    if (!this.expect(comparisonId)) throw new AspenError("unavailable", "a comparison is already running");
    const round = this.#round;
    try {
      const others = directory.membership.nodes.filter((member) => member.nodeId !== nodeId);
      const message = { kind: "expectComparison", comparisonId } as const;
      const responses = await Promise.allSettled(others.map((member) => peers.compare(member, message)));
      if (!responses.some((response) => response.status === "fulfilled" && response.value)) {
        throw new AspenError("unavailable", "no other member can compare its state now");
      }
      await state.propose(markerAction(comparisonId));
    } catch (error) {
      if (round?.reachByMs !== undefined) round.reachByMs = 0;
      throw error;
    }
  }

  /** Prepares for a comparison that the leader has announced. @returns whether this node takes part */
  expect(comparisonId: number): boolean {
    const { comparisonPoint, clock, raft } = this.#deps;
    // A new member has nothing to compare yet, and the checksum of the leader would delay the snapshot that it waits
    // for.
    if (this.#isBusy || this.#stopping.signal.aborted || raft.view.last.index === 0) return false;
    this.#isBusy = true;
    const round: Round = {
      comparisonId,
      own: { kind: "pending" },
      reachByMs: clock.nowMs() + comparisonTiming.reachMs,
    };
    this.#round = round;
    comparisonPoint.expect(comparisonId, (index, checksum) => {
      round.reachByMs = undefined;
      this.#run("the checksum of the state could not be computed", async () => {
        try {
          round.own = { kind: "computed", index, checksum: await checksum };
        } finally {
          if (round.own.kind === "pending") round.own = { kind: "absent" };
        }
      });
    });
    this.#run("the state could not be replaced", () => this.#takePart(round).finally(() => (this.#isBusy = false)));
    return true;
  }

  checksumOf(comparisonId: number): ChecksumAnswer {
    const { state, clock } = this.#deps;
    const round = this.#round;
    if (round?.comparisonId !== comparisonId) return { kind: "absent" };
    if (state.machine.damage !== undefined) return { kind: "damaged" };
    return clock.nowMs() >= (round.reachByMs ?? Infinity) ? { kind: "absent" } : round.own;
  }

  async #requestIfDue(): Promise<void> {
    const { raft, directory, state, peers, clock, nodeId } = this.#deps;
    const { nodes } = directory.membership;
    const leader = nodes.find((member) => member.nodeId === raft.view.leader);
    if (this.#isBusy || leader === undefined || nodes.length < 2) return;
    if (!this.#schedule.take(clock.nowMs(), state.machine.damage !== undefined)) return;
    await (leader.nodeId === nodeId ? this.begin() : peers.compare(leader, { kind: "requestComparison" }));
  }

  async #takePart({ comparisonId }: Round): Promise<void> {
    const { nodeId, directory, peers, clock, comparisonPoint } = this.#deps;
    const startMs = clock.nowMs();
    const wait = async (): Promise<boolean> => {
      await sleep(clock, comparisonTiming.pollMs);
      const isOver = this.checksumOf(comparisonId).kind === "absent" || this.#stopping.signal.aborted;
      return !isOver && clock.nowMs() - startMs < comparisonTiming.roundMsMax;
    };
    const ask = async (member: NodeRecord): Promise<ChecksumAnswer> =>
      member.nodeId === nodeId
        ? this.checksumOf(comparisonId)
        : peers.compare(member, { kind: "getChecksum", comparisonId });
    // Wait once before asking for checksums, because the other members may not have received the announcement yet.
    const collected = (await wait()) && (await collectVerdict({ nodeId, membership: directory.membership, ask, wait }));
    if (this.#round?.reachByMs !== undefined) {
      this.#round.reachByMs = 0;
      comparisonPoint.cancel();
    }
    if (collected === false || this.#stopping.signal.aborted) return;
    const durationMs = clock.nowMs() - startMs;
    await this.#carryOut(collected.verdict, collected.index);
    if (collected.verdict.kind === "matches") this.#schedule.noteMatched(clock.nowMs(), durationMs);
    else this.#schedule.noteUnproven(clock.nowMs(), durationMs);
  }

  async #carryOut(verdict: Verdict, index: LogIndex): Promise<void> {
    const { state, logger } = this.#deps;
    if (verdict.kind === "unknown") return;
    this.#disputedWith = verdict.kind === "disputed" ? verdict.others : [];
    switch (verdict.kind) {
      case "matches":
        this.#counts.matchedComparisons += 1;
        return logger.log("info", "the state matches that of the majority", { index });
      case "disputed": {
        const message = "the state differs from that of other members, and no majority shows which is right";
        return logger.log("error", message, { index, others: verdict.others.join(", ") });
      }
      case "differs": {
        this.#counts.failedComparisons += 1;
        const message = `at log index ${index} the state differed from that of nodes ${verdict.sources.join(", ")}`;
        logger.log("error", "the state differs from that of the majority, and will be replaced", { index });
        state.machine.markDamaged?.(message);
        return this.#replace(verdict.sources, index);
      }
      case "repairable":
        // Check for damage again, because a snapshot from the leader may have repaired the state meanwhile.
        if (state.machine.damage !== undefined) await this.#replace(verdict.sources, index);
    }
  }

  /**
   * Replaces the state with a snapshot from one of these members. Followers are asked first, to spare the leader the
   * work.
   * @throws AspenError the failure of the last source
   */
  async #replace(sources: readonly NodeId[], index: LogIndex): Promise<void> {
    const { raft, logger, onReplaced } = this.#deps;
    const { leader } = raft.view;
    const ordered = sources.toSorted((left, right) => Number(left === leader) - Number(right === leader));
    for (const source of ordered) {
      try {
        await raft.replaceState(source, index, this.#stopping.signal);
        this.#counts.stateRepairs += 1;
        return logger.log("warn", "the state was replaced with a snapshot of another member", { source });
      } catch (error) {
        if (!(error instanceof AspenError) || source === ordered.at(-1)) throw error;
        logger.log("warn", "a member sent no usable snapshot", { source, reason: error.message });
      } finally {
        // This is reported after a failure too, because the snapshot may have been installed before the connection was
        // lost.
        onReplaced();
      }
    }
  }

  /** Runs work in the background and only logs a failure, because the schedule of comparisons will try again. */
  #run(failure: string, work: () => Promise<unknown>, level: "debug" | "warn" = "warn"): void {
    void work().catch((error: unknown) => {
      if (this.#stopping.signal.aborted) return;
      this.#deps.logger.log(error instanceof AspenError ? level : "error", failure, { reason: String(error) });
    });
  }
}
