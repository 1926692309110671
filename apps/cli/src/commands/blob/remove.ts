import type { BlobCollection } from "@aspenjs/kv";
import { formatBytes, formatCount } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { hostColumn, labelOf, readLabels, type HostNames } from "../../probe/host-names.ts";
import { parseHashArgument } from "./blob-arguments.ts";

export function blobRemoveCommand(): AspenCommand {
  return new AspenCommand("rm")
    .summary("remove a blob")
    .description(
      "Removes a blob from all members at once. Fails while a key, or a tag other than its hash, names it. Needs an admin\nticket.",
    )
    .argument("<hash>", "the hash of the blob", argParser(parseHashArgument))
    .examples("aspen blob untag films/1 && aspen blob rm HASH")
    .run(async (invocation, hash: string) => {
      await invocation
        .withClient(({ blobs }) => blobs.delete(hash))
        .catch((error: unknown) => {
          if (!AspenError.isCode(error, "conflict")) throw error;
          throw new AspenError("conflict", `tags or keys name the blob; list them with: ${keysCommand(hash)}`);
        });
      await invocation.printDone({ hash, deleted: true }, `${hash} is removed`);
    });
}

/** Returns a command that lists everything that refers to the blob. Tags and blob tickets are stored as keys too. */
function keysCommand(hash: string): string {
  return `aspen sql "SELECT key FROM kv WHERE large_value LIKE '%${hash}%'"`;
}

export function blobCollectCommand(): AspenCommand {
  return new AspenCommand("gc")
    .summary("remove all blobs that nothing names")
    .description(
      "Removes from every member the blobs that no tag or key has named for a few minutes. Members do so by themselves\n" +
        "too. Needs an admin ticket.",
    )
    .option("--dry-run", "only print what would be removed")
    .examples("aspen blob gc --dry-run")
    .run(async (invocation, { dryRun = false }: { readonly dryRun?: boolean }) => {
      const [collections, { names, records }] = await invocation.withClient((client) =>
        Promise.all([client.blobs.collect({ isDryRun: dryRun }), readLabels(client)]),
      );
      await invocation.print(collectReport(collections, names, dryRun));
      for (const { nodeId } of records) {
        if (collections.some((collection) => collection.nodeId === nodeId)) continue;
        invocation.hint(`node ${labelOf(nodeId, names, records)} has not answered, so its blobs are not counted`);
      }
    });
}

function collectReport(collections: readonly BlobCollection[], names: HostNames, isDryRun: boolean): Report {
  const lines = collections.map(({ nodeId, ...counts }) => ({ nodeId: String(nodeId), ...counts }));
  return {
    json: { isDryRun, nodes: lines },
    jsonLines: lines,
    table: (view) =>
      itemTable(lines, view, {
        NODE: ({ nodeId }) => nodeId,
        ...hostColumn(names),
        [isDryRun ? "REMOVABLE" : "REMOVED"]: right(({ removedBlobs }) => formatCount(removedBlobs)),
        SIZE: right(({ removedBytes }) => formatBytes(removedBytes)),
        KEPT: right(({ keptBlobs }) => formatCount(keptBlobs)),
      }),
    raw: () => lines.map(({ nodeId, removedBytes }) => `${nodeId}\t${removedBytes}\n`).join(""),
  };
}
