/** What the machine checks before it installs a received snapshot, or sends one that an earlier process has taken. */
import { Buffer } from "node:buffer";
import type { SnapshotInstallOutcome, SnapshotMeta, SnapshotSource, StorageFault } from "@aspenjs/ports";
import { storageFaultError } from "../storage-fault-error.ts";
import { removeDatabase, stagedPath } from "./database/state-files.ts";
import type { Faulted, MachineParts } from "./machine-parts.ts";
import type { Maintenance, MaintenanceOutcome } from "./maintenance/maintenance.ts";
import { SnapshotFileSource } from "./snapshots/snapshot-file-source.ts";
import { logFieldsOf } from "./snapshots/snapshot-meta-file.ts";

type Parts = Pick<MachineParts, "snapshots" | "databasePath" | "logger" | "newMaintenance">;

/** What a check of a snapshot needs of the state machine: to see whether it is open, and to stop it after a fault. */
export interface CheckedMachine {
  isOpen(): boolean;
  endWith(fault: StorageFault): Faulted;
  fail(error: unknown): Faulted;
}

/**
 * Verifies the received snapshot in a second thread, while the first builds a state file from it.
 * @returns `undefined` if that file may replace the state
 */
export async function checkIncoming(
  parts: Parts,
  machine: CheckedMachine,
  meta: SnapshotMeta,
  staging: Promise<MaintenanceOutcome<"stage">>,
): Promise<SnapshotInstallOutcome | undefined> {
  const second = parts.newMaintenance();
  const path = parts.snapshots.incomingPath;
  const [staged, verified] = await Promise.all([staging, second.run({ kind: "verify", path, meta })]);
  await second.close();
  if (staged.kind === "fault") {
    return staged.fault.code === "disk_full" ? rejectIncoming(parts, staged.fault.message) : staged;
  }
  // A wrong digest is reported before a fault of the verification, because it can explain any error in the rows.
  if (staged.result.problem !== undefined) return rejectIncoming(parts, staged.result.problem);
  if (verified.kind === "fault") return machine.endWith(verified.fault);
  return verified.result.problem === undefined ? undefined : rejectIncoming(parts, verified.result.problem);
}

export async function rejectIncoming(parts: Parts, reason: string): Promise<SnapshotInstallOutcome> {
  parts.logger.log("warn", "a received snapshot was refused", { reason });
  await parts.snapshots.dropIncoming();
  await removeDatabase(stagedPath(parts.databasePath));
  return { kind: "rejected", reason };
}

/**
 * Compares the latest snapshot with its digest, and removes it if it differs. A snapshot that an earlier process has
 * taken may have been damaged on the disk since. Returns whether it is intact.
 */
export async function verifyLatest(
  { snapshots, logger }: Parts,
  machine: CheckedMachine,
  maintenance: Maintenance,
): Promise<boolean> {
  const { latest } = snapshots;
  if (latest === undefined) return false;
  const outcome = await maintenance.run<"digest">({ kind: "digest", path: latest.path });
  if (outcome.kind === "fault" && outcome.fault.code === "closed") machine.endWith(outcome.fault);
  const isWhole = outcome.kind !== "fault" && Buffer.compare(outcome.result, latest.meta.digest) === 0;
  if (isWhole) snapshots.markVerified();
  else if (machine.isOpen()) {
    logger.log("error", "the latest snapshot does not match its digest and was removed", logFieldsOf(latest.meta));
    await snapshots.dropLatest().catch((error: unknown) => machine.fail(error));
  }
  return isWhole;
}

/** Opens the latest snapshot for sending, after verifying it if an earlier process has taken it. */
export async function openLatest(
  { snapshots }: Parts,
  machine: Pick<CheckedMachine, "fail"> & { assertOpen(): void; verify(): Promise<boolean> },
): Promise<SnapshotSource | undefined> {
  if (snapshots.latest?.isVerified === false) await machine.verify();
  for (;;) {
    machine.assertOpen();
    const { latest } = snapshots;
    if (latest === undefined) return undefined;
    try {
      return await SnapshotFileSource.open(latest);
    } catch (error) {
      // A newer snapshot may have replaced this one meanwhile.
      if (latest !== snapshots.latest) continue;
      if (await machine.verify()) throw storageFaultError(machine.fail(error).fault);
    }
  }
}
