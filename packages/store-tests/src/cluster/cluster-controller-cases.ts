import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { ClusterControllerSubject } from "./cluster-controller-subject.ts";
import { initCases } from "./init-cases.ts";
import { leadershipCases } from "./leadership-cases.ts";
import { membershipCases } from "./membership-cases.ts";

/** Requirements for every `ClusterController`. The cases are independent and run in any order. */
export const clusterControllerCases: readonly AcceptanceCase<ClusterControllerSubject>[] = [
  ...initCases,
  ...membershipCases,
  ...leadershipCases,
];
