import type { DocumentAccess } from "@aspenjs/kv";
import { DOCUMENT_ACCESSES } from "@aspenjs/kv/internal";
import { parseDuration } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { argParser, prefixParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { DOCUMENT_ARGUMENT, withDocument, type DocumentArgument } from "./document-argument.ts";

interface ShareOptions {
  readonly access: DocumentAccess;
  readonly prefix?: readonly string[];
  readonly ttl?: number;
  readonly qr?: boolean;
}

export function docShareCommand(): AspenCommand {
  return new AspenCommand("share")
    .summary("issue a ticket for a document")
    .description(
      "Issues a ticket with which others get a copy, also those that have no access to the cluster. On a terminal it is shown\n" +
        "as a QR code, too. Keep it secret. For a document of the cluster this needs an admin ticket, and it cannot outlive\n" +
        'that one. "aspen doc revoke" ends it.',
    )
    .argument(...DOCUMENT_ARGUMENT)
    .addOption(new Option("--access <access>", "what the ticket allows").choices(DOCUMENT_ACCESSES).default("write"))
    .option("--prefix <prefix...>", "only keys with these prefixes", prefixParser("omit --prefix to share all of them"))
    .option("--ttl <duration>", "lifetime of the ticket, such as 24h (default: unlimited)", argParser(parseDuration))
    .option("--qr", "print the QR code also to a file or pipe")
    .option("--no-qr", "print no QR code")
    .examples(
      ["aspen doc share notes", 'for "aspen doc join" on another machine'],
      "aspen doc share notes --access read --ttl 24h",
      ["aspen doc share notes --prefix inbox/linn/", "for one part of the document"],
    )
    .run(async (invocation, document: DocumentArgument, { access, prefix = [""], ttl, qr }: ShareOptions) => {
      const grants = prefix.map((each) => ({ access, prefix: each }));
      const ticket = await withDocument(invocation, document, (opened) =>
        opened.createTicket({ grants, ...(ttl === undefined ? {} : { ttlMs: ttl }) }),
      );
      const { output } = invocation.host.terminal;
      // With `aspen doc share notes > FILE`, the shell creates a file that all users can read, so its mode is
      // tightened.
      output.makePrivate?.();
      const code = (qr ?? output.isTty) ? await qrCode(invocation, ticket) : undefined;
      await invocation.print({
        json: { ticket },
        table: () => (code === undefined ? ticket : `${ticket}\n\n${code}`),
        raw: () => `${ticket}\n`,
      });
    });
}

/**
 * Renders the ticket as a QR code, or prints a hint and returns `undefined` if it does not fit. The light modules are
 * drawn, which suits dark terminals; scanners accept the inverted code too.
 */
async function qrCode(invocation: Invocation, ticket: string): Promise<string | undefined> {
  const { renderUnicodeCompact } = await import("uqr");
  const { output } = invocation.host.terminal;
  try {
    const code = renderUnicodeCompact(ticket, { ecc: "L", border: 1 });
    const width = code.indexOf("\n");
    if (!output.isTty || width <= output.columns) return code;
    invocation.hint(`the QR code needs a terminal with ${width} columns`);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    invocation.hint("the ticket is too long for a QR code");
  }
  return undefined;
}
