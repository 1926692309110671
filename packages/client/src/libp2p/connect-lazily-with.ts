import { bindCallbacks } from "@aspenjs/runtime/internal";
import type { WriteFile } from "../backup/remote-backup.ts";
import type { Host } from "../lazy/host.ts";
import { createLazyClient, type LazyClient, type LazyOptions, type StartContext } from "../lazy/lazy-client.ts";
import { namesPeers, readOptions, type OptionsWithTicket } from "./connect-arguments.ts";
import { connectRoute, startTransport } from "./connect-with.ts";
import type { TicketSource } from "./renewed-ticket.ts";

/** The parts of `connectLazily` that differ between Node.js and a browser. */
interface Platform {
  readonly host: Host;
  readonly writeFile?: WriteFile;
  /** Connects by peers and the secret. The build for pages lacks it, because a page must never hold the secret. */
  readonly forPeers?: (options: OptionsWithTicket) => LazyOptions;
  /**
   * Finds the ticket and passes it to `use`. Errors of `use` get a hint about the ticket, such as where it came from.
   */
  readonly withTicket: <Result>(
    options: OptionsWithTicket,
    use: (ticket: string | TicketSource) => Promise<Result>,
  ) => Promise<Result>;
}

export function connectLazilyWith(
  parameters: readonly unknown[],
  { host, withTicket, forPeers, ...rest }: Platform,
): LazyClient {
  return createLazyClient(host, () => {
    // `createLazyClient` calls this callback at once, so the callbacks in the options are bound to the async context in
    // which `connectLazily` was called. If the options are invalid, the client's first call gets the error.
    const options = bindCallbacks(readOptions(parameters, "connectLazily"));
    if (forPeers !== undefined && namesPeers(options)) return forPeers(options);
    return {
      ...options,
      ...rest,
      start: (context) => withTicket(options, (ticket) => start(ticket, options, context)),
    };
  });
}

async function start(ticket: string | TicketSource, options: OptionsWithTicket, context: StartContext) {
  context.onWaiting("it waits for its ticket");
  return connectRoute(options, context, (signal) =>
    startTransport(ticket, { ...options, signal }, context.clock, context),
  );
}
