import type { StoredBlobStatus } from "@aspenjs/kv";
import { formatBytes, formatCount } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";
import { itemTable } from "../../output/table.ts";
import { hostColumn, readHostNames, type HostNames } from "../../probe/host-names.ts";
import { resolveBlob } from "./blob-arguments.ts";

export function blobStatusCommand(): AspenCommand {
  return new AspenCommand("status")
    .summary("show which members have a blob")
    .description("Shows the size of a blob, how many keys name it, and which members have it.")
    .argument("<blob>", "its hash or tag")
    .examples("aspen blob status films/1", "aspen blob status films/1 -o json")
    .run((invocation, text: string) =>
      invocation.withClient(async (client) => {
        const { blobs } = client;
        const hash = await resolveBlob(blobs, text);
        const status = await blobs.status(hash);
        if (status === undefined) {
          throw new AspenError(
            "not_found",
            `no member that has answered has blob ${hash}, or the ticket does not reach it`,
          );
        }
        await invocation.print(statusReport(status, await readHostNames(client)));
      }),
    );
}

function statusReport({ hash, byteLength, keyCount, copies }: StoredBlobStatus, names: HostNames): Report {
  const lines = copies.map(({ nodeId, state }) => ({ nodeId: String(nodeId), state: state ?? "unreachable" }));
  return {
    json: { hash, byteLength, keyCount, copies: lines },
    table: (view) => {
      const named = keyCount === 1 ? "1 key names it" : `${formatCount(keyCount)} keys name it`;
      const table = itemTable(lines, view, {
        NODE: ({ nodeId }) => nodeId,
        ...hostColumn(names),
        COPY: ({ state }) => state,
      });
      return `${hash}\n${formatBytes(byteLength)}, ${named}\n${table}`;
    },
    raw: () => lines.map(({ nodeId, state }) => `${nodeId}\t${state}\n`).join(""),
  };
}
