import type { DocumentSettingsChange } from "@aspenjs/kv";
import { printable } from "@aspenjs/operator/internal";
import { protocolLimits } from "@aspenjs/protocol";
import type { Command } from "commander";
import { countParser, prefixParser } from "../../arguments/arg-parser.ts";
import { TICKET_FORMS } from "../../arguments/ticket-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { readTicketArgument } from "../doc/ticket-argument.ts";
import { findPeerCluster, NAME_ARGUMENT } from "./peer-cluster-argument.ts";

interface FilterOptions {
  readonly prefix?: readonly string[];
  readonly exclude?: readonly string[];
}

const parsePriority = countParser(0, protocolLimits.documentPriorityMax);

function addFilterOptions(command: AspenCommand): AspenCommand {
  return command
    .option("--prefix <prefix...>", "only keys with these prefixes (default: all)", prefixParser())
    .option("--exclude <prefix...>", "no keys with these prefixes", prefixParser());
}

export function peerClusterAddCommand(): AspenCommand {
  return addFilterOptions(new AspenCommand("add"))
    .summary("import the keys that another cluster shares")
    .description(
      "Imports keys from the document of another cluster. Updates and deletions follow. Keys that were set in this cluster\n" +
        "are never changed. If the peer cluster exists, it gets the new ticket, and keeps the settings that are not given.\n" +
        "Needs an admin ticket.",
    )
    .argument(...NAME_ARGUMENT)
    .argument("<ticket>", `a ticket from "aspen doc share" of the other cluster: ${TICKET_FORMS}`)
    .option(
      "--priority <n>",
      "if several clusters have a key, the one with the lowest number provides it",
      parsePriority,
      100,
    )
    .option("--disabled", "import nothing before it is enabled")
    .examples(
      ["aspen doc create shared --export app/", "in the other cluster"],
      ["aspen doc share shared --access read", "in the other cluster: prints the ticket"],
      ["aspen peer-cluster add berlin TICKET", "in this one"],
    )
    .run(
      async (
        invocation,
        name: string,
        text: string,
        options: FilterOptions & { readonly priority: number; readonly disabled?: boolean },
        command: Command,
      ) => {
        const { prefix, exclude, priority, disabled = false } = options;
        const ticket = await readTicketArgument(invocation, text);
        const done = await invocation.withClient(async ({ documents }) => {
          const exists = (await documents.list({ isWatched: true })).some(
            (each) => each.name === name && each.imported !== undefined,
          );
          const hasPriority = !exists || command.getOptionValueSource("priority") === "cli";
          await documents.create(name, {
            ticket,
            ...(prefix === undefined ? {} : { prefixes: prefix }),
            ...(exclude === undefined ? {} : { excludedPrefixes: exclude }),
            ...(hasPriority ? { priority } : {}),
            ...(disabled ? { isEnabled: false } : {}),
          });
          return exists ? "has the new ticket" : "is added";
        });
        await printDone(invocation, name, disabled ? `${done}, and disabled` : done);
      },
    );
}

export function peerClusterFilterCommand(): AspenCommand {
  return addFilterOptions(new AspenCommand("filter"))
    .summary("choose which keys are imported")
    .description("Replaces the filter of a peer cluster. Keys that it no longer covers stay as they are.")
    .argument(...NAME_ARGUMENT)
    .examples("aspen peer-cluster filter berlin --prefix app/ --exclude app/tmp/", [
      "aspen peer-cluster filter berlin",
      "all keys",
    ])
    .run((invocation, name: string, { prefix = [""], exclude = [] }: FilterOptions) =>
      change(invocation, name, { prefixes: prefix, excludedPrefixes: exclude }, "has a new filter"),
    );
}

export function peerClusterPriorityCommand(): AspenCommand {
  return new AspenCommand("priority")
    .summary("choose which cluster provides a key that several have")
    .description("If several peer clusters have a key, the one with the lowest number provides it.")
    .argument(...NAME_ARGUMENT)
    .argument("<number>", "from 0; the default is 100", parsePriority)
    .examples("aspen peer-cluster priority berlin 10")
    .run((invocation, name: string, priority: number) =>
      change(invocation, name, { priority }, `has priority ${priority}`),
    );
}

export function peerClusterEnableCommand(): AspenCommand {
  return new AspenCommand("enable")
    .summary("import keys again")
    .description("Continues the import from a peer cluster that was disabled.")
    .argument(...NAME_ARGUMENT)
    .examples("aspen peer-cluster enable berlin")
    .run((invocation, name: string) => change(invocation, name, { isEnabled: true }, "is enabled"));
}

export function peerClusterDisableCommand(): AspenCommand {
  return new AspenCommand("disable")
    .summary("stop importing keys")
    .description("Stops the import from a peer cluster. The keys that it has provided stay as they are.")
    .argument(...NAME_ARGUMENT)
    .examples("aspen peer-cluster disable berlin")
    .run((invocation, name: string) => change(invocation, name, { isEnabled: false }, "is disabled"));
}

export function peerClusterRemoveCommand(): AspenCommand {
  return new AspenCommand("rm")
    .summary("remove a peer cluster")
    .description("Ends the import from a peer cluster for good. The keys that it has provided stay as they are.")
    .argument(...NAME_ARGUMENT)
    .examples("aspen peer-cluster rm berlin")
    .run(async (invocation, name: string) => {
      await invocation.withClient(async ({ documents }) => {
        await findPeerCluster(documents, name);
        await documents.remove(name);
      });
      await printDone(invocation, name, "is removed");
    });
}

async function change(
  invocation: Invocation,
  name: string,
  settings: DocumentSettingsChange,
  done: string,
): Promise<void> {
  await invocation.withClient(async ({ documents }) => {
    await findPeerCluster(documents, name);
    await documents.change(name, settings);
  });
  await printDone(invocation, name, done);
}

function printDone(invocation: Invocation, name: string, done: string): Promise<void> {
  return invocation.printDone({ peerCluster: name }, `${printable(name)} ${done}`);
}
