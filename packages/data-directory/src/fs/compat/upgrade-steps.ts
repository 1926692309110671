import type { UpgradeStep } from "../upgrade/upgrade-step.ts";
import { LOG_IN_SEGMENTS } from "./log-upgrade.ts";

/**
 * The step from version 2 to 3. It only raises the number, so that earlier releases refuse the directory instead of
 * reporting the new formats as damage.
 */
const CHECKED_STORES: UpgradeStep = {
  name: "the state, the documents and the catalog of blobs get new formats",
  isVersionOnly: true,
  prepare: async ({ fields }) => ({ fields, replaced: [], removed: [] }),
};

/**
 * The step from version 3 to 4. It only raises the number, because release 0.4.0 would report a batch of writes in the
 * log as damage. A running node takes this step only when its cluster begins to write batches
 * (`IdentityFile.recordBatches`), so that it can be downgraded until then.
 */
const BATCHES_IN_LOG: UpgradeStep = {
  name: "the log may hold batches of writes",
  isOptional: true,
  prepare: async ({ fields }) => ({ fields, replaced: [], removed: [] }),
};

/** The step from version 4 to 5. A running node takes it too when its cluster reaches the write level. */
const TTL_STEPS_IN_LOG: UpgradeStep = { ...BATCHES_IN_LOG, name: "the log may hold gets of a time to live" };

/**
 * All upgrade steps, starting with the one to version 2. Each format change that an older release would misread needs a
 * step.
 */
export const UPGRADE_STEPS: readonly UpgradeStep[] = [
  LOG_IN_SEGMENTS,
  CHECKED_STORES,
  BATCHES_IN_LOG,
  TTL_STEPS_IN_LOG,
];
