import { formatDuration, parseEndpoint } from "@aspenjs/operator/internal";
import { Option, type Command } from "commander";
import { argParser, durationParser } from "../arguments/arg-parser.ts";
import { parsePath } from "../arguments/path-argument.ts";
import { TICKET_FORMS } from "../arguments/ticket-argument.ts";
import { limits } from "../limits.ts";
import { OUTPUT_FORMATS, type OutputFormat } from "../output/report.ts";

/** Options that every command accepts, before or after its name. */
export interface GlobalOptions {
  readonly output: OutputFormat;
  readonly ticket: string | undefined;
  readonly ticketFile: string | undefined;
  readonly dataDir?: string | undefined;
  readonly endpoint: string | undefined;
  /** The deadline of each call to the cluster. */
  readonly deadlineMs: number;
}

/** The options as commander names them. */
type ParsedOptions = Omit<GlobalOptions, "deadlineMs"> & { readonly deadline: number };

export function addGlobalOptions(program: Command): void {
  program
    .addOption(new Option("-o, --output <format>", "output format").choices(OUTPUT_FORMATS).default("table"))
    .addOption(new Option("--ticket <text>", `client ticket: ${TICKET_FORMS}`).conflicts("ticketFile"))
    .option(
      "--ticket-file <file>",
      "file with a client ticket; - is standard input (default: ASPEN_TICKET, then .aspen/ticket)",
      argParser(parsePath),
    )
    .addOption(
      new Option("--data-dir <directory>", "use the node that a program has opened there, without a ticket")
        .argParser(argParser(parsePath))
        .conflicts(["ticket", "ticketFile"]),
    )
    .option("--endpoint <address>", "connect to this node only: host:port or a multiaddr", argParser(parseEndpoint))
    .addOption(
      new Option("--deadline <duration>", "deadline for each call to the cluster, such as 500ms or 10s")
        .argParser(durationParser("deadline", limits.deadlineMsMax))
        .default(limits.deadlineMsDefault, formatDuration(limits.deadlineMsDefault)),
    );
}

export function globalOptionsOf(command: Command): GlobalOptions {
  const { output, ticket, ticketFile, dataDir, endpoint, deadline } = command.optsWithGlobals<ParsedOptions>();
  return { output, ticket, ticketFile, dataDir, endpoint, deadlineMs: deadline };
}
