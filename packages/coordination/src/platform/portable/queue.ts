import type * as OnDemand from "../../queue/on-demand.ts";
import { loaderOf, type Loader } from "./loader.ts";

export const loadQueue: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "queues",
  () => import("../../queue/on-demand.ts"),
);
