import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { durabilityCases } from "./durability-cases.ts";
import { historyCases } from "./history/history-cases.ts";
import { historyDurabilityCases } from "./history/history-durability-cases.ts";
import { deadlineCases } from "./leases/deadline-cases.ts";
import { leaseCases } from "./leases/lease-cases.ts";
import { leaseDurabilityCases } from "./leases/lease-durability-cases.ts";
import { leaseTimeCases } from "./leases/lease-time-cases.ts";
import { ownedLeaseCases } from "./leases/owned-lease-cases.ts";
import { rangeDeletionCases } from "./writes/range-deletion-cases.ts";
import { readCases } from "./read-cases.ts";
import { resultBoundCases } from "./writes/result-bound-cases.ts";
import { sessionCases } from "./session-cases.ts";
import { snapshotCases } from "./snapshot-cases.ts";
import type { StateMachineSubject } from "./state-machine-subject.ts";
import { transactionCases } from "./writes/transaction-cases.ts";
import { writeCases } from "./writes/write-cases.ts";

/** The acceptance suite: every key-value state machine must pass it. */
export const stateMachineCases: readonly AcceptanceCase<StateMachineSubject>[] = [
  ...writeCases,
  ...rangeDeletionCases,
  ...transactionCases,
  ...resultBoundCases,
  ...leaseCases,
  ...ownedLeaseCases,
  ...leaseTimeCases,
  ...leaseDurabilityCases,
  ...deadlineCases,
  ...readCases,
  ...sessionCases,
  ...snapshotCases,
  ...durabilityCases,
  ...historyCases,
  ...historyDurabilityCases,
];
