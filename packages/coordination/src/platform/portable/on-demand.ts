import type * as OnDemand from "../../on-demand.ts";
import { type Loader, loaderOf } from "@aspenjs/coordination-core/internal";

export const loadOnDemand: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "partitions and subscriptions",
  () => import("../../on-demand.ts"),
);
