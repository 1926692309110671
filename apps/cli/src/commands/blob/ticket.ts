import { parseDuration } from "@aspenjs/operator/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { printTicket } from "../cluster/secrets/ticket.ts";
import { resolveBlob } from "./blob-arguments.ts";

export function blobTicketCommand(): AspenCommand {
  return new AspenCommand("ticket")
    .summary("issue a ticket for one blob")
    .description(
      "Issues a ticket that can read this blob and nothing else. The blob stays as long as the ticket is valid. Needs an\n" +
        'admin ticket, and cannot outlive it. "aspen cluster ticket --revoke" ends it.',
    )
    .argument("<blob>", "its hash or tag")
    .option("--ttl <duration>", "lifetime of the ticket, such as 24h (default: unlimited)", argParser(parseDuration))
    .examples("aspen blob ticket films/1 --ttl 24h", ["aspen blob fetch TICKET film.mkv", "on another machine"])
    .run(async (invocation, text: string, { ttl }: { readonly ttl?: number }) => {
      const ticket = await invocation.withClient(async ({ blobs }) => {
        const hash = await resolveBlob(blobs, text);
        return blobs.ticket(hash, ttl === undefined ? {} : { ttlMs: ttl });
      });
      return printTicket(invocation, ticket);
    });
}
