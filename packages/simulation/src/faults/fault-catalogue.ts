import { driftClocks, jumpWallClock } from "./clock-faults.ts";
import { competingLeaders } from "./competing-leaders-fault.ts";
import { failLogSync, failStateDisk, loseMachine, rotBit, slowDisk, wipeMachine } from "./disk-faults.ts";
import type { Fault } from "./fault.ts";
import { restartVoters, shortLeaderTerms, unheardHandover } from "./leadership-faults.ts";
import {
  badMessages,
  badNetwork,
  bridgeCluster,
  cutOneWay,
  isolateLeader,
  isolateNode,
  resetConnections,
  slowLink,
  splitCluster,
} from "./network-faults.ts";
import { changeMembership, takeSnapshot, transferLeadership } from "./operator-faults.ts";
import {
  cutAllPower,
  cutPower,
  floodPaused,
  killClient,
  killMidway,
  killProcess,
  pauseProcess,
  stallProcess,
} from "./process-faults.ts";

/** The faults that any run may have. Reordering them changes the run that a seed gives. */
export const GENERAL_FAULTS: readonly Fault[] = [
  killProcess,
  killMidway,
  cutPower,
  cutAllPower,
  pauseProcess,
  stallProcess,
  floodPaused,
  killClient,
  isolateNode,
  splitCluster,
  cutOneWay,
  bridgeCluster,
  isolateLeader,
  resetConnections,
  slowLink,
  badNetwork,
  badMessages,
  driftClocks,
  jumpWallClock,
  slowDisk,
  failLogSync,
  failStateDisk,
  rotBit,
  loseMachine,
  wipeMachine,
  transferLeadership,
  takeSnapshot,
  changeMembership,
  shortLeaderTerms,
  competingLeaders,
];

/** The additional faults of runs with leader leases. */
export const LEASE_FAULTS: readonly Fault[] = [unheardHandover, restartVoters];

export const FAULTS: readonly Fault[] = [...GENERAL_FAULTS, ...LEASE_FAULTS];

export function faultNamed(name: string): Fault | undefined {
  return FAULTS.find((fault) => fault.name === name);
}
