/** `connect({ peers, secret })` and its lazy form. No module for pages imports this one. */
import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import { nodeOptionShapes, parseNodeAddress, readOption, secretOf } from "@aspenjs/protocol/internal";
import type { AspenError } from "@aspenjs/runtime";
import { bindCallbacks, outsideContext } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { resolveMember } from "@aspenjs/transport/internal/system";
import type { CoreClient } from "../aspen-client.ts";
import { deadlineOf } from "../calls/pending-call.ts";
import { connectCoreClient } from "../connect-client.ts";
import { ClusterTracker } from "../tracking/cluster-tracker.ts";
import type { LazyOptions } from "../lazy/lazy-client.ts";
import { limits } from "../limits.ts";
import { processHost } from "../system/process-host.ts";
import { writeFileOnDemand as writeFile } from "../system/write-file.ts";
import type { OptionsWithTicket } from "./connect-arguments.ts";
import { connectRoute, startedTransport } from "./connect-with.ts";

const EXAMPLE = 'connect({ peers: ["app:7600"], secret: process.env.ASPEN_SECRET })';
const PEERS_MAX = 64;

export async function connectToPeers(given: OptionsWithTicket): Promise<CoreClient> {
  const options = clientOptionsOf(bindCallbacks(given));
  const { tracker, signal } = options;
  const clock = createSystemClock();
  const route = await outsideContext(async () =>
    tracker.start(await startedTransport(options, clock), { clock, signal }),
  );
  const client = await connectCoreClient({
    ...options,
    ...route,
    clock,
    random: createSystemRandom(),
    ownsTransport: true,
  });
  return Object.defineProperty(client, "clusterId", { get: () => tracker.clusterId });
}

export function lazyOptionsForPeers(given: OptionsWithTicket): LazyOptions {
  const options = clientOptionsOf(given);
  return {
    ...options,
    start: (context) =>
      connectRoute(options, context, async (signal) => {
        context.onWaiting("it looks for its peers");
        return options.tracker.start(await startedTransport(options, context.clock, context), { ...context, signal });
      }),
  };
}

/**
 * Checks the options, and replaces `peers` and `secret` with a tracker that finds the cluster and reconnects after a
 * restore.
 * @throws AspenError `invalid_request`
 */
function clientOptionsOf({ peers, secret, ...options }: OptionsWithTicket) {
  for (const name of ["ticket", "endpoint", "nearest", "transport"] as const) {
    if (options[name] !== undefined) {
      throw wrongCall(`give options.${name}, or peers and secret, but not both`, EXAMPLE);
    }
  }
  assertKnownOptions({ peers, secret }, nodeOptionShapes(PEERS_MAX), EXAMPLE);
  if (peers === undefined || peers.length === 0) throw missing("peers");
  if (secret === undefined) throw missing("secret");
  deadlineOf(options, limits.deadlineMsDefault);
  const { logger, deadlineMs } = options;
  const host = processHost();
  const tracker = new ClusterTracker({
    peers: readOption("peers", EXAMPLE, () => [...new Set(peers.map((peer) => parseNodeAddress(peer.trim())))]),
    secret: readOption("secret", EXAMPLE, () => secretOf(secret)),
    resolve: resolveMember,
    deadlineMs,
    clock: host.backgroundClock,
    random: createSystemRandom(),
    warn: (error) => (logger === undefined ? host.warn(error) : logger.log("warn", error.message, { error })),
  });
  return { ...options, tracker, writeFile };
}

function missing(name: string): AspenError {
  return wrongCall(`options.${name} is missing; give the same as to open, and check its environment variable`, EXAMPLE);
}
