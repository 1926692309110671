import { AspenError, type Logger, type Term } from "@aspenjs/api";
import { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { LeaderTerms, type LeaderDuty, type LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { withinDeadline } from "../../tasks/waiting.ts";
import type { Outage } from "../leases/lease-timing.ts";
import { endOverdue } from "../leases/overdue-leases.ts";
import { AGREEMENT_MS } from "./clock-offsets.ts";
import { TimeKeeper } from "./time-keeper.ts";
import { deleteRecord, lastCommandOf, type LastCommand } from "./void-record.ts";

type TimeNeeds = Needs<"nodeId" | "config" | "raft" | "state" | "gate" | "logClock" | "testClock"> &
  Needs<"logStore" | "isTakeover" | "transport" | "peers" | "clock" | "logger">;

const MANY_KEYS = 100;

/**
 * Adds timekeeping to a node: a new leader counts the downtime and deletes expired keys before it serves, and tells
 * clients the cluster's date.
 */
export function timeFeature(node: TimeNeeds) {
  const { raft, gate, logClock, peers, clock } = node;
  const logger = node.logger.child({ part: "time" });
  const state = new ConsensusGateway({ raft, machine: node.state.machine, logClock });
  const isCounting = node.config.isClockUnreliable !== true && node.testClock === undefined;
  let current: { readonly term: LeaderTerm; readonly keeper: TimeKeeper; outage?: Outage } | undefined;
  const timeSet = Promise.withResolvers<void>();
  let lastCommand: LastCommand = { kind: "compacted", term: 0 };
  const isSteadySince = steadinessOf(node);
  gate.askLeader = ({ peerId }) => peers.request(peerId, { kind: "awaitLeader" });
  gate.checkClock = () => {
    if (current === undefined || current.term.isOver || !gate.isOpen || !current.keeper.hasJumped()) return;
    gate.close();
    terms.beginDuties();
  };

  const openTerm: LeaderDuty = async (term) => {
    if (current?.term !== term) {
      const deps = { ...node, state, logger, lastCommand, isSteadySince, onJump: gate.checkClock };
      current = { term, keeper: new TimeKeeper(deps, term) };
    }
    const own = current;
    own.outage ??= await own.keeper.catchUp();
    timeSet.resolve();
    await prepareToServe({ ...node, logger }, state, { ...own, outage: own.outage });
    if (!term.isOver) gate.open();
  };
  const openUncountedTerm: LeaderDuty = async (term) => {
    await tryToDeleteRecord(state, logger);
    if (!term.isOver) gate.open();
  };
  const duties = node.testClock === undefined ? [isCounting ? openTerm : openUncountedTerm] : [];
  const terms = new LeaderTerms({ state, clock, logger, duties });

  const noteRole = (isLeading: boolean, term: Term): void => {
    if (isLeading && isCounting) lastCommand = lastCommandOf(node.logStore);
    gate.noteRole(isLeading, term);
    terms.setLeading(isLeading);
    if (isLeading && duties.length === 0) gate.open();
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
    peerHandlers: { awaitLeader: () => gate.asLeader(() => undefined) },
  } satisfies Feature;
  const awaitExpiry = (onWaiting: (reason: string) => void) => untilExpired(node, timeSet.promise, onWaiting);
  const wallMs = (): number => current?.keeper.wallMs() ?? clock.wallMs();
  const wokeMs = (): number => current?.keeper.wokeMs ?? -Infinity;
  return { ...feature, time: { noteRole, wallMs, awaitExpiry, wokeMs, outage: () => current?.outage } };
}

/** Returns a function that tells whether this node has run since before a term, with a wall clock that was not set. */
function steadinessOf({ raft, clock }: TimeNeeds): (term: Term) => boolean {
  const start = { term: raft.view.hardState.term, differenceMs: clock.wallMs() - clock.nowMs() };
  return (term) => start.term < term && Math.abs(clock.wallMs() - clock.nowMs() - start.differenceMs) < AGREEMENT_MS;
}

/** Records the clocks and deletes the expired keys, after an election or a suspend. */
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
    await endOverdue({ state, logClock, logger }, term, { ...outage, isAlone, isReachable });
  } catch (error) {
    if (!isLasting(error)) throw error;
    logger.log("warn", "expired keys cannot be deleted now, and can still be read", { reason: error.message });
  }
}

/**
 * Waits while this node, as a new leader, deletes many expired keys, and says so. The first read would wait just as
 * long, but could not tell why.
 */
async function untilExpired(
  node: TimeNeeds,
  timeSet: Promise<void>,
  onWaiting: (reason: string) => void,
): Promise<void> {
  const { raft, gate, state, logClock, logger } = node;
  if (gate.isOpen || raft.view.role !== "leader") return;
  try {
    // Which keys are due is known only when log time includes the downtime.
    await Promise.race([timeSet, gate.asLeader(() => {})]);
    if (gate.isOpen || state.machine.leasesDueBy(logClock.nowMs(), MANY_KEYS).length < MANY_KEYS) return;
    onWaiting("this node deletes the keys that have expired while the cluster was down");
    await gate.asLeader(() => {});
  } catch (error) {
    // The node is a member all the same, and its calls report a lost leadership or a damaged state themselves.
    logger.log("debug", "the wait for expired keys has ended early", { reason: asAspenError(error).message });
  }
}

async function tryToDeleteRecord(state: ConsensusGateway, logger: Logger): Promise<void> {
  try {
    await deleteRecord(state);
  } catch (error) {
    if (!isLasting(error)) throw error;
    logger.log("warn", "the record of the clocks cannot be deleted", { reason: error.message });
  }
}

/**
 * Whether an error is a lasting fault, such as a full disk or a damaged page. The leader then serves anyway, so that
 * all other keys can still be read.
 */
function isLasting(error: unknown): error is AspenError {
  return error instanceof AspenError && !["not_leader", "unavailable", "shutting_down"].includes(error.code);
}
