import { AspenError, type Logger } from "@aspenjs/api";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createClientTransport } from "@aspenjs/transport/client";
import type { AspenClient } from "../aspen-client.ts";
import { connectClient } from "../connect-client.ts";

/** Which nodes a client uses, and how long it waits for them. */
export interface ConnectOptions {
  /** For connecting, and for every call that has no deadline of its own. Default 10,000. */
  readonly deadlineMs?: number;
  /** Aborts connecting. Later calls have their own signals. */
  readonly signal?: AbortSignal;
  /** The only address to use. The node there answers reads itself, and hints about a leader elsewhere are not followed. */
  readonly endpoint?: string;
  readonly logger?: Logger;
}

/** The client listens nowhere, so only nodes that it has dialed can reach it. */
const GATE = { mayConnect: () => true, mayUse: () => true };

/**
 * Connects to the cluster of a client ticket, over TLS or libp2p. `close` ends all connections.
 * @param ticket may come from a variable that is not set, which is refused
 * @throws AspenError as `connectClient` does
 * @example
 * const client = await connect(ticket);
 * await client.withCodec(text()).put({ key: "greeting", value: "hello" });
 * await client.close();
 */
export async function connect(ticket: string | undefined, options: ConnectOptions = {}): Promise<AspenClient> {
  if (ticket === undefined || ticket.trim() === "") {
    throw new AspenError("invalid_request", 'there is no ticket; "aspen cluster ticket" prints one');
  }
  const clock = createSystemClock();
  const random = createSystemRandom();
  const { logger } = options;
  const logging = logger === undefined ? {} : { logger };
  const transport = await createClientTransport({ gate: GATE, clock, random, ...logging });
  await transport.start();
  return connectClient({ ...options, ticket, transport, clock, random, ownsTransport: true });
}
