import { type Loader, loaderOf } from "@aspenjs/store-kit/internal/primitives";
import type * as OnDemand from "../../on-demand.ts";

export const loadOnDemand: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "partitions and subscriptions",
  () => import("../../on-demand.ts"),
);
