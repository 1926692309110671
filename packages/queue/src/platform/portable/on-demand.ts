import type * as OnDemand from "../../on-demand.ts";
import { loaderOf, type Loader } from "@aspenjs/coordination-core/internal";

export const loadOnDemand: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "queues",
  () => import("../../on-demand.ts"),
);
