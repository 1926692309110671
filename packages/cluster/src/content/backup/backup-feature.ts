import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";
import { handOverMsOf } from "../../foundation/node-config.ts";
import type { AdmissionService } from "../../membership/admission/admission-service.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import { AutomaticBackups, type AutomaticBackupsDeps } from "./automatic/automatic-backups.ts";
import { backupHandlers } from "./backup-handlers.ts";
import { serveBackups } from "./backup-service.ts";
import { backupBytes } from "./backup-source.ts";
import { omissionWarning, type LeftOut } from "./parts/omission-warning.ts";

type BackupNeeds = Needs<
  "nodeId" | "config" | "identity" | "software" | "backups" | "keyring" | "raft" | "state" | "logClock"
> &
  Needs<"transport" | "directory" | "faults" | "background" | "clock" | "random" | "logger" | "peerLogger"> & {
    readonly admission: Pick<AdmissionService, "mayLearnAgain">;
  };

interface Uses extends Pick<
  AutomaticBackupsDeps,
  "warnings" | "isForming" | "handOverMsLeft" | "wallMs" | "replacement"
> {
  readonly clients: ClientEntrance;
  readonly awaitExpiries: () => Promise<void>;
  readonly largeValues: LargeValues | undefined;
  readonly documents: NodeDocuments | undefined;
}

/** Adds backups to a node: those that clients ask for, and automatic ones if the node has a destination. */
export function backupFeature(node: BackupNeeds, uses: Uses) {
  const { backups, identity, state, background, clock } = node;
  const { clients, largeValues, documents, awaitExpiries } = uses;
  const release = node.software?.release ?? "unknown";
  const source = { state, background, documents, blobs: largeValues, awaitExpiries, release };
  serveBackups({
    ...source,
    clock,
    transport: clients.local,
    access: clients.access,
    get clusterId() {
      return identity.clusterId;
    },
    logger: node.peerLogger.child({ part: "backup" }),
  });
  const logger = node.logger.child({ part: "backup" });
  async function* takeBackup(createdMs: number): AsyncGenerator<Uint8Array, void> {
    const leftOut: LeftOut = {};
    yield* backupBytes({
      ...source,
      clusterId: identity.clusterId,
      wallMs: () => createdMs,
      isSkippingLostValues: true,
      onSkipped: (keys) => (leftOut.lostKeys = keys),
      ...automatic?.documents?.hooksOfBackup((name) => (leftOut.unreadable ??= []).push(name)),
      onOmitted: (omissions) => (leftOut.documents = omissions),
    });
    automatic?.showOmissions(omissionWarning(leftOut));
  }
  const automatic = backups && new AutomaticBackups({ ...node, ...uses, release, backups, takeBackup, logger });
  if (automatic?.restorer !== undefined) node.admission.mayLearnAgain = automatic.restorer.mayLearnAgain;
  const tasks: Omit<Feature, "name"> | undefined = automatic && {
    start: () => automatic.start(),
    extraStopMs: handOverMsOf(node.config),
    stop: (reason) => automatic.stop(reason),
    onApplied: () => automatic.noteApplied(),
    leaderDuty: (term) => automatic.lead(term),
  };
  const lastChanges: Feature = {
    name: "last changes",
    extraStopMs: handOverMsOf(node.config),
    stop: (reason) => automatic?.close(reason),
  };
  const handlers = backupHandlers({ ...node, requests: automatic?.requests, replacement: uses.replacement });
  return { name: "backup", ...tasks, handlers, automaticBackups: automatic, lastChanges };
}
