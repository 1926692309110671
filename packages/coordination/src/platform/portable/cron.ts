import type { Cron } from "croner";
import { loaderOf, type Loader } from "./loader.ts";

export const loadCron: Loader<typeof Cron> = /* @__PURE__ */ loaderOf(
  "schedules",
  async () => (await import("croner")).Cron,
);
