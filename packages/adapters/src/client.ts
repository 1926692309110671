import { assertKnownOptions } from "@aspenjs/api/internal";
import type { ClientNamespace } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";

/** The result of `open`, `connect` or `openMemory`, or one of its namespaces. No adapter closes it. */
export type AdapterClient = Pick<ClientNamespace, "namespace">;

/** The option of every adapter that takes a client. */
export interface AdapterOptions {
  /** The namespace for the adapter's keys. It must hold no others. Each adapter has its own default. */
  readonly namespace?: string;
}

/** Checks the arguments of an adapter, in which options for Redis may be left. @throws AspenError `invalid_request` */
export function namespaceOf(
  client: AdapterClient,
  options: AdapterOptions,
  byDefault: string,
  otherOptions: readonly string[] = [],
): ClientNamespace {
  if (typeof client?.namespace !== "function") {
    throw new AspenError(
      "invalid_request",
      "the first argument must be the client itself, as from await open(…) or await connect()",
    );
  }
  assertKnownOptions(options, ["namespace", ...otherOptions], `(aspen, { namespace: "${byDefault}" })`);
  return client.namespace(options.namespace ?? byDefault);
}

export function warn(error: unknown): void {
  globalThis.console.warn("aspen: an adapter failed:", error);
}
