import { printableLines, UsageError } from "@aspenjs/operator/internal";
import { findTicket, type FoundTicket, type TicketEnvironment } from "@aspenjs/operator/internal/fs";
import { ticketEnvironment } from "../arguments/ticket-argument.ts";
import { printReport, type JsonValue, type Report } from "../output/report.ts";
import type { ClusterClient, ConnectOptions, Host, OutputStream } from "../terminal/host.ts";
import type { GlobalOptions } from "./global-options.ts";

/** One run of a command: its global options, its connection to the cluster, and its output. */
export class Invocation {
  readonly host: Host;
  readonly options: GlobalOptions;
  readonly #ticketEnvironment: TicketEnvironment;
  /** The ticket, which is cached because standard input and pipes can be read only once. */
  #ticket: Promise<FoundTicket> | undefined;
  #ticketSource: string | undefined;
  #reportStream: OutputStream | undefined;
  #hintStream: OutputStream;

  constructor(host: Host, options: GlobalOptions) {
    this.host = options.ticket === "-" || options.ticketFile === "-" ? withoutInput(host) : host;
    const { dataDir } = options;
    if (dataDir !== undefined) {
      // Only connections with the command's own ticket go through `dataDir`. A command may also use another ticket,
      // such as that of a blob in another cluster.
      const connect: Host["connect"] = async (to) =>
        host.connect(to.ticket === (await this.#ticket)?.text ? { ...to, dataDir } : to);
      this.host = Object.create(host, { connect: { value: connect } }) as Host;
    }
    this.#ticketEnvironment = ticketEnvironment(host);
    this.options = options;
    this.#reportStream = host.terminal.output;
    this.#hintStream = host.terminal.errors;
  }

  /** Where the ticket was found, such as a file or a variable, if the command has used one. */
  get ticketSource(): string | undefined {
    return this.#ticketSource;
  }

  async findTicket(): Promise<string> {
    const { dataDir, deadlineMs } = this.options;
    this.#ticket ??=
      dataDir === undefined
        ? findTicket(this.options, this.#ticketEnvironment)
        : import("@aspenjs/client/internal/system").then((local) => local.ticketOfDirectory(dataDir, { deadlineMs }));
    const { text, source } = await this.#ticket;
    this.#ticketSource = source;
    return text;
  }

  /** Connects with the ticket and endpoint of the global options, and closes the client afterwards. */
  async withClient<Result>(work: (client: ClusterClient) => Promise<Result>): Promise<Result> {
    const ticket = await this.findTicket();
    return this.withTicket(ticket, this.options.endpoint, work);
  }

  withTicket<Result>(
    ticket: string,
    endpoint: string | undefined,
    work: (client: ClusterClient) => Promise<Result>,
  ): Promise<Result> {
    return withConnection(this.host, { ticket, endpoint, deadlineMs: this.options.deadlineMs }, work);
  }

  /**
   * Reserves standard output or standard error for the content of an output file, such as `/dev/stdout`. The report and
   * the hints move to the other stream. If both streams are reserved, the report is left out.
   */
  reserve(isReserved: { readonly output: boolean; readonly errors: boolean }): void {
    const { output, errors } = this.host.terminal;
    if (isReserved.output) this.#reportStream = isReserved.errors ? undefined : errors;
    else if (isReserved.errors) this.#hintStream = output;
  }

  async print(report: Report): Promise<void> {
    if (this.#reportStream !== undefined) await printReport(this.#reportStream, this.options.output, report);
  }

  /** Reports a change that has no result value. With `-o raw` it prints nothing. */
  printDone(json: JsonValue, text: string): Promise<void> {
    return this.print({ json, table: () => text, raw: () => "" });
  }

  /** Prints a line on standard error. */
  hint(line: string): void {
    void this.#hintStream.write(`${printableLines(line)}\n`);
  }
}

/** Connects to the cluster, runs `work` with the client, and closes the client afterwards. */
export async function withConnection<Result>(
  host: Host,
  options: ConnectOptions,
  work: (client: ClusterClient) => Promise<Result>,
): Promise<Result> {
  const client = await host.connect(options);
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

/**
 * Returns a host whose standard input throws a usage error. It is used when the ticket is read from standard input,
 * because a second read would find it empty and take that for an empty value.
 */
function withoutInput(host: Host): Host {
  const chunks = (): never => {
    throw new UsageError("standard input cannot supply both the client ticket and other input; use a file for one");
  };
  const terminal = { ...host.terminal, input: { isTty: host.terminal.input.isTty, chunks } };
  return Object.create(host, { terminal: { value: terminal } }) as Host;
}
