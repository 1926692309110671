/** Creates or resumes a cluster of `aspen-node` processes on this machine. */
import { setTimeout as delay } from "node:timers/promises";
import { readOrCreateSecretFile } from "@aspenjs/data-directory/fs";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import { selectAddressesOfNodes } from "@aspenjs/ports/internal";
import { clientTicketBytes, decodeClientTicket, protocolLimits, type ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf, verifyClientTicket } from "@aspenjs/protocol/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { recordOf, type NodeFile } from "@aspenjs/operator/internal/fs";
import { AspenError } from "@aspenjs/runtime";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { parseAllowedOrigins } from "@aspenjs/transport/internal";
import { mintAdminTicket } from "../../../admin-ticket.ts";
import { limits } from "../../../limits.ts";
import type { Host } from "../../../terminal/host.ts";
import type { ClusterDirectory, PlannedNode } from "./cluster-directory.ts";
import { lockCommand } from "./command-lock.ts";
import { findFreePorts } from "./free-port.ts";
import { nodeCountText } from "./node-count.ts";
import { findNodeProgram, NodeProcess } from "./node-process.ts";
import { withWebSocketPorts } from "./web-socket-ports.ts";

export interface LocalClusterOptions {
  readonly host: Host;
  readonly directory: ClusterDirectory;
  /** The number of nodes of a new cluster. For an existing cluster it must be `undefined` or match. */
  readonly nodeCount: number | undefined;
  /** The first port to try for a new cluster. For an existing cluster it must be `undefined` or match. */
  readonly portBase: number | undefined;
  /** The origins of the web pages that may connect. By default, only pages that are served from this machine may. */
  readonly allowedOrigins?: readonly string[] | undefined;
  readonly onNotice?: (text: string) => void;
  readonly onNodeChange: (node: NodeProcess) => void;
}

export interface StartedCluster {
  readonly ticket: string;
  readonly clusterId: string;
  readonly leader: NodeId;
  /** Whether the cluster existed before this start. */
  readonly isResumed: boolean;
}

const LEADER_POLL_MS = 100;
/**
 * The origins that may connect by default. Without a limit, any site that the user visits could connect to the nodes.
 */
const LOCAL_ORIGINS = ["http", "https"].flatMap((scheme) =>
  ["localhost", "*.localhost", "127.0.0.1", "[::1]"].map((host) => `${scheme}://${host}:*`),
);

export class LocalCluster {
  readonly nodes: readonly NodeProcess[];
  readonly #options: LocalClusterOptions;
  #secret: ClusterSecret;
  readonly #plan: readonly PlannedNode[];
  readonly #unlock: () => Promise<void>;
  readonly #killNodes = (): void => this.killNow();

  private constructor(
    options: LocalClusterOptions,
    plan: readonly Required<PlannedNode>[],
    secret: ClusterSecret,
    unlock: () => Promise<void>,
  ) {
    const program = findNodeProgram();
    const { directory, onNodeChange: onChange, allowedOrigins = LOCAL_ORIGINS } = options;
    this.#options = options;
    this.#secret = secret;
    this.#plan = plan;
    this.#unlock = unlock;
    this.nodes = plan.map((node) => new NodeProcess({ ...node, directory, program, allowedOrigins, onChange }));
  }

  /**
   * Locks the data directory and prepares the cluster, without starting its nodes.
   * @throws UsageError, AspenError `conflict` when another process runs this cluster
   */
  static async open(options: LocalClusterOptions): Promise<LocalCluster> {
    const { directory } = options;
    assertOrigins(options.allowedOrigins);
    await directory.make();
    const unlock = await lockCommand(directory.root, "up", (pid, path) => {
      const message = `the cluster is already running in process ${pid}; if that is another program, remove ${path}`;
      return new AspenError("conflict", message);
    });
    try {
      const plan = await updatePlan(options);
      await directory.hideFromGit();
      const stored = await readOrCreateSecretFile(directory.secretPath, createSystemRandom());
      const secret = await directory.currentSecret(stored, plan);
      return new LocalCluster(options, plan, secret, unlock);
    } catch (error) {
      await unlock();
      throw error;
    }
  }

  /**
   * Starts the nodes, and resolves when there is a leader. A new cluster needs all nodes, and an existing one a
   * majority.
   */
  async start(): Promise<StartedCluster> {
    // The nodes are killed whenever this process exits, even if it exits because of an error.
    process.once("exit", this.#killNodes);
    for (const node of this.nodes) node.start();
    const started = await this.#majority();
    await this.#writeTicket(started);
    const members = await this.#withValidTicket((ticket) => this.#initialize(ticket, started));
    // The first ticket may lack the address of a node that started late.
    if (members !== undefined) await this.#writeTicket(members);
    const leader = await this.#withValidTicket((ticket) => this.#waitForLeader(ticket));
    const ticket = await this.#writeTicket(members ?? started);
    return { ticket, clusterId: this.#clusterId, leader, isResumed: members === undefined };
  }

  /**
   * Runs `call` with the stored ticket, and retries with a renewed ticket while the nodes refuse it. Nodes that stopped
   * right after a rotation of the secret learn only from replaying their log that the old secret is retired.
   */
  async #withValidTicket<Value>(call: (ticket: string) => Promise<Value>): Promise<Value> {
    const endMs = performance.now() + limits.clusterFormMs;
    for (;;) {
      const ticket = (await this.#options.directory.readTicket()) ?? "";
      try {
        return await call(ticket);
      } catch (error) {
        if (!AspenError.isCode(error, "unauthorized") || performance.now() > endMs) throw error;
      }
      await delay(LEADER_POLL_MS);
      await this.renewTicket(ticket);
    }
  }

  /** Returns a new ticket if the cluster has retired the secret of the old one. */
  async renewTicket(ticket: string): Promise<string> {
    const { directory } = this.#options;
    const secret = await directory.currentSecret(this.#secret, this.#plan);
    if (secret.name() === this.#secret.name()) return ticket;
    this.#secret = secret;
    return this.#writeTicket(this.#runningFiles.map(recordOf));
  }

  /** Stops all nodes, and unlocks the data directory once their processes have exited. */
  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
    process.off("exit", this.#killNodes);
    await this.#unlock();
  }

  killNow(): void {
    for (const node of this.nodes) node.killNow();
  }

  /**
   * Waits until a majority of the nodes listens, and returns their records. It waits for crashed nodes to restart only
   * if the others are not a majority.
   */
  async #majority(): Promise<readonly NodeRecord[]> {
    const files = await Promise.all(this.nodes.map((node) => node.firstRun()));
    const started = files.filter((file) => file !== undefined);
    if (started.length * 2 > this.nodes.length) return started.map(recordOf);
    const { records, failures } = await this.#allStarts();
    if (records.length * 2 > this.nodes.length) return records;
    throw startError(failures);
  }

  /** Waits until every node listens or has failed repeatedly. */
  async #allStarts(): Promise<{ readonly records: readonly NodeRecord[]; readonly failures: readonly unknown[] }> {
    const starts = await Promise.allSettled(this.nodes.map((node) => node.running()));
    return {
      records: starts.filter((start) => start.status === "fulfilled").map(({ value }) => recordOf(value)),
      failures: starts.filter((start) => start.status === "rejected").map(({ reason }): unknown => reason),
    };
  }

  /**
   * Returns the stored admin ticket, which users may have copied, or writes a new one. A new one is needed if the
   * stored ticket is invalid, or if all nodes have started and it lacks one of their addresses.
   */
  async #writeTicket(records: readonly NodeRecord[]): Promise<string> {
    const { directory } = this.#options;
    const addresses = selectAddressesOfNodes(
      records.map((record) => record.addresses),
      protocolLimits.ticketAddressesMax,
    );
    const existing = await directory.readTicket();
    const decoded = existing === undefined ? undefined : decodeClientTicket(existing);
    if (existing !== undefined && decoded?.kind === "accepted") {
      const hasAddresses = addresses.every((address) => decoded.ticket.addresses.includes(address));
      if (this.#isValid(existing) && (hasAddresses || records.length < this.nodes.length)) return existing;
    }
    const ticket = mintAdminTicket({ secret: this.#secret, addresses, clusterId: this.#clusterId });
    await directory.writeTicket(ticket);
    return ticket;
  }

  /**
   * The ID that the nodes report. The ID derived from the secret is only a fallback, as it is wrong after a rotation.
   */
  get #clusterId(): string {
    return this.#runningFiles[0]?.clusterId ?? clusterIdOf(this.#secret);
  }

  get #runningFiles(): readonly NodeFile[] {
    return this.nodes.flatMap(({ state }) => (state.kind === "running" ? [state.file] : []));
  }

  #isValid(ticket: string): boolean {
    const bytes = clientTicketBytes(ticket);
    if (bytes.kind !== "bytes") return false;
    const check = { ticketKey: this.#secret.ticketKey(), nowMs: Date.now(), clusterId: this.#clusterId };
    return verifyClientTicket(bytes.bytes, check).kind === "accepted";
  }

  /** Initializes a new cluster with all nodes. @returns its members; `undefined` if the cluster existed before */
  async #initialize(ticket: string, started: readonly NodeRecord[]): Promise<readonly NodeRecord[] | undefined> {
    const endpoint = started[0]?.addresses[0];
    const client = await this.#options.host.connect({ ticket, endpoint, deadlineMs: limits.clusterFormMs });
    try {
      await client.cluster.currentState();
      return undefined;
    } catch (error) {
      if (!AspenError.isCode(error, "not_initialized")) throw error;
      const { records, failures } = await this.#allStarts();
      if (failures.length > 0) throw startError(failures);
      try {
        await client.cluster.init(records);
        return records;
      } catch (refusal) {
        // The node that was asked has an empty directory, but the other nodes already form the cluster.
        if (AspenError.isCode(refusal, "already_initialized")) return undefined;
        throw refusal;
      }
    } finally {
      await client.close();
    }
  }

  async #waitForLeader(ticket: string): Promise<NodeId> {
    const { host } = this.#options;
    const endMs = performance.now() + limits.clusterFormMs;
    const client = await host.connect({ ticket, endpoint: undefined, deadlineMs: limits.clusterFormMs });
    try {
      for (;;) {
        const leader = await client.cluster.getLeader();
        if (leader !== undefined) return leader.nodeId;
        if (performance.now() > endMs) {
          throw new AspenError(
            "unavailable",
            `no leader was elected within ${limits.clusterFormMs} ms; see the node logs`,
          );
        }
        await delay(LEADER_POLL_MS);
      }
    } finally {
      await client.close();
    }
  }
}

function startError(failures: readonly unknown[]): AspenError {
  const nodes = nodeCountText(failures.length);
  return new AspenError("unavailable", `${nodes} could not be started`, { cause: failures[0] });
}

function assertOrigins(origins: readonly string[] = []): void {
  try {
    parseAllowedOrigins(origins.flatMap((text) => text.split(",")));
  } catch (error) {
    throw error instanceof AspenError ? new UsageError(`--allowed-origins: ${error.message}`) : error;
  }
}

/** Returns the IDs and ports of the nodes, and stores them if they are new or a node has a new port for browsers. */
async function updatePlan(options: LocalClusterOptions): Promise<readonly Required<PlannedNode>[]> {
  const before = await readOrCreatePlan(options);
  const plan = await withWebSocketPorts(before);
  const changes = plan
    .map(({ nodeId, webSocketPort }, position) => ({
      nodeId,
      from: before[position]?.webSocketPort,
      to: webSocketPort,
    }))
    .filter(({ from, to }) => from !== to);
  if (changes.length > 0) await options.directory.writePlan(plan);
  for (const { nodeId, from, to } of changes.filter((change) => change.from !== undefined)) {
    options.onNotice?.(
      `port ${from} is taken: node ${nodeId} now listens for browsers on ${to}; give pages new tickets`,
    );
  }
  return plan;
}

async function readOrCreatePlan(options: LocalClusterOptions): Promise<readonly PlannedNode[]> {
  const { directory, nodeCount, portBase } = options;
  const existing = await directory.readPlan();
  if (existing === undefined) {
    if (await directory.isNodeDirectory()) {
      throw new UsageError(`${directory.root} is the data directory of a node; use another --data directory`);
    }
    const ports = await findFreePorts(nodeCount ?? limits.upNodesDefault, portBase ?? limits.upPortDefault);
    return ports.map((port, position) => ({ nodeId: position + 1, port }));
  }
  if (nodeCount !== undefined && nodeCount !== existing.length) {
    throw new UsageError(
      `the cluster in ${directory.root} has ${nodeCountText(existing.length)}; omit --nodes, or use another --data directory`,
    );
  }
  if (portBase !== undefined && portBase !== existing[0]?.port) {
    throw new UsageError(
      `the ports of the cluster in ${directory.root} start at ${existing[0]?.port}; ` +
        "omit --port, or use another --data directory",
    );
  }
  return existing;
}
