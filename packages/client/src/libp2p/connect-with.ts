import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createClientTransport } from "@aspenjs/transport/client";
import type { AspenClient } from "../aspen-client.ts";
import type { WriteFile } from "../backup/remote-backup.ts";
import { connectClient } from "../connect-client.ts";
import type { ConnectOptions } from "./connect-arguments.ts";
import { RenewedTicket, type TicketSource } from "./renewed-ticket.ts";

/** The client listens nowhere, so only nodes that it has dialed can reach it. */
const GATE = { mayConnect: () => true, mayUse: () => true };

/** A client with a transport of its own. The export condition `browser` selects the transport over WebSockets. */
export async function connectWith(
  ticket: string | TicketSource,
  options: ConnectOptions & { readonly writeFile?: WriteFile },
): Promise<AspenClient> {
  const clock = createSystemClock();
  const random = createSystemRandom();
  const { logger } = options;
  const logging = logger === undefined ? {} : { logger };
  const given = typeof ticket === "string" ? ticket : await RenewedTicket.fetch(ticket, clock, options);
  const transport = await createClientTransport({ gate: GATE, clock, random, ...logging });
  await transport.start();
  const access =
    typeof given === "string"
      ? { ticket: given, transport }
      : { ticket: () => given.text, transport: given.renewingOn(transport) };
  return connectClient({ ...options, ...access, clock, random, ownsTransport: true });
}
