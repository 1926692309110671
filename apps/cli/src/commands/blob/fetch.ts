import { UsageError } from "@aspenjs/operator/internal";
import { decodeClientTicket } from "@aspenjs/protocol";
import { ticketError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { readTicketOf, TICKET_FORMS } from "../../arguments/ticket-argument.ts";
import { openBlob, openValue } from "../../content/remote-source.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { writeContent } from "./get.ts";

export function blobFetchCommand(): AspenCommand {
  return new AspenCommand("fetch")
    .summary("write the blob of a ticket")
    .description(
      'Writes the blob that a ticket of "aspen blob ticket" is for, as "aspen blob get" does. It works on any machine that\n' +
        "reaches a node, and needs nothing but the ticket.",
    )
    .argument("[ticket]", `a ticket from "aspen blob ticket": ${TICKET_FORMS} (default: the ticket in use)`)
    .argument("[file]", "the file or directory to write; - is standard output (default)", argParser(parsePath))
    .examples("aspen blob fetch aspenclient… film.mkv", [
      "aspen blob fetch @film.ticket film.mkv",
      "keeps the ticket out of the list of processes",
    ])
    .run(async (invocation, first: string | undefined, second: string | undefined) => {
      const hasTicket = first !== undefined && (second !== undefined || namesTicket(invocation, first));
      const file = hasTicket || first === undefined ? second : parsePath(first);
      const ticket = await (hasTicket ? readTicketOf(invocation, first) : invocation.findTicket());
      const key = sharedKey(ticket);
      return invocation.withTicket(ticket, invocation.options.endpoint, ({ store, blobs }) =>
        writeContent(invocation, file, async (options) => {
          const { entry } = await store.get({ key, omitLargeValues: true }, options);
          if (entry?.blob !== undefined) return openBlob(blobs, entry.blob.hash, options);
          const source = await openValue(store, { key }, options);
          if (source !== undefined) return source;
          throw new AspenError("not_found", "the blob of this ticket was removed");
        }),
      );
    });
}

/** Decides whether the only argument of `blob fetch` is the ticket, as opposed to the file to write. */
function namesTicket({ options }: Invocation, argument: string): boolean {
  if (/^\s*aspen[\w-]{40}/i.test(argument)) return true;
  return options.ticket === undefined && options.ticketFile === undefined && /^(-$|@|env:)/.test(argument);
}

/**
 * Returns the one key that the ticket of a blob may read. That key's value refers to the blob.
 * @throws UsageError if the ticket is not for one blob
 */
function sharedKey(ticket: string): string {
  const outcome = decodeClientTicket(ticket);
  if (outcome.kind === "refused") throw ticketError(outcome.reason);
  const [key, ...others] = outcome.ticket.keyPrefixes;
  if (key !== undefined && others.length === 0) return key;
  throw new UsageError('the ticket is not for one blob; use it with "aspen blob get HASH --ticket TICKET"');
}
