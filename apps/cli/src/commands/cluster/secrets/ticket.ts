import { resolve } from "node:path";
import { parseDuration, printable, UsageError } from "@aspenjs/operator/internal";
import { readNodeFile } from "@aspenjs/operator/internal/fs";
import { decodeClientTicket, decodeJoinTicket, ticketKindOf, type TicketAccess } from "@aspenjs/protocol";
import { TICKET_ACCESSES, ticketError } from "@aspenjs/protocol/internal";
import { Option } from "commander";
import { withoutToken } from "@aspenjs/runtime/internal";
import { argParser, prefixParser, repeatableArgParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { readSecretArgument } from "../../../arguments/secret-argument.ts";
import { readTicketOf, TICKET_FORMS } from "../../../arguments/ticket-argument.ts";
import { mintTicket } from "../../../admin-ticket.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import { refuseOptions } from "../../../invocation/unused-options.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import type { Report } from "../../../output/report.ts";
import { formatFields } from "../../../output/table.ts";
import { revokeInCluster } from "../../doc/revoke.ts";

interface TicketOptions {
  readonly access: TicketAccess;
  readonly prefix?: readonly string[];
  readonly ttl?: number;
  readonly join?: boolean;
  readonly decode?: boolean;
  readonly revoke?: boolean;
  readonly secretFile?: string;
  readonly nodeFile?: readonly string[];
}

const ISSUE_OPTIONS = ["access", "prefix", "ttl"];
const DOCUMENT_TICKET = "aspendoc";
const DESCRIPTION =
  "Issues a client ticket or a join ticket, or revokes the ticket of a client, blob or document; this requires an admin\n" +
  "ticket. A ticket cannot outlive the one that issues it: revoking a ticket also revokes those that were issued with it.\n" +
  "--decode prints the contents of a ticket without connecting to the cluster.";

export function clusterTicketCommand(): AspenCommand {
  return new AspenCommand("ticket")
    .summary("issue, decode or revoke tickets")
    .description(DESCRIPTION)
    .argument(
      "[text]",
      `with --decode, a ticket (default: the ticket in use); with --revoke, a ticket or its ID: ${TICKET_FORMS}`,
    )
    .addOption(new Option("--access <access>", "what the ticket allows").choices(TICKET_ACCESSES).default("read"))
    .option(
      "--prefix <prefix...>",
      "restrict the ticket to keys with these prefixes, each ending in a separator such as /; for its holder, no other keys exist",
      prefixParser("omit --prefix to issue a ticket for all keys"),
    )
    .option("--ttl <duration>", "lifetime of the ticket, such as 24h (default: unlimited)", argParser(parseDuration))
    .addOption(
      new Option("--secret-file <file>", "sign the ticket with this cluster secret, without a connection")
        .argParser(argParser(parsePath))
        .conflicts(["join", "decode", "revoke"]),
    )
    .option(
      "--node-file <file...>",
      "with --secret-file, the node.json of nodes whose addresses the ticket contains (or use --endpoint)",
      repeatableArgParser(parsePath),
    )
    .addOption(
      new Option("--join", "issue a join ticket for a new node; IT CONTAINS THE CLUSTER SECRET").conflicts([
        ...ISSUE_OPTIONS,
        "decode",
      ]),
    )
    .addOption(new Option("--decode", "print the contents of a ticket").conflicts(ISSUE_OPTIONS))
    .addOption(
      new Option("--revoke", "revoke a ticket, and all that were issued with it").conflicts([
        ...ISSUE_OPTIONS,
        "join",
        "decode",
      ]),
    )
    .examples(
      "aspen cluster ticket --access write --prefix app/ --ttl 24h",
      ["aspen cluster ticket --access admin --secret-file cluster.secret --endpoint 10.0.0.1:7600", "without a ticket"],
      ["aspen cluster ticket --join > join.ticket", "for aspen-node --join-ticket-file"],
      ["aspen cluster ticket --decode", "the ticket in use"],
      ["aspen cluster ticket --revoke 000102030405060708090a0b0c0d0e0f", "by ID, as printed by --decode"],
    )
    .run(async (invocation, text: string | undefined, options: TicketOptions, command: AspenCommand) => {
      if (options.secretFile === undefined) refuseOptions(command, ["nodeFile"], "without --secret-file");
      if (options.decode === true) {
        const decoded = await (text === undefined ? invocation.findTicket() : readTicketOf(invocation, text));
        return invocation.print(await decodedReport(decoded));
      }
      if (options.revoke === true) return invocation.print(await revoke(invocation, text));
      if (text !== undefined) throw new UsageError("a ticket argument requires --decode or --revoke");
      const ticket = await (options.secretFile === undefined
        ? issue(invocation, options)
        : signTicket(invocation, options.secretFile, options));
      return printTicket(invocation, ticket);
    });
}

/**
 * Revokes the given ticket. Unlike `--decode`, it has no default, because revoking the ticket in use would lock the
 * user out.
 */
async function revoke(invocation: Invocation, argument: string | undefined): Promise<Report> {
  if (argument === undefined) throw new UsageError("specify the ticket to revoke, or its ID");
  const ticket = await readTicketOf(invocation, argument);
  if (ticket.startsWith(DOCUMENT_TICKET)) return revokeInCluster(invocation, ticket);
  if (/^[0-9a-f]{64}$/.test(ticket)) {
    throw new UsageError('this is the ID of the ticket of a document; use "aspen doc revoke DOCUMENT ID"');
  }
  const revokedCount = await invocation.withClient((client) => client.revokeTicket(ticket));
  const tickets = revokedCount === 1 ? "ticket that has" : "tickets that have";
  const text = `revoked; the cluster lists ${revokedCount} revoked ${tickets} not expired`;
  return { json: { revokedCount }, table: () => text, raw: () => `${revokedCount}\n` };
}

async function signTicket(
  invocation: Invocation,
  secretFile: string,
  { access, prefix = [], ttl, nodeFile = [] }: TicketOptions,
): Promise<string> {
  const { workingDirectory } = invocation.host;
  const { endpoint } = invocation.options;
  const files = await Promise.all(nodeFile.map((path) => readNodeFile(resolve(workingDirectory, path))));
  const addresses = [...(endpoint === undefined ? [] : [endpoint]), ...files.flatMap((file) => file.addresses)];
  if (addresses.length === 0) throw new UsageError("--secret-file requires addresses: use --endpoint or --node-file");
  const secret = await readSecretArgument(secretFile, workingDirectory);
  return mintTicket({
    secret,
    addresses,
    access,
    keyPrefixes: prefix,
    ...(files[0] === undefined ? {} : { clusterId: files[0].clusterId }),
    ...(ttl === undefined ? {} : { expiresAtMs: Date.now() + ttl }),
  });
}

async function issue(invocation: Invocation, { join, access, prefix, ttl }: TicketOptions): Promise<string> {
  if (join === true) {
    const ticket = await invocation.withClient((client) => client.joinTicket());
    invocation.hint("This ticket contains the cluster secret. Anyone who can read it has full access to the cluster.");
    return ticket;
  }
  const request = { access, ...(prefix && { keyPrefixes: prefix }), ...(ttl === undefined ? {} : { ttlMs: ttl }) };
  return invocation.withClient((client) => client.issueTicket(request));
}

export function printTicket(invocation: Invocation, ticket: string): Promise<void> {
  // With `aspen cluster ticket > FILE`, the shell creates a file that all users can read, so its mode is tightened.
  invocation.host.terminal.output.makePrivate?.();
  return invocation.print({ json: { ticket }, table: () => ticket, raw: () => `${ticket}\n` });
}

/**
 * Reports what a ticket says, without checking its signature, which only a node can do. A cluster secret is never
 * shown.
 */
async function decodedReport(text: string): Promise<Report> {
  if (text.startsWith(DOCUMENT_TICKET)) return documentTicketReport(text);
  return ticketKindOf(text) === "aspen" ? joinTicketReport(text) : clientTicketReport(text);
}

async function documentTicketReport(text: string): Promise<Report> {
  const { document, author, grants, peers } = (await import("@aspenjs/docs-crdt/internal")).decodeDocumentTicket(text);
  const endMs = Math.max(0, ...grants.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  return ticketReport({
    kind: "document",
    id: author.id,
    documentId: document,
    grants: grants.map(({ access, prefix }) => `${access}:${prefix}*`),
    expires: new Date(endMs).toJSON(),
    addresses: peers.flatMap(({ addresses }) => addresses),
  });
}

function joinTicketReport(text: string): Report {
  const outcome = decodeJoinTicket(text);
  if (outcome.kind === "refused") throw ticketError(outcome.reason);
  const { clusterId, addresses } = outcome.ticket;
  return ticketReport({ kind: "join", clusterId, addresses: addresses.map(withoutToken), secret: "(not shown)" });
}

function clientTicketReport(text: string): Report {
  const outcome = decodeClientTicket(text);
  if (outcome.kind === "refused") throw ticketError(outcome.reason);
  const { id, clusterId, addresses, access, keyPrefixes, expiresAtMs } = outcome.ticket;
  const expires = expiresAtMs === undefined ? null : new Date(expiresAtMs).toISOString();
  return ticketReport({
    kind: "client",
    id,
    clusterId,
    access,
    keyPrefixes,
    expires,
    addresses: addresses.map(withoutToken),
  });
}

function ticketReport(fields: Readonly<Record<string, string | null | readonly string[]>>): Report {
  const lines = Object.entries(fields).map(([name, value]): readonly [string, string] => [
    name,
    fieldText(name, value),
  ]);
  return {
    json: fields,
    table: ({ style }) => formatFields(lines, style),
    raw: () => lines.map(([name, value]) => `${name} ${value}\n`).join(""),
  };
}

function fieldText(name: string, value: string | null | readonly string[]): string {
  if (value === null) return "never";
  if (typeof value === "string") return printable(value);
  if (value.length === 0) return name === "keyPrefixes" ? "every key" : "-";
  return value.map(printable).join(" ");
}
