import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { LogStoreSubject } from "./log-store-subject.ts";
import { randomCases } from "./random-cases.ts";
import { readCases } from "./read-cases.ts";
import { removalCases } from "./removal-cases.ts";
import { writeCases } from "./write-cases.ts";

/** All parts of the `LogStore` contract that can be tested without a failing disk. */
export const logStoreCases: readonly AcceptanceCase<LogStoreSubject>[] = [
  ...writeCases,
  ...readCases,
  ...removalCases,
  ...randomCases,
];
