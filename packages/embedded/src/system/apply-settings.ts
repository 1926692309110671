/**
 * Step 6 of `open` (see `../open.ts`): applies the program's settings to `NodeBuilder` and to the data directory, and
 * words their errors for a caller of `open`. It runs in the node's thread.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError, type Logger } from "@aspenjs/api";
import { isIrohAddress } from "@aspenjs/api/internal";
import { NODE_CONFIG_DEFAULTS, type AspenNode, type NodeConfig } from "@aspenjs/cluster";
import { NodeBuilder, type NodeBuilderOptions } from "@aspenjs/cluster/default";
import { resolveNodeConfig } from "@aspenjs/cluster/internal";
import { dataPaths } from "@aspenjs/data-directory";
import { readOrCreateOwnSecret } from "@aspenjs/data-directory/fs";
import { faultError } from "@aspenjs/data-directory/internal";
import { assertLogStore, closeToGroup, writeNodeFile } from "@aspenjs/data-directory/internal/fs";
import { ClusterSecret } from "@aspenjs/protocol";
import { discoveryOptionsOf, discoverySourcesOf, TICKET_FILE_NAME } from "@aspenjs/protocol/internal";
import { makeDirectory, replaceFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { wrongOpenCall } from "../open-options.ts";
import { GUEST_MEMORY_BYTES } from "./node-memory.ts";
import type { ThreadStart } from "./thread-messages.ts";

/** By then, most programs have made their first calls. */
const KEEP_CODE_AFTER_MS = 1_000;

/** @throws AspenError; Error with the system's code */
export async function openWithSettings(
  { directory, settings, isTakeover }: ThreadStart,
  logger: Logger,
  onFailed: (error: AspenError) => void,
  upgrades: NodeBuilderOptions["upgrades"],
): Promise<AspenNode> {
  const { listen, announce, allowedOrigins, peers, secret, logStore } = settings;
  const config = configOf(settings.config);
  await makeDirectory(directory);
  await closeToGroup(directory);
  // The builder checks this too, but names the setting of `aspen-node`.
  await assertLogStore(directory, logStore, "options.logStore");
  // With a list of members, discovery only finds their addresses.
  const isSearching = peers.length === 0 && discoverySourcesOf(settings).length > 0;
  const builder = new NodeBuilder({
    ...{ dataDirectory: directory, listen, announce, allowedOrigins, config, logger, isTakeover, upgrades, logStore },
    secret:
      secret === undefined ? await readOrCreateOwnSecret(directory, createSystemRandom()) : ClusterSecret.parse(secret),
    discovery: { ...discoveryOptionsOf(settings), members: peers },
    search: isSearching ? { foundingNodeCount: settings.foundingNodes ?? config.voters } : undefined,
    onFailed: (cause) => {
      const error = cause.kind === "storage" ? faultError(cause.fault) : cause.error;
      const reason = error instanceof Error ? error.message : String(error);
      const code = cause.kind === "storage" && error instanceof AspenError ? error.code : "internal";
      const message = `the node in ${directory} has stopped: ${reason}`;
      onFailed(new AspenError(code, message, { retryable: false, cause: error }));
    },
  });
  // Without addresses, this transport listens nowhere.
  return (listen.length === 0 ? builder.withTransport(createLibp2pTransport) : builder).open();
}

/**
 * Keeps the code that the thread has compiled for later starts: a while from now, or before the node stops. Only a built
 * package has the loader that does this (`tools/bundling/script-loader.ts`).
 */
export function keepCompiledCode(stopping: Promise<unknown>): void {
  const { aspenKeepCompiledCode } = globalThis as { readonly aspenKeepCompiledCode?: () => void };
  if (aspenKeepCompiledCode === undefined) return;
  void Promise.race([stopping, delay(KEEP_CODE_AFTER_MS, undefined, { ref: false })]).then(aspenKeepCompiledCode);
}

/** A member that listens nowhere could still become the leader, which no client could reach. */
export async function assertAloneOrListening(
  node: AspenNode,
  { directory, settings: { listen } }: ThreadStart,
): Promise<void> {
  if (listen.length > 0 || !node.isInitialized) return;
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
  return resolveNodeConfig(1, { memoryBytesMax: GUEST_MEMORY_BYTES, ...Object.fromEntries(entries) });
}

/** What `aspen-node` needs to run the directory, and the command line to reach the node. Only the owner can read them. */
export async function writeAccessFiles(
  node: AspenNode,
  { directory, settings: { listen, secret } }: ThreadStart,
): Promise<void> {
  if (secret !== undefined) await replaceFile(dataPaths(directory).ownSecret, `${secret}\n`);
  if (listen.length === 0) return;
  // The node may have learned the id of its cluster since it started.
  await writeNodeFile(directory, node);
  if (listen.some(isIrohAddress)) await replaceFile(join(directory, "join.ticket"), `${node.joinTicket()}\n`);
  await replaceFile(join(directory, TICKET_FILE_NAME), `${node.issueTicket({ access: "admin" })}\n`);
}

function damageAdvice({ directory, settings: { listen } }: ThreadStart): string {
  if (listen.length > 0) return `. Run "npx aspen doctor --data ${directory}", which prints the steps to repair it`;
  const command = `npx aspen-node recover --new-cluster --data-dir ${directory}`;
  return `. Run "${command}": it saves all that is readable, keeps the original files, and lists what is lost`;
}

export function explained(error: unknown, start: ThreadStart): unknown {
  const { directory } = start;
  if (AspenError.isCode(error, "corrupt")) {
    return new AspenError("corrupt", error.message + damageAdvice(start), { cause: error.cause });
  }
  if (error instanceof AspenError || !(error instanceof Error && "syscall" in error)) return error;
  const system = systemErrorCode(error);
  const isFull = system === "ENOSPC" || system === "EDQUOT";
  const code = isFull ? "disk_full" : ["EACCES", "EPERM", "EROFS"].includes(system) ? "forbidden" : "invalid_request";
  return new AspenError(code, `${directory} cannot be used as a data directory: ${error.message}`, { cause: error });
}
