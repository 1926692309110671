import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { KeyValueStoreSubject } from "./key-value-store-subject.ts";
import { expiryCases } from "./leases/expiry-cases.ts";
import { leaseBindingCases } from "./leases/lease-binding-cases.ts";
import { leaseCases } from "./leases/lease-cases.ts";
import { leaseTimeCases } from "./leases/lease-time-cases.ts";
import { leaseValidationCases } from "./leases/lease-validation-cases.ts";
import { lifetimeCases } from "./leases/lifetime-cases.ts";
import { multiReadCases } from "./reads/multi-read-cases.ts";
import { pageCases } from "./reads/page-cases.ts";
import { scanCases } from "./reads/scan-cases.ts";
import { watchCases } from "./reads/watch-cases.ts";
import { coordinationCases } from "./transactions/coordination-cases.ts";
import { operationCases } from "./transactions/operation-cases.ts";
import { transactionCases } from "./transactions/transaction-cases.ts";
import { transactionValidationCases } from "./transactions/transaction-validation-cases.ts";
import { rangeDeletionCases } from "./writes/range-deletion-cases.ts";
import { resultBoundCases } from "./writes/result-bound-cases.ts";
import { writeCases } from "./writes/write-cases.ts";
import { writeValidationCases } from "./writes/write-validation-cases.ts";

/**
 * Requirements for every `KeyValueStore`. The cases are independent, run in any order, and work on a new store as well
 * as on a used one. Together they write about 20 MiB and let about ten seconds pass.
 */
export const keyValueStoreCases: readonly AcceptanceCase<KeyValueStoreSubject>[] = [
  ...writeCases,
  ...writeValidationCases,
  ...scanCases,
  ...pageCases,
  ...multiReadCases,
  ...rangeDeletionCases,
  ...transactionCases,
  ...operationCases,
  ...coordinationCases,
  ...transactionValidationCases,
  ...resultBoundCases,
  ...leaseCases,
  ...leaseBindingCases,
  ...leaseValidationCases,
  ...leaseTimeCases,
  ...lifetimeCases,
  ...expiryCases,
  ...watchCases,
];
