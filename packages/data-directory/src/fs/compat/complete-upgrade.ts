import type { Logger } from "@aspenjs/runtime";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { readDirectoryRecord } from "../directory/directory-record.ts";
import { LMDB_VERSION } from "../directory/identity-record.ts";
import { commitStaged, makeStaging, upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import type { UpgradeStep } from "../upgrade/upgrade-step.ts";
import { UPGRADE_STEPS } from "./upgrade-steps.ts";

/**
 * Upgrades the directory to the newest version, including the optional steps. Call it after `upgradeDirectory`.
 * @param logStore "lmdb" leaves the log of version 1 where it is, and records that choice
 * @throws AspenError
 */
export async function completeUpgrade(directory: string, logger: Logger, logStore?: LogStoreKind): Promise<void> {
  const record = await readDirectoryRecord(directory);
  if (record?.version === LMDB_VERSION && logStore === "lmdb") {
    // Version 2 is skipped, because release 0.2.0 would look for segment files.
    await makeStaging(directory);
    await commitStaged(directory, 3, { fields: { ...record.fields, logStore }, replaced: [], removed: [] });
  }
  const steps = UPGRADE_STEPS.map((step): UpgradeStep => ({ ...step, isOptional: false }));
  await upgradeDirectory(directory, logger, steps);
}
