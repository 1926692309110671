import { createRequire } from "node:module";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import { ClusterSecret } from "@aspenjs/protocol";
import { reasonOf } from "@aspenjs/raft/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { bindCallbacks, bindToContext, outsideContext } from "@aspenjs/runtime/internal";
import { realDirectory, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { invalid, saveInitial } from "../arguments.ts";
import { openDirectory } from "../fs/directory.ts";
import { AdmissionGate } from "../group/admission.ts";
import { limits } from "../limits.ts";
import type { AnyMachine } from "../machine/user-state.ts";
import { startNode, type NodeDeps } from "../node.ts";
import type { Machine, Replicated, ReplicateOptions } from "../replicated.ts";
import { networkOf } from "./options.ts";

/**
 * Runs a state machine on this node, and keeps it the same as on its peers. Resolves when this node is up to date and
 * can accept commands, which may have to wait for other nodes.
 * @throws AspenError `invalid_request`, `conflict` (the directory is in use, or the machine does not fit the state),
 * `unauthorized` (the peers have another secret), `unavailable` (the port is taken), `corrupt`,
 * `unsupported` (a later format), `timeout`
 * @example
 * const apply = (count: number, by: number) => ({ state: count + by, result: count + by });
 * await using counter = await replicate({ initial: 0, apply }, { directory: "data" });
 * console.log(await counter.submit(1));
 */
export async function replicate<State, Command, Result = undefined>(
  machine: Machine<State, Command, Result>,
  options: ReplicateOptions,
): Promise<Replicated<State, Command, Result>> {
  assertNoSurplus<typeof replicate>("replicate", 2, arguments);
  const initial = saveInitial(machine as AnyMachine);
  const network = await networkOf(options);
  const boundMachine = bindMachine(machine as AnyMachine);
  const boundOptions = bindCallbacks(options);
  const node = await outsideContext(() => start(boundMachine, initial, network, boundOptions));
  return node as Replicated<State, Command, Result>;
}

/**
 * Binds the machine's functions to the async context of the `replicate` call. No single caller's context would fit,
 * because one turn of Raft applies the commands of many callers.
 */
function bindMachine(machine: AnyMachine): AnyMachine {
  const { version, initial, apply, save, load } = machine;
  return {
    initial,
    ...(version !== undefined && { version }),
    apply: bindToContext(apply.bind(machine)),
    ...(save && load && { save: bindToContext(save.bind(machine)), load: bindToContext(load.bind(machine)) }),
  };
}

async function start(
  machine: AnyMachine,
  initial: Uint8Array,
  { listen, peers, secret }: Awaited<ReturnType<typeof networkOf>>,
  options: ReplicateOptions,
): Promise<Replicated<unknown, unknown, unknown>> {
  if (listen.length > 0) prepareBundle();
  const path = realDirectory(options.directory);
  const { logger = SILENT_LOGGER } = options;
  const ports = { clock: createSystemClock(), random: createSystemRandom(), logger, gate: new AdmissionGate() };
  const admissionKey = (secret ?? ClusterSecret.generate(ports.random)).admissionKey();
  try {
    const directory = await openDirectory(path, peers, logger);
    const transport = await createLibp2pTransport({ ...ports, listen, privateKey: directory.privateKey }).catch(
      async (error: unknown) => {
        await directory.release();
        throw error;
      },
    );
    const deps = {
      ...ports,
      ...directory,
      machine,
      initial,
      acceptChangedOutcomes: options.acceptChangedOutcomes,
      transport,
      admissionKey,
      peers,
      ...reporters(path, options),
    };
    return await startNode(deps, options);
  } catch (error) {
    throw withRemedy(error, path, options);
  }
}

/**
 * Defines a global `require` if this package was bundled into an ES module. libp2p's CommonJS dependencies require
 * modules of Node.js, and in such a bundle esbuild expects a global for that.
 */
function prepareBundle(): void {
  // The URL may be undefined, because a CommonJS bundle has no `import.meta`.
  const { url } = import.meta as Partial<ImportMeta>;
  const isBundled =
    url !== undefined && !/\/(@aspenjs|packages)\/replicate\/(src|dist)\/|\/aspen\/dist\/chunks\//.test(url);
  if (isBundled && !("require" in globalThis)) Object.assign(globalThis, { require: createRequire(url) });
}

function reporters(path: string, options: ReplicateOptions): Pick<NodeDeps, "onError" | "onWaiting"> {
  const warn = (message: string) => process.emitWarning(`replicate in ${path}: ${message}`, "AspenWarning");
  const { onWaiting, logger, onError = ({ message }) => warn(message) } = options;
  let lastReason = "";
  return {
    // The callback runs in a microtask, so that what it throws is an uncaught exception, as with an event listener, and
    // does not reach Raft.
    onError: (error) => queueMicrotask(() => onError(error)),
    onWaiting: (reason, waitedMs) => {
      const isUnheard = onWaiting === undefined && logger === undefined;
      if (isUnheard && waitedMs === limits.startWarningMs) warn(`still waiting. ${reason}`);
      if (reason === lastReason) return;
      lastReason = reason;
      logger?.log("info", "waiting for the group", { reason });
      onWaiting?.(reason);
    },
  };
}

function withRemedy(error: unknown, path: string, { listen }: ReplicateOptions): unknown {
  if (!(error instanceof AspenError)) {
    return systemErrorCode(error) === ""
      ? error
      : invalid(`${path} cannot be used as a directory: ${reasonOf(error)}`, error);
  }
  const { code, message, cause } = error;
  if (code === "unavailable") {
    return new AspenError(code, `cannot listen at ${String(listen)}: use a free port and an address of this machine`, {
      cause,
    });
  }
  if (code !== "corrupt") return error;
  const remedy =
    listen === undefined
      ? `Restore ${path} from a copy, after you have moved it aside: the commands since that copy are lost`
      : `If a majority of the nodes is intact, move ${path} aside and start again: this node then gets the state from them, ` +
        "and loses nothing. Otherwise keep it, because it may have the only copy of some commands";
  return new AspenError(code, `${message}. ${remedy}`, { cause });
}
