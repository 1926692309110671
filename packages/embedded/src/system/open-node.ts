import { join, resolve } from "node:path";
import { AspenError, SILENT_LOGGER } from "@aspenjs/api";
import type { AspenClient } from "@aspenjs/client";
import { NODE_CONFIG_DEFAULTS, type AspenNode, type NodeConfig } from "@aspenjs/cluster";
import { NodeBuilder } from "@aspenjs/cluster/default";
import { resolveNodeConfig } from "@aspenjs/cluster/internal";
import { dataPaths } from "@aspenjs/data-directory";
import { readOrCreateOwnSecret } from "@aspenjs/data-directory/fs";
import { faultError } from "@aspenjs/data-directory/internal";
import { writeNodeFile } from "@aspenjs/data-directory/internal/fs";
import { TICKET_FILE_NAME } from "@aspenjs/protocol/internal";
import { makeDirectory, replaceFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { writePrivateOutput } from "@aspenjs/runtime/internal/output";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { wrongCall, type CheckedOptions } from "../open-options.ts";
import { Opening } from "../opening.ts";

export async function openNode(given: CheckedOptions): Promise<AspenClient & { readonly nodeId: number }> {
  const config = configOf({ ...given.config, voters: given.voters ?? given.config?.voters });
  // The program may change its working directory while the node runs.
  const options = { ...given, directory: resolve(given.directory), config };
  const failure = new AbortController();
  const warn = (reason: string): void =>
    process.emitWarning(`open in ${options.directory} is still waiting: ${reason}`, "AspenWarning");
  const opening = new Opening({ ...options, clock: createSystemClock(), failure: failure.signal, warn });
  let stop: (() => Promise<void>) | undefined;
  try {
    opening.assertWanted();
    const node = await buildNode(options, failure);
    stop = () => node.stop();
    await assertAloneOrListening(node, options);
    await node.start();
    await writeNodeFile(options.directory, node);
    await opening.form(node);
    const warning = options.logger === undefined ? node.formationWarning : undefined;
    if (warning !== undefined) process.emitWarning(warning, "AspenWarning");
    const client = owningClient(node, options, failure.signal);
    stop = () => client.close();
    await opening.confirm(client);
    await writeAccessFiles(node, options);
    opening.assertWanted();
    failure.signal.addEventListener("abort", () => void report(client, options, failure.signal.reason as AspenError));
    return Object.assign(client, { nodeId: node.identity.nodeId });
  } catch (error) {
    await stop?.().catch((cause: unknown) => logStopFailure(options, cause));
    throw AspenError.isCode(error, "corrupt") && error !== failure.signal.reason
      ? new AspenError("corrupt", error.message + damageAdvice(options), { cause: error.cause })
      : explained(error, options.directory);
  } finally {
    opening.end();
  }
}

function configOf(given: Partial<NodeConfig>): NodeConfig {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(NODE_CONFIG_DEFAULTS, name)) {
      const names = Object.keys(NODE_CONFIG_DEFAULTS).join(", ");
      throw wrongCall(`options.config.${name} is not supported: the fields are ${names}`);
    }
    const type = typeof (NODE_CONFIG_DEFAULTS[name as keyof NodeConfig] ?? 0);
    if (typeof value !== type || Number.isNaN(value)) throw wrongCall(`options.config.${name} must be a ${type}`);
  }
  return resolveNodeConfig(1, Object.fromEntries(entries));
}

async function buildNode(
  options: CheckedOptions & { config: NodeConfig },
  failure: AbortController,
): Promise<AspenNode> {
  const { directory, listen, announce, allowedOrigins, peers, config, logger = SILENT_LOGGER } = options;
  await makeDirectory(directory);
  const builder = new NodeBuilder({
    ...{ dataDirectory: directory, listen, announce, allowedOrigins, config, logger },
    secret: options.secret ?? (await readOrCreateOwnSecret(directory, createSystemRandom())),
    discovery: { members: peers },
    onFailed: (cause) => {
      const error = cause.kind === "storage" ? faultError(cause.fault) : cause.error;
      const reason = error instanceof Error ? error.message : String(error);
      const code = cause.kind === "storage" && error instanceof AspenError ? error.code : "internal";
      const message = `the node in ${directory} has stopped: ${reason}${code === "corrupt" ? damageAdvice(options) : ""}`;
      failure.abort(new AspenError(code, message, { retryable: false, cause: error }));
    },
  });
  // Without addresses, this transport listens nowhere.
  return (listen.length === 0 ? builder.withTransport(createLibp2pTransport) : builder).open();
}

/** A member that listens nowhere could still become the leader, which no client could reach. */
async function assertAloneOrListening(node: AspenNode, { directory, listen }: CheckedOptions): Promise<void> {
  if (listen.length > 0 || !node.isInitialized) return;
  const { nodes } = (await node.controller.currentState()).membership;
  if (nodes.every(({ nodeId }) => nodeId === node.identity.nodeId)) return;
  const remedy = 'give listen, peers and secret, or make it a cluster of its own with "aspen-node recover"';
  throw wrongCall(`${directory} belongs to a cluster of ${nodes.length} nodes: ${remedy}`);
}

/** The client whose `close` stops the node too. */
function owningClient(node: AspenNode, { callDeadlineMs }: CheckedOptions, failure: AbortSignal): AspenClient {
  const client = node.createClient({
    failure,
    writeFile: writePrivateOutput,
    ...(callDeadlineMs === undefined ? {} : { deadlineMs: callDeadlineMs }),
  });
  const closeClient = client.close.bind(client);
  const closeBoth = async (): Promise<void> => {
    try {
      await closeClient();
    } finally {
      await node.stop();
    }
  };
  let closing: Promise<void> | undefined;
  return Object.assign(client, { close: () => (closing ??= closeBoth()) });
}

/** What `aspen-node` needs to run the directory, and the command line to reach the node. Only the owner can read them. */
async function writeAccessFiles(node: AspenNode, { directory, listen, secret }: CheckedOptions): Promise<void> {
  if (secret !== undefined) await replaceFile(dataPaths(directory).ownSecret, `${secret.format()}\n`);
  if (listen.length === 0) return;
  // The node may have learned the id of its cluster since it started.
  await writeNodeFile(directory, node);
  await replaceFile(join(directory, TICKET_FILE_NAME), `${node.issueTicket({ access: "admin" })}\n`);
}

/** Releases the directory first, so that `onError` can open it again. What `onError` throws ends the process. */
async function report(client: AspenClient, options: CheckedOptions, error: AspenError): Promise<void> {
  // Consensus is still in the step that has failed.
  await Promise.resolve();
  await client.close().catch((cause: unknown) => logStopFailure(options, cause));
  if (options.onError === undefined) process.emitWarning(error);
  else options.onError(error);
}

/** The failure that made the node stop is the one that the program gets. */
function logStopFailure({ logger }: CheckedOptions, cause: unknown): void {
  logger?.log("error", "the node did not stop in good order", { reason: String(cause) });
}

function damageAdvice({ directory, listen }: CheckedOptions): string {
  if (listen.length > 0) return `. Run "npx aspen doctor --data ${directory}", which prints the steps to repair it`;
  const command = `npx aspen-node recover --new-cluster --data-dir ${directory}`;
  return `. Run "${command}": it saves all that is readable, keeps the original files, and lists what is lost`;
}

function explained(error: unknown, directory: string): unknown {
  if (error instanceof AspenError || !(error instanceof Error && "syscall" in error)) return error;
  const system = systemErrorCode(error);
  const isFull = system === "ENOSPC" || system === "EDQUOT";
  const code = isFull ? "disk_full" : ["EACCES", "EPERM", "EROFS"].includes(system) ? "forbidden" : "invalid_request";
  return new AspenError(code, `${directory} cannot be used as a data directory: ${error.message}`, { cause: error });
}
