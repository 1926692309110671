import { loaderOf, type Loader } from "@aspenjs/store-kit/internal/primitives";
import type * as OnDemand from "../../on-demand.ts";

export const loadOnDemand: Loader<typeof OnDemand> = /* @__PURE__ */ loaderOf(
  "queues",
  () => import("../../on-demand.ts"),
);
