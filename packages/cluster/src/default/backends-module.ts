/**
 * Loads the module that the option `backends` of `open` and of `aspen-node` names. The module exports the factories that
 * `NodeBuilder.withLogStore` and `NodeBuilder.withTransport` take.
 *
 * The module has its own copy of Aspen's classes, because the node runs from a bundle. So its results are checked by
 * their members, and never by their class. Only `AspenError` recognizes the instances of other copies.
 */
import { stat } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { AspenError } from "@aspenjs/runtime";
import { isError, withMethods } from "@aspenjs/runtime/internal";
import { ifPresent } from "@aspenjs/runtime/internal/fs";
import { readIdentity } from "@aspenjs/transport/libp2p";
import type { OpenLogStore } from "./open-log.ts";
import type { CreateTransport, NodeBuilder } from "./open-parts.ts";

/** The parts that a module replaces. For a part that is `undefined`, the node uses the built-in one. */
export interface OwnBackends {
  readonly logStore?: OpenLogStore | undefined;
  readonly transport?: CreateTransport | undefined;
}

const NAMES: readonly string[] = ["logStore", "transport"] satisfies (keyof OwnBackends)[];
/** The names that compilers and Node.js add to a module in CommonJS. */
const INTEROP_NAMES: readonly string[] = ["__esModule", "module.exports"];
const RULE = "a module of backends exports the function logStore, the function transport or both, and nothing else";

const A_LOG_STORE = withMethods("a LogStore", "append", "read", "termRuns", "purge", "reset", "verify", "close");
const A_TRANSPORT = withMethods(
  "a Transport",
  ...["start", "stop", "handle", "connect", "probe", "setDesiredPeers", "disconnect", "onPeerEvent"],
  ...["send", "request", "openStream"],
);

/**
 * Imports a module of backends. Every other export is rejected, because a misspelt `logStore` would otherwise give a new
 * node the built-in log for good.
 * @param path an absolute path
 * @throws AspenError `invalid_request` if the module is missing, throws, or has other exports
 */
export async function loadBackends(path: string): Promise<OwnBackends> {
  const exported = exportsOf(await importFile(path));
  const names = Object.keys(exported).filter((name) => !INTEROP_NAMES.includes(name));
  const unknown = names.filter((name) => !NAMES.includes(name));
  if (names.length === 0 || unknown.length > 0) {
    throw new AspenError("invalid_request", `${path} exports ${unknown.join(", ") || "nothing"}; ${RULE}`);
  }
  const wrong = names.find((name) => exported[name] !== undefined && typeof exported[name] !== "function");
  if (wrong !== undefined) throw new AspenError("invalid_request", `${wrong} of ${path} is not a function; ${RULE}`);
  const { logStore, transport } = exported as OwnBackends;
  return {
    logStore: logStore && checkedLogStore(logStore, `logStore of ${path}`),
    transport: transport && checkedTransport(transport, `transport of ${path}`),
  };
}

export function withBackends(builder: NodeBuilder, { logStore, transport }: OwnBackends): NodeBuilder {
  if (logStore !== undefined) builder.withLogStore(logStore);
  return transport === undefined ? builder : builder.withTransport(transport);
}

async function importFile(path: string): Promise<Record<string, unknown>> {
  const url = pathToFileURL(path).href;
  try {
    if ((await ifPresent(stat(path)))?.isFile() === true) {
      return (await import(/* webpackIgnore: true */ /* @vite-ignore */ url)) as Record<string, unknown>;
    }
  } catch (cause) {
    throw new AspenError("invalid_request", `the backends in ${path} cannot be loaded: ${textOf(cause)}`, { cause });
  }
  const rule = "give the module's path with its extension; a relative path starts at the working directory";
  throw new AspenError("invalid_request", `the backends cannot be loaded, because there is no file ${path}; ${rule}`);
}

/** Counts the fields of a default export as exports, because a module in CommonJS has them only there. */
function exportsOf(namespace: Record<string, unknown>): Record<string, unknown> {
  const { default: fields, ...named } = namespace;
  return typeof fields === "object" ? { ...fields, ...named } : namespace;
}

function checkedLogStore(open: OpenLogStore, name: string): OpenLogStore {
  return async (context) => {
    const { dataDirectory, mustExist } = context;
    const advice = mustExist ? `. The node in ${dataDirectory} has run before, and needs the log that it had then` : "";
    const store = await callFactory(() => open(context), name, advice);
    A_LOG_STORE(store, `the result of ${name}`);
    return store;
  };
}

function checkedTransport(create: CreateTransport, name: string): CreateTransport {
  return async (context) => {
    const { peerId } = readIdentity(context.privateKey);
    const transport = await callFactory(() => create(context), name, "");
    A_TRANSPORT(transport, `the result of ${name}`);
    if (transport.localPeerId === peerId) return transport;
    throw new AspenError("invalid_request", `${name} must use the peer id of context.privateKey, which is ${peerId}`);
  };
}

/** Names the factory in its errors. An error without a code becomes `unavailable`, so that a supervisor tries again. */
async function callFactory<Part>(create: () => Promise<Part>, name: string, advice: string): Promise<Part> {
  try {
    return await create();
  } catch (cause) {
    const code = cause instanceof AspenError ? cause.code : "unavailable";
    throw new AspenError(code, `${name} has failed: ${textOf(cause)}${advice}`, { cause });
  }
}

function textOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}
