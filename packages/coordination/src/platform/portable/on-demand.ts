import type * as OnDemand from "../../on-demand.ts";
import { loaderOf, type Loader } from "./loader.ts";

export const loadOnDemand: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "queues, partitions and subscriptions",
  () => import("../../on-demand.ts"),
);
