import type { ClientNamespace } from "@aspenjs/coordination";
import type { ReadConsistency } from "@aspenjs/kv";
import { assertKnownOptions, assertReadOptions } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";
import { namespacePrefix } from "@aspenjs/store-kit";
import { enqueueCall } from "./call-queue.ts";
import { Lazy } from "./lazy.ts";

/** The result of `open`, `connect` or `openMemory`, or one of its namespaces. No adapter closes it. */
export type AdapterClient = Pick<ClientNamespace, "namespace">;

/**
 * A client, a promise of one, or a function that returns either. An adapter calls the function at its first use, and again after a
 * failure. Until there is a client, each call of the adapter rejects with the reason.
 */
export type ClientSource =
  | AdapterClient
  | PromiseLike<AdapterClient>
  | (() => AdapterClient | PromiseLike<AdapterClient>);

/** The option of every adapter that takes a client. */
export interface AdapterOptions {
  /** The namespace for the adapter's keys. It must hold no other keys. Each adapter has its own default. */
  readonly namespace?: string;
}

/**
 * Returns the option `consistency` of a cache, checked when the application starts.
 * @throws AspenError `invalid_request`
 */
export function consistencyOf({
  consistency,
}: {
  readonly consistency?: ReadConsistency;
}): ReadConsistency | undefined {
  if (consistency !== undefined) assertReadOptions({ consistency });
  return consistency;
}

/**
 * Returns the adapter's namespace. The arguments are checked at once, but the client is not opened yet.
 * @throws AspenError `invalid_request`
 */
export function lazyNamespaceOf(
  source: ClientSource,
  options: AdapterOptions,
  byDefault: string,
  otherOptions: readonly string[] = [],
): Lazy<ClientNamespace> {
  const client = lazyClientOf(source);
  assertKnownOptions(options, ["namespace", ...otherOptions], `(aspen, { namespace: "${byDefault}" })`);
  const name = options.namespace ?? byDefault;
  if (isClient(source)) return Lazy.of(source.namespace(name));
  // This call only validates the name, so that a wrong name fails when the application starts, not at its first request.
  namespacePrefix(name);
  return client.map((opened) => opened.namespace(name));
}

/**
 * Like `lazyNamespaceOf`, but each use waits in a queue until the client has room for it. This suits short calls of
 * which a library may start any number at once.
 */
export function queuedNamespaceOf(...given: Parameters<typeof lazyNamespaceOf>): Lazy<ClientNamespace> {
  return lazyNamespaceOf(...given).through(enqueueCall);
}

/** Turns any accepted form of a client into a lazy client. @throws AspenError `invalid_request` */
export function lazyClientOf(source: ClientSource): Lazy<AdapterClient> {
  if (isClient(source)) return Lazy.of(source);
  // The client serves all requests, so it must not be opened in the asynchronous context of the first request.
  if (typeof source === "function") return Lazy.from(bindToContext(async () => checked(await source())));
  if (typeof source?.then !== "function") throw refusalOfClient();
  const opening = Promise.resolve(source).then(checked);
  // Prevents an unhandled rejection: each call of the adapter reports the failure, but the first may come much later.
  opening.catch(() => {});
  return Lazy.from(() => opening);
}

export function isClient(value: unknown): value is AdapterClient {
  // A typed view has namespaces too, but they have its codec and its consistency.
  return (
    typeof (value as Partial<AdapterClient> | undefined)?.namespace === "function" && !("codec" in (value as object))
  );
}

function checked(client: AdapterClient): AdapterClient {
  if (isClient(client)) return client;
  throw refusalOfClient();
}

function refusalOfClient(): AspenError {
  return new AspenError(
    "invalid_request",
    "the first argument must be the client itself, as from open(…) or connect(), its promise, or a function that returns either",
  );
}

export function warn(error: unknown): void {
  globalThis.console.warn("aspen: an adapter failed:", error);
}
