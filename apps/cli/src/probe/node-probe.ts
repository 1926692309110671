import type { CallOptions, DocumentStatus, NodeObservation } from "@aspenjs/kv";
import {
  attemptAddresses,
  causeOfFailure,
  showsRunning,
  unreachableAfter,
  type Member,
  type Probe,
  type StuckDocument,
  type Unreachable,
} from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { withConnection } from "../invocation/invocation.ts";
import type { Host, ClusterClient } from "../terminal/host.ts";

export interface ProbeOptions {
  readonly ticket: string;
  readonly deadlineMs: number;
}

/** Probes all addresses of a member, since some may not be reachable from here. The first answer wins. */
export function probeMember(host: Host, { nodeId, addresses }: Member, options: ProbeOptions): Promise<Probe> {
  if (addresses.length === 0) {
    // A single node that does not listen on the network has no address, and is reached through its data directory.
    return probeEndpoint(host, undefined, options).then((probe) =>
      probe.kind === "answered" && probe.metrics.nodeId === nodeId ? probe : unreachable("it has no known address"),
    );
  }
  const failures: Unreachable[] = [];
  const attempt = async (endpoint: string, deadlineMs: number): Promise<Probe> => {
    const probe = await probeEndpoint(host, endpoint, { ...options, deadlineMs });
    // The ID is checked because another node may have taken over the address of a member that is gone.
    if (probe.kind === "answered" && probe.metrics.nodeId === nodeId) return probe;
    failures.push(probe.kind === "answered" ? unreachable("another node answers at its address") : probe);
    throw new AspenError("unavailable", "the member does not answer at this address");
  };
  const attempts = attemptAddresses({ addresses, clock: createSystemClock(), deadlineMs: options.deadlineMs }, attempt);
  return Promise.any(attempts).catch(({ errors }: AggregateError) => {
    for (const error of errors as readonly unknown[]) ignoreRefusal(error);
    return mostSpecific(failures);
  });
}

/** Probes the node at the endpoint; without one, any node in the ticket. */
export async function probeEndpoint(
  host: Host,
  endpoint: string | undefined,
  { ticket, deadlineMs }: ProbeOptions,
): Promise<Probe> {
  try {
    return await withConnection(host, { ticket, endpoint, deadlineMs }, async (client) => {
      const metrics = await client.cluster.getMetrics({ deadlineMs });
      const observation = await observationOf(client, metrics.nodeId, { deadlineMs });
      const checked = await client.checkState({ deadlineMs, withDetails: true }).catch(ignoreRefusal);
      const check = checked?.nodeId === metrics.nodeId ? checked : undefined;
      const { damage, details } = check ?? {};
      const documents = (await client.documents.list({ deadlineMs, isWatched: true }).catch(ignoreRefusal)) ?? [];
      const stuckDocuments = metrics.role === "leader" ? stuckAmong(documents) : [];
      const heldBackDocuments = documents.flatMap(({ name, heldBack }) =>
        heldBack ? [{ name, reasons: heldBack }] : [],
      );
      return {
        kind: "answered",
        metrics,
        observation,
        damage,
        details,
        blobRepairs: check,
        stuckDocuments,
        heldBackDocuments,
      };
    });
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return unreachableAfter(error);
  }
}

/**
 * Returns what a node reports about its disk and its peers. Returns `undefined` if it refuses the request, or
 * if another node has answered.
 */
export async function observationOf(
  client: ClusterClient,
  nodeId: NodeId,
  options?: CallOptions,
): Promise<NodeObservation | undefined> {
  const observation = await client.observe(options).catch(ignoreRefusal);
  return observation?.nodeId === nodeId ? observation : undefined;
}

/**
 * Turns an `AspenError` into `undefined`, for optional requests: a node refuses those that the ticket does not allow.
 */
export function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof AspenError)) throw error;
}

function stuckAmong(documents: readonly DocumentStatus[]): readonly StuckDocument[] {
  return documents.flatMap(({ name, imported, transfer }) => {
    if (transfer?.problem === undefined || imported?.isEnabled === false) return [];
    return [{ name, direction: imported === undefined ? "export" : "import", problem: transfer.problem } as const];
  });
}

/**
 * Picks the failure that tells the user most: a node's own refusal, because it shows that the node runs, then a refused
 * connection, then an address that stayed silent, then any other.
 */
function mostSpecific(failures: readonly Unreachable[]): Unreachable {
  const refusal = failures.find((failure) => failure.isRemoved || showsRunning(causeOfFailure(failure)));
  if (refusal !== undefined) return refusal;
  const found = (["refused", "silent"] as const).map((kind) => failures.find(({ contact }) => contact === kind));
  return found.find((failure) => failure !== undefined) ?? failures[0] ?? unreachable("no address was tried");
}

function unreachable(reason: string): Unreachable {
  return { kind: "unreachable", code: "unavailable", reason, contact: "unknown", isRemoved: false };
}
