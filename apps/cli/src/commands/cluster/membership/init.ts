import { dirname, join, resolve } from "node:path";
import { parseMember, UsageError } from "@aspenjs/operator/internal";
import { DATA_DIRECTORY_DEFAULT, readNodeFile, recordOf, TICKET_FILE_NAME } from "@aspenjs/operator/internal/fs";
import type { ClusterState, NodeRecord } from "@aspenjs/ports";
import { isIrohAddress } from "@aspenjs/ports/internal";
import { createFile, makeDirectory, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { mintAdminTicket } from "../../../admin-ticket.ts";
import { argParser, repeatableArgParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { readSecretArgument } from "../../../arguments/secret-argument.ts";
import { writeOutput } from "../../../content/output.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { ClusterDirectory } from "../../up/local-cluster/cluster-directory.ts";
import { stateReport } from "../state-report.ts";

interface InitOptions {
  readonly member?: readonly NodeRecord[];
  readonly nodeFile?: readonly string[];
  readonly secretFile?: string;
  readonly ticketOut?: string;
}

export function clusterInitCommand(): AspenCommand {
  return new AspenCommand("init")
    .summary("initialize a new cluster")
    .description(
      "Initializes a cluster of running nodes that do not belong to a cluster yet. Run it once per cluster. The nodes must\n" +
        "have the same cluster secret, and the node that receives the request must be one of them.",
    )
    .option(
      "--member <ID=PEERID@ADDRESS...>",
      "a member; separate several addresses with commas",
      repeatableArgParser(parseMember),
    )
    .option("--node-file <file...>", "the node.json in the data directory of a member", repeatableArgParser(parsePath))
    .option(
      "--secret-file <file>",
      "sign an admin ticket with this cluster secret instead of using an existing ticket",
      argParser(parsePath),
    )
    .option(
      "--ticket-out <file>",
      "with --secret-file, write the admin ticket to this file (default: .aspen/ticket, unless it exists)",
      argParser(parsePath),
    )
    .examples(
      "aspen cluster init --secret-file cluster.secret --node-file 1/node.json 2/node.json 3/node.json",
      "aspen cluster init --member 1=12D3Koo…@/ip4/10.0.0.1/tcp/7600 2=12D3Koo…@/ip4/10.0.0.2/tcp/7600",
    )
    .run(async (invocation, options: InitOptions) => {
      const members = await readMembers(options, invocation.host.workingDirectory);
      const { state, ticketFile } = await initialize(invocation, members, options);
      await invocation.print(stateReport(state));
      if (ticketFile !== undefined) invocation.hint(`The admin ticket is in ${ticketFile}; keep it secret.`);
      else if (options.secretFile !== undefined) {
        invocation.hint(
          "No ticket was written, because .aspen/ticket exists or cannot be written; " +
            `"aspen cluster ticket --secret-file FILE --node-file FILE --access admin" makes one`,
        );
      }
    });
}

async function readMembers(
  { member = [], nodeFile = [] }: InitOptions,
  workingDirectory: string,
): Promise<readonly NodeRecord[]> {
  const files = await Promise.all(nodeFile.map((path) => readNodeFile(resolve(workingDirectory, path))));
  const members = [...member, ...files.map(recordOf)];
  if (members.length > 0) return members;
  throw new UsageError("no members given: use --member ID=PEERID@ADDRESS or --node-file FILE");
}

/** Initializes the cluster, and returns its state and the path of the admin ticket, if one was written. */
async function initialize(
  invocation: Invocation,
  members: readonly NodeRecord[],
  { secretFile, ticketOut }: InitOptions,
): Promise<{ readonly state: ClusterState; readonly ticketFile?: string }> {
  const { workingDirectory } = invocation.host;
  if (secretFile === undefined) {
    if (ticketOut !== undefined) throw new UsageError("--ticket-out requires --secret-file");
    return { state: await invocation.withClient(({ cluster }) => cluster.init(members)) };
  }
  const endpoint = invocation.options.endpoint ?? members[0]?.addresses.find(isIrohAddress) ?? members[0]?.addresses[0];
  if (endpoint === undefined) throw new UsageError("the first member has no address: use --endpoint");
  const secret = await readSecretArgument(secretFile, workingDirectory);
  const addresses = [endpoint, ...members.flatMap((member) => member.addresses)];
  const ticket = mintAdminTicket({ secret, addresses: [...new Set(addresses)] });
  // The ticket is written first, so that an unwritable path fails before the cluster is created.
  if (ticketOut !== undefined) {
    await makeDirectory(dirname(resolve(workingDirectory, ticketOut)));
    await writeOutput(invocation, ticketOut, (output) => output.write(`${ticket}\n`), { isPrivate: true });
  }
  const state = await invocation.withTicket(ticket, endpoint, ({ cluster }) => cluster.init(members));
  const ticketFile = ticketOut ?? (await createDefaultTicketFile(ticket, workingDirectory));
  return ticketFile === undefined ? { state } : { state, ticketFile };
}

/**
 * Writes the ticket to `.aspen/ticket`, and returns that path. Returns `undefined` if the file cannot be written, or
 * exists already, because it may then belong to another cluster.
 */
async function createDefaultTicketFile(ticket: string, workingDirectory: string): Promise<string | undefined> {
  const file = join(DATA_DIRECTORY_DEFAULT, TICKET_FILE_NAME);
  const path = resolve(workingDirectory, file);
  try {
    await makeDirectory(dirname(path));
    await new ClusterDirectory(dirname(path)).hideFromGit();
    return (await createFile(path, `${ticket}\n`)) ? file : undefined;
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    return undefined;
  }
}
