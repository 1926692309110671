import { resolve } from "node:path";
import {
  createLazyClient,
  defineStartedProperty,
  processHost,
  writeFileOnDemand,
  type StartContext,
} from "@aspenjs/client/internal/lazy";
import type { LazyClient } from "@aspenjs/client/libp2p";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import type { Logger } from "@aspenjs/runtime";
import { bindCallbacks } from "@aspenjs/runtime/internal";
import { checkOptions, type CheckedOptions } from "./open-options.ts";
import { loadNodeCode, type open } from "./open.ts";
import type { BackgroundNode, KnownDirectory } from "./system/attach-client.ts";
import { assertUpgrade, rejectUpgrade } from "./system/upgrade-event.ts";

/**
 * How long a WebSocket request waits for the node to start. Then it gets status 503, and the browser's client tries
 * again.
 */
const UPGRADE_WAIT_MS = 5_000;

/**
 * Returns at once a client that starts its node at its first call, as `open` does. If that fails, also for a wrong option, the calls
 * that wait get the error, and the next one tries again.
 *
 * It keeps the process alive only while it has work. When the process has nothing left to do, the node stops as at `close`.
 * `nodeId` and `clusterId` throw until the node has started.
 * @example
 * export const aspen = openLazily({ directory: "data", shared: true });
 * export const mails = aspen.queue("mails");
 */
export function openLazily(
  options: Parameters<typeof open>[0],
): LazyClient & Pick<Awaited<ReturnType<typeof open>>, "nodeId" | "handleUpgrade"> {
  const given = arguments;
  let logger: Logger | undefined;
  let node: BackgroundNode | undefined;
  const client = createLazyClient(processHost(), () => {
    assertNoSurplus<typeof openLazily>("openLazily", 1, given);
    // `createLazyClient` calls this callback at once, so the callbacks in the options are bound to the async context in
    // which `openLazily` was called. If the options are invalid, the client's first call gets the error.
    const checked = bindCallbacks(checkOptions(options));
    const { callDeadlineMs: deadlineMs } = checked;
    // The application may change its working directory before the first call.
    const startNode = starterOf({ ...checked, directory: resolve(checked.directory) });
    logger = checked.logger;
    return {
      ...(logger && { logger: logger.child({ part: "client" }) }),
      ...(deadlineMs === undefined ? {} : { deadlineMs }),
      tracing: checked.tracing,
      isLocal: true,
      writeFile: writeFileOnDemand,
      start: async (context) => (node = await startNode(context)),
    };
  });
  const handleUpgrade = (request: object, socket: object, head: Uint8Array, ...surplus: unknown[]): void => {
    assertUpgrade(socket, request, head, surplus);
    socket.on("error", (error) => logger?.log("debug", "a WebSocket has broken", { reason: error.message }));
    client.ready({ deadlineMs: UPGRADE_WAIT_MS }).then(
      () => node?.handleUpgrade(request, socket, head),
      (error: unknown) => {
        logger?.log("warn", "a WebSocket cannot be passed to the node", { reason: String(error) });
        rejectUpgrade(socket);
      },
    );
  };
  const known = Object.assign(client, { nodeId: 0, handleUpgrade });
  defineStartedProperty(known, "nodeId", () => node?.nodeId);
  return known;
}

function starterOf(options: CheckedOptions): (context: StartContext) => Promise<BackgroundNode> {
  let known: KnownDirectory | undefined;
  return async (context) => {
    context.onWaiting("the node is starting");
    const code = await loadNodeCode();
    known ??= new code.KnownDirectory(options.directory);
    return code.attachLazyClient(options, known, context);
  };
}
