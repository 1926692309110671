/**
 * Step 6 of `open` (see `../open.ts`): applies the application's settings to `NodeBuilder` and to the data directory,
 * and words their errors for a caller of `open`. It runs in the node's thread.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { AspenNode, NodeConfig } from "@aspenjs/cluster";
import { assertSettingsApply, cacheBytesOf, NODE_CONFIG_DEFAULTS, resolveNodeConfig } from "@aspenjs/cluster/internal";
import { NodeBuilder, type NodeBuilderOptions } from "@aspenjs/cluster/default";
import { withBackends } from "@aspenjs/cluster/internal/default";
import { dataPaths } from "@aspenjs/data-directory";
import {
  assertLogStore,
  closeToGroup,
  readOrCreateOwnSecret,
  writeNodeFile,
} from "@aspenjs/data-directory/internal/fs";
import { faultError } from "@aspenjs/data-directory/internal";
import { isIrohAddress } from "@aspenjs/ports/internal";
import { ClusterSecret } from "@aspenjs/protocol";
import { discoveryOptionsOf, discoverySourcesOf, TICKET_FILE_NAME } from "@aspenjs/protocol/internal";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { makeDirectory, replaceFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { wrongOpenCall } from "../open-options.ts";
import { EMBEDDED_MEMORY_BYTES } from "./node-memory.ts";
import type { NodeStart } from "./own-backends.ts";
import { VOTERS_DEFAULT } from "./setting-defaults.ts";
import type { ThreadStart } from "./thread-messages.ts";

/**
 * The delay before compiled code is cached. By then most applications have made their first calls, so the cache covers
 * those too.
 */
const KEEP_CODE_AFTER_MS = 1_000;

/**
 * Prepares the data directory, and opens a node that is not started yet.
 * @throws AspenError, or an error of the system
 */
export async function openWithSettings(
  { directory, settings, isTakeover, own, isListening }: NodeStart,
  logger: Logger,
  onFailed: (error: AspenError) => void,
  {
    onRestartNeeded,
    ...hooks
  }: Pick<NodeBuilderOptions, "upgrades" | "willBeTakenOver"> & { onRestartNeeded: () => void },
): Promise<AspenNode> {
  const { listen, announce, allowedOrigins, peers, secret, logStore } = settings;
  const config = configOf({ ...settings.config, handOverMs: settings.handOverMs, voter: settings.voter });
  // This is checked here and not with the other options, because a caller that shares a directory may adopt `peers`.
  if (config.voter === false && peers.length === 0 && discoverySourcesOf(settings).length === 0) {
    throw wrongOpenCall("options.peers is missing: an instance with voter: false only joins a cluster");
  }
  if (!isListening && ![undefined, 1, VOTERS_DEFAULT].includes(config.voters)) {
    throw wrongOpenCall("options.listen is missing: without it the node stays alone, whatever voters says");
  }
  await makeDirectory(directory);
  await closeToGroup(directory);
  // `NodeBuilder` checks the log store too, but its error would name the setting of `aspen-node` instead of the option.
  await assertLogStore(directory, logStore, "options.logStore");
  // If `peers` lists the members, the node does not search for a cluster, and discovery only finds the members'
  // addresses.
  const isSearching = peers.length === 0 && discoverySourcesOf(settings).length > 0;
  const builder = new NodeBuilder({
    dataDirectory: directory,
    listen,
    announce,
    allowedOrigins,
    config,
    logger,
    isTakeover,
    ...hooks,
    backups: settings.backups && { ...settings.backups, onRestartNeeded },
    logStore,
    secret:
      secret === undefined ? await readOrCreateOwnSecret(directory, createSystemRandom()) : ClusterSecret.parse(secret),
    discovery: { ...discoveryOptionsOf(settings), members: peers },
    search: isSearching ? { foundingNodeCount: settings.foundingNodes ?? config.voters } : undefined,
    onFailed: (cause) => {
      const error = cause.kind === "storage" ? faultError(cause.fault) : cause.error;
      if (AspenError.isCode(error, "conflict") && error.details["reason"] === "directoryGone") return onFailed(error);
      const reason = isError(error) ? error.message : String(error);
      const code = cause.kind === "storage" && error instanceof AspenError ? error.code : "internal";
      const message = `the node in ${directory} has stopped: ${reason}`;
      onFailed(new AspenError(code, message, { retryable: false, cause: error }));
    },
  });
  // Without `listen`, the node gets a transport that opens no port.
  return withBackends(isListening ? builder : builder.withTransport(createLibp2pTransport), own).open();
}

/**
 * Caches the thread's compiled code for later starts, after a delay or when the node begins to stop. This does nothing
 * when running from source, because only a built package has the loader for it (`tools/packaging/bundling/script-loader.ts`).
 */
export function keepCompiledCode(stopping: Promise<unknown>): void {
  const { aspenKeepCompiledCode } = globalThis as { readonly aspenKeepCompiledCode?: () => void };
  if (aspenKeepCompiledCode === undefined) return;
  void Promise.race([stopping, delay(KEEP_CODE_AFTER_MS, undefined, { ref: false })]).then(aspenKeepCompiledCode);
}

/**
 * Refuses to run a member of a larger cluster without `listen`, because it could become a leader that no client can
 * reach.
 */
export async function assertAloneOrListening(node: AspenNode, { directory, isListening }: NodeStart): Promise<void> {
  if (isListening || !node.isInitialized) return;
  const { nodes } = (await node.controller.currentState()).membership;
  if (nodes.every(({ nodeId }) => nodeId === node.identity.nodeId)) return;
  const remedy =
    'give secret with listen and peers, or with mdns or dht, or make it a cluster of its own with "aspen-node recover", ' +
    "which loses the writes that only the other nodes have";
  throw wrongOpenCall(`${directory} belongs to a cluster of ${nodes.length} nodes: ${remedy}`);
}

function configOf(given: Partial<NodeConfig>): NodeConfig {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(NODE_CONFIG_DEFAULTS, name)) {
      const names = Object.keys(NODE_CONFIG_DEFAULTS).join(", ");
      throw wrongOpenCall(`options.config.${name} is not supported here: the fields are ${names}`);
    }
    const type = typeof (NODE_CONFIG_DEFAULTS[name as keyof NodeConfig] ?? 0);
    if (typeof value !== type || Number.isNaN(value)) throw wrongOpenCall(`options.config.${name} must be a ${type}`);
  }
  // The default sizes only the cache, so that the memtables can grow with a large state unless the user sets a limit.
  const cache =
    given.memoryBytesMax === undefined
      ? { cacheBytesMax: Math.floor(cacheBytesOf({ memoryBytesMax: EMBEDDED_MEMORY_BYTES }) ?? 0) }
      : {};
  const config = resolveNodeConfig(1, { ...cache, ...Object.fromEntries(entries) });
  assertSettingsApply(config);
  return config;
}

/**
 * Writes the secret, with which `aspen-node` can run this directory, and the tickets with which the command line
 * reaches the node. Only the owner can read them.
 */
export async function writeAccessFiles(
  node: AspenNode,
  { directory, isListening, settings: { listen, secret } }: NodeStart,
): Promise<void> {
  if (secret !== undefined) await replaceFile(dataPaths(directory).ownSecret, `${secret}\n`);
  if (!isListening) return;
  // `node.json` is written again, because the node may have learned the id of its cluster since it started.
  await writeNodeFile(directory, node);
  if (listen.some(isIrohAddress)) await replaceFile(join(directory, "join.ticket"), `${node.joinTicket()}\n`);
  await replaceFile(join(directory, TICKET_FILE_NAME), `${node.issueTicket({ access: "admin" })}\n`);
}

function damageAdvice({ directory, settings: { listen, backends } }: ThreadStart): string {
  if (listen.length > 0 || backends !== undefined) {
    return `. Run "npx aspen doctor --data ${directory}", which prints the steps to repair it`;
  }
  const command = `npx aspen-node recover --new-cluster --data-dir ${directory}`;
  return `. Run "${command}": it saves all that is readable, keeps the original files, and lists what is lost`;
}

export function explained(error: unknown, start: ThreadStart): unknown {
  const { directory } = start;
  if (AspenError.isCode(error, "corrupt")) {
    return new AspenError("corrupt", error.message + damageAdvice(start), { cause: error.cause });
  }
  if (error instanceof AspenError || !(isError(error) && "syscall" in error)) return error;
  const system = systemErrorCode(error);
  const isFull = system === "ENOSPC" || system === "EDQUOT";
  const code = isFull ? "disk_full" : ["EACCES", "EPERM", "EROFS"].includes(system) ? "forbidden" : "invalid_request";
  return new AspenError(code, `${directory} cannot be used as a data directory: ${error.message}`, { cause: error });
}
