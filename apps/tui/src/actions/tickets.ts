/** The dialogs that issue and revoke tickets. */
import { parseDuration, UsageError } from "@aspenjs/operator/internal";
import type { TicketAccess } from "@aspenjs/protocol";
import { TICKET_ACCESSES, ticketPrefixesOf } from "@aspenjs/protocol/internal";
import type { Dialog } from "../state/dialog.ts";
import { ticketCodeLines } from "../view/qr-code.ts";

interface TicketRequest {
  readonly access: TicketAccess | "join";
  /** `undefined` for all keys. */
  readonly keyPrefixes: readonly string[] | undefined;
  readonly ttlMs: number | undefined;
}

export function issueTicketDialog(): Dialog {
  return {
    title: "Issue a ticket",
    fields: [
      { name: "access", label: "Access", initial: "read", hint: "read, write, admin, or join for a new node" },
      { name: "prefixes", label: "Key prefixes", hint: "such as app/ users/ada/; empty for every key" },
      { name: "ttl", label: "Lifetime", initial: "24h", hint: "such as 30m, 24h or 7d; empty: it does not expire" },
    ],
    review: (values) => {
      const { access, keyPrefixes, ttlMs } = requestOf(values);
      if (access === "join") {
        return {
          lines: [
            "A join ticket makes a node a member. It contains the cluster secret: its holder has full access.",
            "It is shown on this screen.",
          ],
          proof: "join",
        };
      }
      const keys = keyPrefixes === undefined ? "every key" : `keys that start with ${keyPrefixes.join(" or ")}`;
      const time = ttlMs === undefined ? "It does not expire." : `It expires after ${values["ttl"]?.trim()}.`;
      return {
        lines: [`The holder of the ticket gets ${access} access to ${keys}. ${time}`, "It is shown on this screen."],
      };
    },
    act: async (values, { cluster, options }) => {
      const { access, keyPrefixes, ttlMs } = requestOf(values);
      const { client } = cluster;
      const limits = { ...(keyPrefixes && { keyPrefixes }), ...(ttlMs === undefined ? {} : { ttlMs }) };
      const ticket =
        access === "join"
          ? await client.joinTicket(options)
          : await client.issueTicket({ access, ...limits, ...options });
      const notes = [access === "join" ? "Keep it secret: it contains the cluster secret." : "Keep it secret."];
      return {
        kind: "page",
        page: { title: `A ticket with ${access} access`, notes, text: ticket, code: ticketCodeLines(ticket) },
      };
    },
  };
}

export function revokeTicketDialog(): Dialog {
  return {
    title: "Revoke a ticket",
    fields: [{ name: "ticket", label: "Ticket", hint: "its text, or its ID of 32 hex digits" }],
    review: ({ ticket = "" }) => {
      if (ticket.trim() === "") throw new UsageError("paste the ticket to revoke, or its ID");
      return {
        lines: [
          "Every node refuses the ticket from now on, and ends connections that use it. This cannot be undone.",
          "The tickets that were issued with it end too.",
        ],
      };
    },
    act: async ({ ticket = "" }, { cluster, options }) => {
      await cluster.client.revokeTicket(ticket.replaceAll(/\s/g, ""), options);
      return { kind: "done", text: "the ticket is revoked" };
    },
  };
}

function requestOf({ access = "", prefixes = "", ttl = "" }: Readonly<Record<string, string>>): TicketRequest {
  const chosen = ([...TICKET_ACCESSES, "join"] as const).find((candidate) => candidate === access.trim());
  if (chosen === undefined) throw new UsageError(`the access is one of ${TICKET_ACCESSES.join(", ")} or join`);
  const keyPrefixes = prefixes.match(/\S+/g) ?? undefined;
  if (chosen === "join" && keyPrefixes !== undefined) throw new UsageError("a join ticket cannot have key prefixes");
  return {
    access: chosen,
    keyPrefixes: keyPrefixes && ticketPrefixesOf(keyPrefixes),
    ttlMs: ttl.trim() === "" ? undefined : parseDuration(ttl.trim()),
  };
}
