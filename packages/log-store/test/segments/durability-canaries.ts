import type { Canary } from "@aspenjs/canary";

export const UNSYNCED: Canary = {
  name: "a commit is acknowledged without its sync",
  file: "packages/log-store/src/segments/segment-file.ts",
  find: "return constants.O_DSYNC;",
  replace: "return 0;",
};
