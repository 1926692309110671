import type { BackupStatus, BlobRepairs, NodeObservation, StateDetails } from "@aspenjs/kv";
import { WRITE_LEVEL_MAX, writeLevelFeatures, type NodeSummary } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import {
  BACKUP_TASKS,
  backupLimits,
  CLIENT_FEATURES,
  foundingFeatures,
  WITNESSED_READS,
  WRITE_BATCHES,
} from "@aspenjs/protocol/internal";
import type { Logger } from "@aspenjs/runtime";
import type { ClientEntrance } from "../../clients/client-entrance.ts";
import { MANY_CLIENTS } from "../../core/network/features.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { TicketChecker } from "../../core/tickets/ticket-checker.ts";
import type { NodeConfig } from "../../foundation/node-config.ts";
import type { Handlers } from "../../foundation/request-handlers.ts";
import type { RegistryKeeper } from "../../membership/registry/registry-keeper.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import type { StateComparison } from "../comparison/state-comparison.ts";
import type { DataGauge } from "./data-gauge.ts";

/** What a node reports about its large values. */
interface LargeValueStatus {
  readonly features: readonly string[];
  readonly repairs: BlobRepairs;
  readonly lost: {
    readonly hashes: readonly string[];
    keysOf(hashes: readonly string[], keyPrefixes: readonly string[]): readonly string[];
  };
}

interface NodeBackups {
  readonly status: Pick<BackupStatus, "everyMs" | "ageMs">;
  readonly changeStatus: BackupStatus["changes"];
}

export interface NodeHandlerDeps {
  readonly nodeId: NodeId;
  readonly config: NodeConfig;
  readonly state: ConsensusGateway;
  readonly tickets: TicketChecker;
  readonly foundingId: { readonly value: string | undefined };
  /** `undefined` on a node that stores no large values. */
  readonly largeValues: LargeValueStatus | undefined;
  readonly observe: () => Promise<NodeObservation>;
  readonly registry: RegistryKeeper;
  readonly clients: Pick<ClientEntrance, "activity" | "connected">;
  readonly comparison: StateComparison;
  readonly faults: BackgroundFaults;
  readonly logger: Logger;
  readonly space: SpaceGuard;
  /** Returns `undefined` on a node without a destination for backups. */
  readonly backups: () => NodeBackups | undefined;
  readonly hosts: () => Pick<NodeSummary, "hostName" | "peerHosts">;
  readonly waitingFor: () => string | undefined;
  readonly data: Pick<DataGauge, "read">;
}

const BACKUP_TASK_NAMES: ReadonlySet<string> = new Set(Object.values(BACKUP_TASKS));

/**
 * Creates the handlers of requests about this node: its features, its view of the other members, and the health of its
 * state.
 */
export function nodeHandlers(deps: NodeHandlerDeps): Handlers<"nodes"> {
  const { nodeId, config, state, tickets, largeValues, observe, registry, clients } = deps;
  const { inlineValueBytesMax } = config;
  return {
    exchangeFeatures({ features }, { incoming }) {
      if (CLIENT_FEATURES.every((name) => features.includes(name))) tickets.noteCurrent(incoming.peerId);
      const writes = writeLevelFeatures(WRITE_LEVEL_MAX);
      const advice = clients.connected.isOneOfMany(incoming.peerId) ? [MANY_CLIENTS] : [];
      const founding = foundingFeatures(deps.foundingId.value);
      return {
        features: [...(largeValues?.features ?? []), WITNESSED_READS, WRITE_BATCHES, ...writes, ...advice, ...founding],
        inlineValueBytesMax,
      };
    },
    observeLinks: () => observe(),
    listNodes: () => registry.list(),
    activity: () => clients.activity.describe(),
    checkState: () => ({
      nodeId,
      damage: state.machine.damage?.message,
      ...(largeValues?.repairs ?? { damagedBlobs: 0, repairedBlobs: 0 }),
    }),
    checkStateDetails: (_request, { ticket }) => ({ nodeId, ...stateDetails(deps, ticket.keyPrefixes) }),
    checkBackups: (_request, { ticket }) => ({ nodeId, ...backupDetails(deps, ticket.keyPrefixes) }),
    checkChanges: () => ({ nodeId, changes: deps.backups()?.changeStatus }),
    describeNode: async (_request, { ticket }) => ({ nodeId, ...(await nodeSummary(deps, ticket.keyPrefixes)) }),
  };
}

/** A ticket with prefixes learns neither of other keys, nor of the destination of backups that a reason may name. */
async function nodeSummary(deps: NodeHandlerDeps, keyPrefixes: readonly string[]): Promise<NodeSummary> {
  const { clients, hosts, data } = deps;
  const isLimited = keyPrefixes.length > 0;
  const { keyCount, dataBytes } = await data.read();
  const waitingFor = deps.waitingFor();
  return {
    ...hosts(),
    ...clients.activity.describeLoad(),
    waitingFor: isLimited && waitingFor !== undefined ? "" : waitingFor,
    clientCount: clients.connected.count,
    keyCount: isLimited ? undefined : keyCount,
    dataBytes,
  };
}

function stateDetails(deps: NodeHandlerDeps, keyPrefixes: readonly string[]): StateDetails {
  const { comparison, largeValues, space, faults } = deps;
  const hashes = largeValues?.lost.hashes ?? [];
  const lostKeys = largeValues?.lost.keysOf(hashes, keyPrefixes) ?? [];

  const failingTasks = shownTasks(faults, keyPrefixes).filter(({ task }) => !BACKUP_TASK_NAMES.has(task));
  const found = { lostValues: hashes.length, lostKeys, ...(failingTasks.length === 0 ? {} : { failingTasks }) };
  return { ...comparison.details, ...found, space: space.describe() };
}

function backupDetails(
  { backups, faults }: NodeHandlerDeps,
  keyPrefixes: readonly string[],
): Pick<StateDetails, "backups"> {
  const failingTasks = shownTasks(faults, keyPrefixes).filter(({ task }) => BACKUP_TASK_NAMES.has(task));
  // A replaced cluster says so even if this node has no destination any more.
  const fallback = failingTasks.length === 0 ? undefined : { everyMs: backupLimits.everyMsDefault, ageMs: undefined };
  const status = backups()?.status ?? fallback;
  return status === undefined ? {} : { backups: { ...status, failingTasks } };
}

function shownTasks(faults: BackgroundFaults, keyPrefixes: readonly string[]): BackgroundFaults["failing"] {
  return faults.failing.map((fault) => (keyPrefixes.length === 0 ? fault : { ...fault, reason: "" }));
}
