import type { Term } from "@aspenjs/ports";
import { CLOCK_RECORD_KEY } from "@aspenjs/protocol/internal";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { LeaderTerms, type LeaderDuty, type LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { withinDeadline } from "../../tasks/waiting.ts";
import type { Outage } from "../leases/lease-timing.ts";
import { endAbandonedLeases } from "../leases/abandoned-leases.ts";
import { AGREEMENT_MS } from "./clock-offsets.ts";
import { TimeKeeper } from "./time-keeper.ts";
import { lastCommandOf, type LastCommand } from "../../migrations/void-clock-record.ts";

type TimeNeeds = Needs<"nodeId" | "config" | "raft" | "state" | "gate" | "logClock" | "testClock"> &
  Needs<"logStore" | "isTakeover" | "transport" | "directory" | "peers" | "clock" | "logger">;

/**
 * Adds timekeeping to a node: a new leader counts the downtime before it serves, and tells clients the cluster's date.
 * @param instanceCount says how many instances the cluster is to have
 */
export function timeFeature(
  node: TimeNeeds,
  writeLevel: Pick<WriteLevelKeeper, "raiseBeforeServing">,
  instanceCount: () => number,
) {
  const { raft, gate, logClock, clock } = node;
  const logger = node.logger.child({ part: "time" });
  const state = new ConsensusGateway({ raft, machine: node.state.machine, logClock });
  const isCounting = node.config.isClockUnreliable !== true && node.testClock === undefined;
  let current: { readonly term: LeaderTerm; readonly keeper: TimeKeeper; outage?: Outage } | undefined;
  let lastCommand: LastCommand = { kind: "compacted", term: 0 };
  const isSteadySince = steadinessOf(node);
  gate.checkClock = () => {
    if (current === undefined || current.term.isOver || !gate.isOpen || !current.keeper.hasJumped()) return;
    gate.close();
    terms.beginDuties();
  };

  // The level is raised after the time is set, because every command carries a stamp of log time (KTI3).
  const beginServing = async (term: LeaderTerm): Promise<void> => {
    if (!term.isOver) await tryToRaiseLevel(() => writeLevel.raiseBeforeServing(state, term), logger);
    if (!term.isOver) gate.open();
  };
  const openTerm: LeaderDuty = async (term) => {
    if (current?.term !== term) {
      const deps = { ...node, state, logger, lastCommand, isSteadySince, instanceCount, onJump: gate.checkClock };
      current = { term, keeper: new TimeKeeper(deps, term) };
    }
    const own = current;
    own.outage ??= await own.keeper.catchUp();
    await prepareToServe({ ...node, logger }, state, { ...own, outage: own.outage });
    await beginServing(term);
  };
  const openUncountedTerm: LeaderDuty = async (term) => {
    await tryToDeleteRecord(state, logger);
    await beginServing(term);
  };
  const duties = node.testClock === undefined ? [isCounting ? openTerm : openUncountedTerm] : [beginServing];
  const terms = new LeaderTerms({ state, clock, logger, duties });

  const noteRole = (isLeading: boolean, term: Term): void => {
    if (isLeading && isCounting) lastCommand = lastCommandOf(node.logStore);
    gate.noteRole(isLeading, term);
    terms.setLeading(isLeading);
  };
  const feature = {
    name: "time",
    async stop(reason) {
      // A single node records its clock once more when it stops. Otherwise its next start would miss a part of the
      // downtime if the clock was set back since the last poll.
      if (reason !== "failed" && raft.view.membership.membership.voters.length === 1) {
        await withinDeadline(clock, { deadlineMs: limits.clusterCallMs }, "the write", async () =>
          current?.keeper.record(),
        ).catch((error: unknown) =>
          logger.log("warn", "the clock cannot be recorded", { reason: asAspenError(error).message }),
        );
      }
      noteRole(false, raft.view.hardState.term);
    },
    handlers: { getTime: () => gate.asLeader(() => current?.keeper.wallMs()) },
  } satisfies Feature;
  const wallMs = (): number => current?.keeper.wallMs() ?? clock.wallMs();
  const wokeMs = (): number => current?.keeper.wokeMs ?? -Infinity;
  const waitingFor = (): string | undefined => (current?.term.isOver === false ? current.keeper.waitingFor : undefined);
  return { ...feature, time: { noteRole, wallMs, wokeMs, waitingFor, outage: () => current?.outage } };
}

/** Returns a function that tells whether this node has run since before a term, with a wall clock that was not set. */
function steadinessOf({ raft, clock }: TimeNeeds): (term: Term) => boolean {
  const start = { term: raft.view.hardState.term, differenceMs: clock.wallMs() - clock.nowMs() };
  return (term) => start.term < term && Math.abs(clock.wallMs() - clock.nowMs() - start.differenceMs) < AGREEMENT_MS;
}

/** Records the clocks after an election or a suspend. A lone node also ends the leases of holders that are gone. */
async function prepareToServe(
  { raft, transport, isTakeover, logClock, logger }: TimeNeeds,
  state: ConsensusGateway,
  { term, keeper, outage }: { readonly term: LeaderTerm; readonly keeper: TimeKeeper; readonly outage: Outage },
): Promise<void> {
  try {
    await keeper.countSuspend();
    await keeper.record();
    // After a suspend the holders of leases still run, so only `LeaseKeeper` may end their leases.
    const isAlone = raft.view.membership.membership.voters.length === 1 && keeper.wokeMs === -Infinity;
    const isReachable = transport.addresses.length > 0 || isTakeover === true;
    if (isAlone) await endAbandonedLeases({ state, logClock }, term, { ...outage, isReachable });
  } catch (error) {
    if (!isLasting(error)) throw error;
    logger.log("warn", "the leader cannot write now, so expired keys and leases stay", { reason: error.message });
  }
}

/** Deletes the record of the clocks, as a leader that does not count downtime must. */
async function tryToDeleteRecord(state: ConsensusGateway, logger: Logger): Promise<void> {
  try {
    if (state.machine.get(CLOCK_RECORD_KEY) === undefined) return;
    await state.propose({ kind: "delete", key: CLOCK_RECORD_KEY });
  } catch (error) {
    if (!isLasting(error)) throw error;
    logger.log("warn", "the record of the clocks cannot be deleted", { reason: error.message });
  }
}

/** Raises the write level (KWL1). After a lasting fault, `WriteLevelKeeper` tries again while the leader serves. */
async function tryToRaiseLevel(raise: () => Promise<void>, logger: Logger): Promise<void> {
  try {
    await raise();
  } catch (error) {
    if (!isLasting(error)) throw error;
    logger.log("warn", "the write level cannot be raised yet", { reason: error.message });
  }
}

/**
 * Whether an error is a lasting fault, such as a full disk or a damaged page. The leader then serves anyway, so that
 * all other keys can still be read.
 */
function isLasting(error: unknown): error is AspenError {
  return error instanceof AspenError && !["not_leader", "unavailable", "shutting_down"].includes(error.code);
}
