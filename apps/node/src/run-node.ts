import { irohRelaysOf } from "@aspenjs/ports/internal";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { realDirectory } from "@aspenjs/runtime/internal/fs";
import { writeFirstTickets } from "./first-tickets.ts";
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { AspenNode } from "@aspenjs/cluster";
import { NodeBuilder, type DiscoveryOptions } from "@aspenjs/cluster/default";
import {
  closeToGroup,
  readOrCreateOwnSecret,
  readSecretFile,
  writeNodeFile,
} from "@aspenjs/data-directory/internal/fs";
import { withBackends } from "@aspenjs/cluster/internal/default";
import { faultError } from "@aspenjs/data-directory/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { loadTicket } from "@aspenjs/operator/internal/fs";
import { decodeJoinTicket, ticketKindOf, type ClusterSecret, type JoinTicket } from "@aspenjs/protocol";
import { ticketError } from "@aspenjs/protocol/internal";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { peerIdOfAddress } from "@aspenjs/transport/libp2p";
import { assertWritable } from "./data-access.ts";
import { setEngineFlags } from "./engine-flags.ts";
import { endsWithPeerId, type NodeOptions } from "./node-options.ts";
import { onceQuiet, shrinkYoungGeneration } from "./process-memory.ts";
import { restoreVoters } from "./restored-voters.ts";
import { serveDirectory } from "./service/local-socket.ts";
import { keepReadyFile, resetReadyFile } from "./service/ready-file.ts";
import { notifyReady } from "./service/supervisor-notice.ts";
import type { createStepTracer } from "./trace-steps.ts";

export type NodeExit = "stopped" | "failed";

const JOIN_RETRY_MS = 1_000;
const CLUSTER_ID_POLL_MS = 50;
const REMOVAL_POLL_MS = 1_000;

const NEVER_RESTORES =
  "backups-restore has no effect on this node, which never founds a cluster by itself; set founding-nodes, or peers as " +
  'HOST:PORT without a join ticket, or leave it out and restore with "aspen-node restore". "aspen cluster init" creates an empty cluster';

/**
 * Runs a node until the signal is aborted or the node fails. Resolves when everything is closed.
 * @throws AspenError when the node cannot start, or its disk has failed
 */
export async function runNode(given: NodeOptions, logger: Logger, stopSignal: AbortSignal): Promise<NodeExit> {
  setEngineFlags();
  const options = { ...given, dataDirectory: realDirectory(given.dataDirectory) };
  await assertWritable(options.dataDirectory);
  if (options.readyFile !== undefined) await resetReadyFile(options.readyFile);
  const ticket = await readJoinTicket(options.joinTicketFile);
  await closeToGroup(options.dataDirectory);
  const secret = await loadSecret(options, ticket);
  // Load OpenTelemetry only with `--tracing`. It is loaded through `trace-steps.ts` and not directly, because in the
  // bundled program, `import()` of a CommonJS package such as `@opentelemetry/api` loses the named exports.
  const tracing = options.isTracing ? { traceStep: (await import("./trace-steps.ts")).createStepTracer() } : {};
  const stopped = new Promise<NodeExit>((resolve) => {
    if (stopSignal.aborted) resolve("stopped");
    stopSignal.addEventListener("abort", () => resolve("stopped"), { once: true });
  });
  if (options.backups?.restore === "latest" && !mayInitialize(options) && !formsByList(options, ticket)) {
    throw new AspenError("invalid_request", NEVER_RESTORES);
  }
  for (let isRestart = false; ; isRestart = true) {
    const exit = await runOnce({ options, ticket, secret, tracing, logger, stopped, isRestart });
    if (exit !== "restart") return exit;
    if (stopSignal.aborted) return "stopped";
  }
}

/** What outlasts a restart. The ticket, for example, may come from standard input, which can be read only once. */
interface Run {
  readonly options: NodeOptions;
  readonly ticket: JoinTicket | undefined;
  readonly secret: ClusterSecret;
  readonly tracing: { readonly traceStep?: ReturnType<typeof createStepTracer> };
  readonly logger: Logger;
  readonly stopped: Promise<NodeExit>;
  readonly isRestart: boolean;
}

/** Opens the node, and stops it in the end. With `restart`, that stop has committed a restored backup. */
async function runOnce(run: Run): Promise<NodeExit | "restart"> {
  const { options, ticket, secret, logger } = run;
  const ended = Promise.withResolvers<"failed" | "restart">();
  let fault: AspenError | undefined;
  const fail = (error: unknown): void => {
    fault ??= error instanceof AspenError ? error : new AspenError("internal", String(error), { cause: error });
    ended.resolve("failed");
  };
  const { dataDirectory, announce, allowedOrigins, isRelay, isPortMapped, nodeId, logStore } = options;
  const builder = new NodeBuilder({
    dataDirectory,
    announce,
    allowedOrigins,
    isRelay,
    isPortMapped,
    nodeId,
    logStore,
    config: options.config,
    driftBounds: options.driftBounds,
    ...run.tracing,
    listen: listenOf(options, ticket),
    secret,
    logger,
    discovery: mayInitialize(options) ? withTicketPeers(ticket, options) : options.discovery,
    foundingNodeCount: options.bootstrap?.foundingNodeCount,
    // The ticket's cluster id wins, because the setting may be left over from the cluster before a restore or a recovery.
    clusterId: ticket?.clusterId ?? options.clusterId,
    backups: options.backups && { ...options.backups, onRestartNeeded: () => ended.resolve("restart") },
    onFailed: (failure) => {
      if (failure.kind === "storage") fault = faultError(failure.fault);
      ended.resolve("failed");
    },
  });
  const node = await withBackends(builder, options.backends ?? {}).open();
  let closeSocket: (() => Promise<void>) | undefined;
  try {
    await node.start();
    if (options.backends !== undefined) closeSocket = await serveDirectory(node, options.dataDirectory, logger);
    await node.followAddresses(() => writeNodeFile(options.dataDirectory, node));
    if (!run.isRestart) notifyReady(logger);
    onceQuiet(() => node.metrics().appliedIndex, shrinkYoungGeneration);
  } catch (error) {
    await closeSocket?.();
    await node.stop();
    throw error;
  }
  const ending = new AbortController();
  const { signal } = ending;
  watchForRemoval(node, logger, signal);
  warnOfOtherClusterId(options.clusterId, node.identity.clusterId, logger);
  if (!node.isInitialized) watchForClusterId(node, options.dataDirectory, logger, signal);
  enterCluster(node, run, signal).catch(fail);
  const tickets = offerTickets(node, run, signal);
  const readiness =
    options.readyFile === undefined ? undefined : keepReadyFile(options.readyFile, node, logger, signal);
  const exit = await Promise.race([ended.promise, run.stopped]);
  ending.abort();
  await Promise.all([readiness, tickets, closeSocket?.()]);
  await node.stop();
  if (fault !== undefined) throw fault;
  return exit;
}

/** Bootstraps or joins a cluster, as far as the settings allow that without an operator. */
async function enterCluster(node: AspenNode, { options, ticket, logger }: Run, ending: AbortSignal): Promise<void> {
  if (formsByList(options, ticket)) {
    await node.formCluster().catch((error: unknown) => {
      // These errors are no failure: the node is stopping, or was removed. A removed node keeps running, and
      // `watchForRemoval` logs that.
      if (!AspenError.isCode(error, "shutting_down") && !AspenError.isCode(error, "forbidden")) throw error;
    });
  } else if (!node.isInitialized) {
    logger.log("info", waitingText(options, ticket !== undefined));
    if (ticket !== undefined && !mayInitialize(options)) await joinCluster(node, ticket, logger, ending);
    else if (options.bootstrap !== undefined) node.bootstrap(options.bootstrap);
  } else if (options.backups?.restore === "latest") {
    await restoreVoters(node, options.bootstrap?.foundingNodeCount ?? 1, logger, ending);
  }
}

/** Writes the first tickets, and again after a restore, because the restored cluster has another id. */
async function offerTickets(
  node: AspenNode,
  { options, ticket, logger, isRestart }: Run,
  ending: AbortSignal,
): Promise<void> {
  const isFirst = options.irohRelays !== undefined && ticket === undefined && mayInitialize(options);
  if (!isFirst || (node.isInitialized && !isRestart)) return;
  await writeFirstTickets(node, options.dataDirectory, logger, ending).catch((error: unknown) =>
    logger.log("error", "the tickets cannot be written", { reason: String(error) }),
  );
}

function formsByList(options: NodeOptions, ticket: JoinTicket | undefined): boolean {
  return options.discovery.members !== undefined && ticket === undefined && !mayInitialize(options);
}

function listenOf(
  { listen, isListenDefault, irohRelays }: NodeOptions,
  ticket: JoinTicket | undefined,
): readonly string[] {
  const relays = irohRelays ?? irohRelaysOf(ticket?.addresses ?? []);
  return relays.length === 0 ? listen : [...new Set([...(isListenDefault ? [] : listen), ...relays])];
}

function warnOfOtherClusterId(setting: string | undefined, clusterId: string, logger: Logger): void {
  if (setting === undefined || setting === clusterId) return;
  const message = "the setting cluster-id is not the id of this node's cluster, and is ignored; remove it";
  logger.log("warn", message, { setting, clusterId });
}

/** Returns the log message of a node that has no cluster yet: what it waits for, and what an operator can do. */
function waitingText({ bootstrap, dataDirectory, secretFile }: NodeOptions, hasTicket: boolean): string {
  if (bootstrap?.foundingNodeCount !== undefined) {
    return `waiting until ${bootstrap.foundingNodeCount} new nodes have found each other, or one of an existing cluster`;
  }
  if (hasTicket) return "waiting for the cluster of the join ticket to add this node";
  if (bootstrap !== undefined) return "searching for a cluster with the same secret";
  // The paths in the suggested commands are absolute, because the operator may run them in another directory.
  const file = resolve(dataDirectory, "node.json");
  const secret = secretFile === undefined ? "FILE" : resolve(secretFile);
  return (
    `this node belongs to no cluster yet; create one with "aspen cluster init --secret-file ${secret} --node-file ${file}", ` +
    `or add the node to an existing one with "aspen cluster add-learner --node-file ${file}"`
  );
}

/**
 * Rewrites `node.json` when a new node learns its cluster's id from a member, because tickets are signed for the id in
 * that file.
 */
function watchForClusterId(node: AspenNode, dataDirectory: string, logger: Logger, ending: AbortSignal): void {
  const { clusterId } = node.identity;
  const timer = setInterval(() => {
    const isLearned = node.identity.clusterId !== clusterId;
    if (isLearned || node.isInitialized) clearInterval(timer);
    if (!isLearned) return;
    writeNodeFile(dataDirectory, node).catch((error: unknown) => {
      logger.log("warn", "node.json still has the earlier cluster id", { reason: String(error) });
    });
  }, CLUSTER_ID_POLL_MS);
  ending.addEventListener("abort", () => clearInterval(timer));
}

/**
 * Logs a warning when the node is removed from its cluster, because it keeps running and would otherwise give no sign.
 */
function watchForRemoval(node: AspenNode, logger: Logger, ending: AbortSignal): void {
  let wasRemoved = false;
  const timer = setInterval(() => {
    const own = node.listNodes().find(({ nodeId }) => nodeId === node.identity.nodeId);
    const isRemoved = own?.status === "removed";
    if (isRemoved && !wasRemoved) {
      logger.log("warn", "this node was removed from the cluster and serves no clients; stop it");
    }
    wasRemoved = isRemoved;
  }, REMOVAL_POLL_MS);
  ending.addEventListener("abort", () => clearInterval(timer));
}

/**
 * Whether the node may initialize a new cluster. Such a node first searches for an existing one, also at its join
 * ticket's addresses.
 */
function mayInitialize({ bootstrap }: NodeOptions): boolean {
  return bootstrap?.foundingNodeCount !== undefined;
}

function withTicketPeers(ticket: JoinTicket | undefined, { discovery, backends }: NodeOptions): DiscoveryOptions {
  const addresses = (ticket?.addresses ?? []).filter((address) =>
    backends?.transport === undefined ? peerIdOfAddress(address) !== undefined : endsWithPeerId(address),
  );
  return { ...discovery, peers: [...(discovery.peers ?? []), ...addresses] };
}

async function readJoinTicket(path: string | undefined): Promise<JoinTicket | undefined> {
  if (path === undefined) return undefined;
  const text = await readTicketFile(path);
  if (ticketKindOf(text) === "aspenclient") {
    const remedy = 'a node needs a join ticket, from "aspen cluster ticket --join"';
    throw new AspenError("invalid_request", `${path} has a client ticket; ${remedy}`);
  }
  const outcome = decodeJoinTicket(text);
  if (outcome.kind === "refused") throw ticketError(outcome.reason);
  return outcome.ticket;
}

async function readTicketFile(path: string): Promise<string> {
  const environment = {
    variables: process.env,
    // This is a getter, because `process.cwd()` can throw, and an absolute path does not need it.
    get workingDirectory() {
      return process.cwd();
    },
    input: () => process.stdin,
  };
  const text = await loadTicket(path, environment).catch((error: unknown) => {
    throw error instanceof UsageError ? new AspenError("invalid_request", error.message) : error;
  });
  if (text !== undefined) return text;
  throw new AspenError(
    "not_found",
    `join ticket file ${path} not found; create one with "aspen cluster ticket --join"`,
  );
}

async function loadSecret(options: NodeOptions, ticket: JoinTicket | undefined): Promise<ClusterSecret> {
  if (options.secret !== undefined) return options.secret;
  if (options.secretFile !== undefined) return readSecretFile(options.secretFile);
  if (ticket !== undefined) return ticket.secret;
  return readOrCreateOwnSecret(options.dataDirectory, createSystemRandom());
}

/** Asks to join the ticket's cluster, and retries until the node is a member or the cluster has refused it. */
async function joinCluster(node: AspenNode, ticket: JoinTicket, logger: Logger, stop: AbortSignal): Promise<void> {
  while (!stop.aborted && !node.isInitialized) {
    try {
      await node.join(ticket.addresses);
      logger.log("info", "joined the cluster as a learner");
      return;
    } catch (error) {
      const isFinal = error instanceof AspenError && !error.retryable;
      const reason = error instanceof AspenError ? `${error.code}: ${error.message}` : String(error);
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : undefined;
      const message = isFinal ? "refused by the cluster" : "could not join the cluster; retrying";
      logger.log(isFinal ? "error" : "warn", message, { reason, cause });
      if (isFinal) return;
      await delay(JOIN_RETRY_MS, undefined, { signal: stop }).catch(() => undefined);
    }
  }
}
