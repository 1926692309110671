/**
 * The first of six steps from `open` to a running node. The first four run in the application's thread.
 *
 * 1. This file checks the options, and loads the code of the other steps.
 * 2. `system/attach-client.ts` adds the client, and waits until the cluster answers.
 * 3. `system/directory-sharing.ts` decides whether to run the node or to use the node of another process.
 * 4. `system/thread-handle.ts` starts a worker thread, and turns its messages into events.
 * 5. `system/node-thread.ts` runs in that thread. It starts and stops the node, and serves local connections.
 * 6. `system/apply-settings.ts` translates the options for `NodeBuilder` of `@aspenjs/cluster`, which opens the node.
 */
import type { AspenClient } from "@aspenjs/client";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import type { Logger, LogLevel } from "@aspenjs/runtime";
import { bindCallbacks, outsideContext } from "@aspenjs/runtime/internal";
import { checkOptions, type OpenOptions } from "./open-options.ts";
import type * as AttachClient from "./system/attach-client.ts";

/**
 * Starts a node in a thread of this process, and returns its client once the cluster can be used. Alone, the node needs
 * no secret and opens no port. With `listen`, `peers` and `secret`, it forms a cluster with the other instances of the
 * application.
 *
 * The node keeps the process running. `close` stops it and releases the directory. `nodeId` is the id of the node in
 * this process.
 * @throws AspenError `invalid_request` for wrong options; `conflict` if the directory or a clone of it is in use, or
 * `peers` names another cluster; `unauthorized` if all other nodes have another secret; `timeout`, which says what was
 * missing; `corrupt`, `disk_full` or `forbidden` if the directory cannot be used
 * @example
 * await using aspen = await open({ directory: "data" });
 */
export async function open(
  options: Omit<OpenOptions, "logger"> & {
    /** Receives the node's log. `console` and a pino logger work too. */
    readonly logger?: Logger | Record<LogLevel, (...parts: never[]) => void> | undefined;
  },
): Promise<
  AspenClient & {
    readonly nodeId: number;
    /**
     * Passes a WebSocket request of your HTTP server to the node. Call it in the `upgrade` event, and give the server's
     * URL as `announce`.
     */
    readonly handleUpgrade: (request: { readonly headers: object }, socket: object, head: Uint8Array) => void;
  }
> {
  assertNoSurplus<typeof open>("open", 1, arguments);
  const checked = bindCallbacks(checkOptions(options));
  // This leaves the caller's AsyncLocalStorage context, because the thread, its ports and even the loaded modules would
  // keep it alive.
  return outsideContext(async () => (await loadNodeCode()).attachClient(checked));
}

/** Loads the code that runs a node. It is imported on demand, so that importing the package stays fast. */
export function loadNodeCode(): Promise<typeof AttachClient> {
  return import("./system/attach-client.ts");
}
