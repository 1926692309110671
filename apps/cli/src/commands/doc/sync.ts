import type { DocumentSynchronization } from "@aspenjs/kv";
import { asArgument, parseEndpoint, printable, UsageError } from "@aspenjs/operator/internal";
import { irohAddressOf } from "@aspenjs/ports/internal";
import { parseListenAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { repeatableArgParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";
import { DOCUMENT_ARGUMENT, openReplica, withDocument, type DocumentArgument } from "./document-argument.ts";

interface SyncOptions {
  readonly watch?: boolean;
  readonly listen?: readonly string[];
  readonly iroh?: readonly string[];
  readonly peer?: readonly string[];
}

export function docSyncCommand(): AspenCommand {
  return new AspenCommand("sync")
    .summary("exchange changes with the other copies")
    .description(
      "Makes a copy equal to those of its peers now. It says what is held back, and exits with 4 if no peer is equal\n" +
        "afterwards. The nodes of a cluster do this by themselves; for their documents, the command also compares all\n" +
        "exported and imported keys again.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .option("--watch", "keep a file copy synchronized until Ctrl-C; other commands can use it meanwhile")
    .option(
      "--listen <address>",
      "like --watch, and let other copies connect at this host:port; new tickets of the copy name it",
      repeatableArgParser((text) => asArgument(parseListenAddress, text)),
    )
    .option(
      "--iroh <url>",
      "like --listen, behind a router: at the URL that aspen-node relay prints",
      repeatableArgParser((text) => asArgument(irohAddressOf, text)),
    )
    .option(
      "--peer <address>",
      "connect to the copy that listens at this host:port, instead of the peers of the ticket",
      repeatableArgParser(parseEndpoint),
    )
    .examples(
      ["aspen doc sync notes.aspendoc", "when you are online again"],
      ["aspen doc sync notes.aspendoc --watch", "until Ctrl-C"],
      ["aspen doc sync notes.aspendoc --watch --listen 127.0.0.1:7700", "0.0.0.0 admits other machines"],
      ["aspen doc sync shared", "a document of the cluster"],
    )
    .run(synchronize);
}

async function synchronize(
  invocation: Invocation,
  document: DocumentArgument,
  { watch = false, listen: ports = [], iroh = [], peer: peers = [] }: SyncOptions,
  command: AspenCommand,
): Promise<void> {
  const listen = [...ports, ...iroh];
  const isKept = watch || listen.length > 0;
  if (document.kind === "cluster") {
    if (!isKept && peers.length === 0) {
      return report(invocation, await withDocument(invocation, document, (opened) => opened.synchronize()));
    }
    throw new UsageError(
      "the nodes of the cluster synchronize their documents anyway; --watch, --listen and --peer are for a copy in a file",
    );
  }
  refuseOptions(command, ["endpoint"], "on a copy in a file; use --peer");
  const replica = await openReplica(invocation, document);
  if (!isKept) return report(invocation, await replica.synchronizeWith({ peers }));
  return runUntilInterrupted(invocation.host, (signal) =>
    replica.keepSynchronized(signal, { listen, peers }, ({ text }) =>
      invocation.hint(`${printable(document.path)}: ${text}`),
    ),
  );
}

async function report(
  invocation: Invocation,
  { equalPeers, failedPeers, heldBack = [] }: DocumentSynchronization,
): Promise<void> {
  const peers = equalPeers === 1 ? "1 peer has" : `${equalPeers} peers have`;
  const failed = failedPeers === 0 ? "" : `; ${failedPeers} did not answer`;
  await invocation.print({
    json: { equalPeers, failedPeers, heldBack },
    table: () => `${peers} the same copy${failed}`,
    raw: () => `${equalPeers}\n`,
  });
  if (heldBack.length > 0) {
    const problem = `not everything is synchronized: ${heldBack.join("; ")}`;
    if (equalPeers === 0) throw new AspenError("unavailable", problem);
    invocation.hint(problem);
  }
  if (equalPeers === 0 && failedPeers > 0) throw new AspenError("unavailable", "no other copy could be reached");
}
