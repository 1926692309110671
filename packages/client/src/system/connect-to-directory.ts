/** How the command line and the dashboard reach the node that a program runs in a data directory. */
import { AspenError } from "@aspenjs/api";
import type { FoundTicket } from "@aspenjs/protocol/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { connectLocal, dialDirectory } from "@aspenjs/transport/internal/system";
import type { AspenClient } from "../aspen-client.ts";
import { connectClient } from "../connect-client.ts";
import { limits } from "../limits.ts";

interface Options {
  readonly endpoint?: string | undefined;
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
}

/** @throws AspenError as `connectClient` does */
export async function connectToDirectory(directory: string, { endpoint, ...options }: Options): Promise<AspenClient> {
  const ports = { clock: createSystemClock(), random: createSystemRandom() };
  return connectClient({ ...options, ...ports, ...(await reach(directory, options)), ...(endpoint && { endpoint }) });
}

/** @throws AspenError */
export async function ticketOfDirectory(directory: string, options: Options = {}): Promise<FoundTicket> {
  const { transport, ticket } = await reach(directory, options);
  await transport.stop();
  return { text: ticket(), source: `--data-dir ${directory}` };
}

function reach(directory: string, { deadlineMs = limits.deadlineMsDefault, signal }: Options) {
  const openStream = async (dialing: AbortSignal) => {
    const socket = await dialDirectory(directory, dialing);
    if (socket !== undefined) return socket;
    const remedy = "Start it, name the directory of a running copy, or use a ticket for aspen-node";
    throw new AspenError("unavailable", `no program has opened ${directory}, or it has stopped. ${remedy}`);
  };
  return connectLocal(openStream, { deadlineMs, ...(signal && { signal }) });
}
