/** How the command line and the dashboard reach the node that an application runs in a data directory. */
import type { FoundTicket } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { connectLocal, dialDirectory, OwnerSilence, readLine, writeLine } from "@aspenjs/transport/internal/system";
import type { CoreClient } from "../aspen-client.ts";
import { connectCoreClient } from "../connect-client.ts";
import { limits } from "../limits.ts";

const REASON_MS = 1_000;

interface Options {
  readonly endpoint?: string | undefined;
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
}

/** Connects to the node of a data directory over its local socket. @throws AspenError as `connectClient` does */
export async function connectToDirectory(directory: string, { endpoint, ...options }: Options): Promise<CoreClient> {
  const ports = { clock: createSystemClock(), random: createSystemRandom() };
  return connectCoreClient({
    ...options,
    ...ports,
    ...(await keySet(directory, options)),
    ...(endpoint && { endpoint }),
  });
}

/** Gets a client ticket from the node of a data directory. @throws AspenError */
export async function ticketOfDirectory(directory: string, options: Options = {}): Promise<FoundTicket> {
  const { transport, ticket } = await keySet(directory, options);
  await transport.stop();
  return { text: ticket(), source: `--data-dir ${directory}` };
}

async function keySet(directory: string, { deadlineMs = limits.deadlineMsDefault, signal }: Options) {
  const silence = new OwnerSilence();
  const openStream = async (dialing: AbortSignal) => {
    const socket = await dialDirectory(directory, dialing, silence);
    if (socket !== undefined) return socket;
    const remedy =
      "A node of NodeBuilder, or of aspen-node without backends, may be running there, but it can only be reached with a ticket. " +
      "Use one, start the program, or name the directory of a running instance";
    throw new AspenError("unavailable", `no program has opened ${directory} with open(), or it has stopped. ${remedy}`);
  };
  try {
    return await connectLocal(openStream, { deadlineMs, ...(signal && { signal }) }, silence);
  } catch (error) {
    if (!AspenError.isCode(error, "timeout") || signal?.aborted === true) throw error;
    const reason = await waitingReason(directory);
    if (reason === undefined) throw error;
    throw new AspenError("timeout", `the node in ${directory} is not ready: ${reason}`, { cause: error });
  }
}

/**
 * Asks a starting node what it waits for. It answers that even before `open` has resolved, when it serves no client
 * yet.
 * @throws AspenError
 */
async function waitingReason(directory: string): Promise<string | undefined> {
  const signal = AbortSignal.timeout(REASON_MS);
  const socket = await dialDirectory(directory, signal);
  if (socket === undefined) return undefined;
  writeLine(socket, {});
  const { reason } = (await readLine(socket, signal)) as { readonly reason?: string };
  socket.destroy();
  return reason;
}
