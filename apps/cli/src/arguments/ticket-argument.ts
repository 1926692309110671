import { takeTicket, type TicketEnvironment } from "@aspenjs/operator/internal/fs";
import type { Host } from "../terminal/host.ts";

/** The ways to pass a ticket, for the help text of each argument that takes one. */
export const TICKET_FORMS = "its text, @FILE, env:VARIABLE, or - for standard input";

/** The ticket that an argument holds or names. @throws UsageError */
export function readTicketOf({ host }: { readonly host: Host }, argument: string): Promise<string> {
  return takeTicket(argument, ticketEnvironment(host));
}

export function ticketEnvironment(host: Host): TicketEnvironment {
  return {
    variables: host.variables,
    // This is a getter because reading the working directory can fail, and only a ticket in a file needs it.
    get workingDirectory() {
      return host.workingDirectory;
    },
    input: () => {
      if (host.terminal.input.isTty) host.terminal.errors.show("Paste the ticket, then press Enter and Ctrl-D.\n");
      return host.terminal.input.chunks();
    },
  };
}
