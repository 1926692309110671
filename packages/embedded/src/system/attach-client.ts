/**
 * Step 2 of `open` (see `../open.ts`): connects a client to the directory's node, and waits until the cluster answers.
 * It also ties their lifetimes together: closing the client releases the node, and a failed node ends the client.
 */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { createClient, type AspenClient } from "@aspenjs/client";
import type { StartContext } from "@aspenjs/client/internal/lazy";
import { refusalOfOptions } from "@aspenjs/kv/internal";
import { looksLikeUrl } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { assertFilesCanSync, assertNodeIsPermitted, assertSqliteCanRun } from "@aspenjs/runtime/internal/fs";
import { writePrivateOutput } from "@aspenjs/runtime/internal/output";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { keyspaceOf } from "@aspenjs/store-kit/internal";
import { connectLocal, hasIp6, OwnerSilence } from "@aspenjs/transport/internal/system";
import { wrongOpenCall, type CheckedOptions } from "../open-options.ts";
import { Opening } from "../opening.ts";
import { CachedReads } from "./cached-reads.ts";
import { DirectorySharing } from "./directory-sharing.ts";
import { NodeGrace } from "./node-grace.ts";
import { KnownDirectory } from "./known-directory.ts";
import type { NodeEvents } from "./thread-handle.ts";
import type { ThreadStart } from "./thread-messages.ts";
import { Upgrades } from "./upgrades.ts";

export { KnownDirectory };

const SILENCE_WARNING_MS = 10_000;

export async function attachClient(
  options: CheckedOptions,
): Promise<AspenClient & { readonly nodeId: number; readonly handleUpgrade: Upgrades["handle"] }> {
  const { logger, callDeadlineMs } = options;
  const clock = createSystemClock();
  const node = new NodeLink(options, new KnownDirectory(options.directory), clock, false);
  const { opening, failure } = node;
  let stop = (): Promise<void> => node.stop();
  try {
    const { nodeId, route } = await node.reach();
    const client = createClient({
      ...route,
      clock,
      random: createSystemRandom(),
      failure,
      tracing: options.tracing,
      writeFile: writePrivateOutput,
      ...(logger && { logger: logger.child({ nodeId, part: "client" }) }),
      ...(callDeadlineMs === undefined ? {} : { deadlineMs: callDeadlineMs }),
    });
    const closeClient = client.close.bind(client);
    stop = () => node.stop(closeClient);
    // `open` resolves only after one linearizable read, of any key, because a known leader may have lost its quorum.
    // The read bypasses tracing by using the keyspace's inner store. A traced call would warn that no OpenTelemetry SDK
    // is registered, although the application may register one after `open`.
    await opening.repeat((call) => keyspaceOf(client.store).store.get({ key: "ready" }, call));
    opening.assertWanted();
    failure.addEventListener("abort", () => void report(stop, options, failure.reason as AspenError));
    const close = (...given: unknown[]) => refusalOfOptions("close", given) ?? stop();
    return Object.assign(client, { nodeId, handleUpgrade: node.upgrades.handle, close });
  } catch (error) {
    await stop().catch((cause: unknown) => logStopFailure(options, cause));
    throw error;
  } finally {
    opening.end();
  }
}

export interface BackgroundNode {
  readonly nodeId: number;
  readonly handleUpgrade: Upgrades["handle"];
  readonly failure: AbortSignal;
  stop(): Promise<void>;
}

/** Performs one start of a client from `openLazily`. Nothing that it creates keeps the process alive. */
export async function attachLazyClient(
  options: CheckedOptions,
  known: KnownDirectory,
  context: StartContext,
): Promise<BackgroundNode> {
  const signal = options.signal ? AbortSignal.any([options.signal, context.signal]) : context.signal;
  const node = new NodeLink({ ...options, signal }, known, context.clock, true, context.onWaiting);
  const { opening, failure } = node;
  let stop = (): Promise<void> => node.stop();
  try {
    const { nodeId, route } = await node.reach();
    stop = () => node.stop(() => route.transport.stop());
    await opening.repeat((call) => context.connect(route, call.signal));
    const stopAndReport = (): Promise<void> => {
      if (!failure.aborted) return stop();
      void report(stop, options, failure.reason as AspenError);
      // The error of `stop` is ignored here, because `report` logs it.
      return stop().catch(() => {});
    };
    return { nodeId, handleUpgrade: node.upgrades.handle, failure, stop: stopAndReport };
  } catch (error) {
    await stop().catch((cause: unknown) => logStopFailure(options, cause));
    throw error;
  } finally {
    opening.end();
  }
}

/**
 * A client's link to the node of a data directory. It owns the node's thread, or the sockets to the process that runs
 * the node, and also the read cache and the forwarded WebSockets.
 */
class NodeLink {
  readonly opening: Opening;
  readonly upgrades: Upgrades;
  /** Aborts, with an `AspenError`, when the node has failed. */
  readonly failure: AbortSignal;
  readonly #options: CheckedOptions;
  readonly #clock: Clock;
  readonly #start: ThreadStart;
  readonly #cache = new CachedReads();
  readonly #sharing: DirectorySharing;
  #grace: NodeGrace | undefined;
  #stopping: Promise<void> | undefined;

  constructor(
    options: CheckedOptions,
    known: KnownDirectory,
    clock: Clock,
    isBackground: boolean,
    onWaiting?: (reason: string) => void,
  ) {
    assertFilesCanSync();
    const { logger } = options;
    const start = threadStartOf(options, known.path);
    assertNodeIsPermitted(resolve(options.directory), start.isShared || start.settings.listen.length > 0);
    assertSqliteCanRun();
    const failure = new AbortController();
    const warn = (reason: string): void =>
      process.emitWarning(`open in ${start.directory} is still waiting: ${reason}`, "AspenWarning");
    const events: NodeEvents = {
      logger,
      onWaiting: (reason) => {
        if (!this.opening.isEnded) onWaiting?.(reason);
        this.opening.note(reason);
      },
      onCachePart: (part) => this.#cache.add(part),
      onFailed: (error) => failure.abort(known.findLoss() ?? error),
    };
    this.opening = new Opening({ ...options, clock, failure: failure.signal, warn });
    this.upgrades = new Upgrades(start.directory, logger);
    this.failure = failure.signal;
    this.failure.addEventListener("abort", () => this.#cache.close());
    this.#options = options;
    this.#clock = clock;
    this.#start = start;
    this.#sharing = new DirectorySharing(start, known, events, clock, isBackground);
  }

  /**
   * Waits until the node is ready, and connects to it.
   * @returns the node's id, and the ticket and transport for a client
   */
  async reach() {
    const { nodeId, warning, settings } = await this.opening.wait(() => this.#sharing.reach());
    if (warning !== undefined && this.#options.logger === undefined) process.emitWarning(warning, "AspenWarning");
    const silence = this.#options.shared === true ? reportedSilence(this.#options) : undefined;
    const openStream = (signal: AbortSignal) => this.#sharing.openStream(signal, silence);
    const local = await this.opening.repeat((call) => connectLocal(openStream, call, silence, this.#clock));
    const obstacle = (): AspenError | undefined => local.obstacle() ?? this.#sharing.obstacle;
    this.#grace = new NodeGrace(this.#start.settings.handOverMs ?? settings.handOverMs, this.#clock, this.failure);
    return { nodeId, route: { ...local, obstacle, cache: this.#cache, handlerGrace: this.#grace } };
  }

  /** Releases the node. Repeated calls share one stop. @param closeClient runs first, while the node still serves */
  stop(closeClient?: () => Promise<void>): Promise<void> {
    this.#stopping ??= this.#stop(closeClient);
    return this.#stopping;
  }

  async #stop(closeClient: (() => Promise<void>) | undefined): Promise<void> {
    this.#cache.close();
    this.upgrades.close();
    try {
      await closeClient?.();
    } finally {
      await this.#sharing.stop(this.#grace?.spentMs ?? 0);
    }
  }
}

/**
 * Warns when the process that runs a shared node stops answering. An application that only waits, for a lock or for
 * changes, has no call that could fail with that reason.
 */
function reportedSilence({ logger }: CheckedOptions): OwnerSilence {
  const warn = ({ message }: AspenError): void => {
    if (logger === undefined) process.emitWarning(message, "AspenWarning");
    else logger.log("warn", "the node of the directory does not answer", { reason: message });
  };
  return new OwnerSilence(warn, SILENCE_WARNING_MS);
}

function threadStartOf(options: CheckedOptions, directory: string): ThreadStart {
  const { listen, peers, announce, allowedOrigins, secret, voters = options.config?.voters } = options;
  // Another process adopts `config` when it shares the directory. These two settings stay with each process.
  const { handOverMs: configuredMs, voter: configuredVoter, ...config } = { ...options.config, voters };
  const { handOverMs = configuredMs, voter = configuredVoter } = options;
  for (const [name, value] of Object.entries({ ...config, handOverMs, voter })) {
    // Objects and functions are rejected here, because they may not survive being sent to the thread, which checks
    // everything else.
    if (Object(value) === value) throw wrongOpenCall(`options.config.${name} must be a number or a boolean`);
  }
  return {
    directory,
    settings: {
      ...options.backends,
      backends: options.backends.backends && modulePathOf(options.backends.backends),
      listen: listen.length > 0 && hasIp6() ? options.dualStackListen : listen,
      peers,
      announce,
      allowedOrigins,
      handOverMs,
      voter,
      config,
      secret: secret?.format(),
      backups: options.backups && { ...options.backups, to: absoluteDestination(options.backups.to) },
    },
    isShared: options.shared === true,
    isTakeover: false,
    hasLogger: options.logger !== undefined,
  };
}

/**
 * Makes the path of the module of backends absolute, so that a process with another working directory can take the node
 * over. The permission is checked here, because the node's thread is outside `--permission`.
 */
function modulePathOf(given: string): string {
  let path: string;
  try {
    path = given.startsWith("file:") ? fileURLToPath(given) : resolve(given);
  } catch (error) {
    throw wrongOpenCall(`options.backends names no file of this machine: ${String(error)}`);
  }
  if (!("permission" in process) || process.permission.has("fs.read", path)) return path;
  throw new AspenError("forbidden", `under --permission, options.backends needs --allow-fs-read=${path}`);
}

/** Makes a directory absolute. A URL, or text with a leading space, stays as it is for the node's thread to check. */
function absoluteDestination(to: string): string {
  return looksLikeUrl(to) || /^\s/.test(to) ? to : resolve(to);
}

/**
 * Reports a failed node to the application. The directory is released first, so that `onError` can open it again. An
 * error that `onError` throws ends the process.
 */
async function report(stop: () => Promise<void>, options: CheckedOptions, error: AspenError): Promise<void> {
  await stop().catch((cause: unknown) => logStopFailure(options, cause));
  if (options.onError === undefined) process.emitWarning(error);
  else options.onError(error);
}

/** Only logs an error during the stop, because the application must get the earlier failure that caused the stop. */
function logStopFailure({ logger }: CheckedOptions, cause: unknown): void {
  logger?.log("error", "the node did not stop in good order", { reason: String(cause) });
}
