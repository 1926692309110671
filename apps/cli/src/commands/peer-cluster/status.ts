import type { DocumentStatus, KeyTransfer } from "@aspenjs/kv";
import { formatCount, formatDuration, printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";
import { formatFields, itemTable, right } from "../../output/table.ts";
import { statusJson } from "../doc/list.ts";
import { findPeerCluster } from "./peer-cluster-argument.ts";

export function peerClusterListCommand(): AspenCommand {
  return new AspenCommand("ls")
    .summary("list the peer clusters")
    .description("Lists the clusters whose keys this one imports, in the order of their priority.")
    .examples("aspen peer-cluster ls")
    .run(async (invocation) => {
      const documents = await invocation.withClient((client) => client.documents.list({ isWatched: true }));
      const peers = documents.filter(({ imported }) => imported !== undefined);
      await invocation.print(listReport(peers.toSorted((left, right) => priorityOf(left) - priorityOf(right))));
    });
}

export function peerClusterStatusCommand(): AspenCommand {
  return new AspenCommand("status")
    .summary("show the progress of an import, or where a key comes from")
    .description(
      "Shows the progress of the import from a peer cluster. With --key, shows which peer cluster provides a key.",
    )
    .argument("[name]", "the name of the peer cluster here")
    .option("--key <key>", "a key of this cluster")
    .examples("aspen peer-cluster status berlin", "aspen peer-cluster status --key app/name")
    .run((invocation, name: string | undefined, { key }: { readonly key?: string }) =>
      invocation.withClient(async ({ documents }) => {
        if (key !== undefined) {
          const origin = await documents.originOf(key);
          if (origin === undefined) throw new AspenError("not_found", `key "${key}" was not imported`);
          const { document = null, documentId, isCurrent } = origin;
          const from = document === null ? "a peer cluster that was removed" : printable(document);
          const text = isCurrent ? `provided by ${from}` : `set here since; it was provided by ${from} before`;
          return invocation.print({
            json: { key, peerCluster: document, documentId, isCurrent },
            table: () => text,
            raw: () => `${document ?? ""}\n`,
          });
        }
        const statuses =
          name === undefined ? await documents.list({ isWatched: true }) : [await findPeerCluster(documents, name)];
        const peers = statuses.filter(({ imported }) => imported !== undefined);
        if (peers.length === 0) throw new AspenError("not_found", "this cluster has no peer clusters");
        for (const status of peers) await invocation.print(statusReport(status));
        return undefined;
      }),
    );
}

function priorityOf({ imported }: DocumentStatus): number {
  return imported?.priority ?? 0;
}

function listReport(peers: readonly DocumentStatus[]): Report {
  const lines = peers.map(statusJson);
  return {
    json: { peerClusters: lines },
    jsonLines: lines,
    table: (view) => {
      if (peers.length === 0) return 'there are no peer clusters; "aspen peer-cluster add" adds one';
      return itemTable(peers, view, {
        NAME: ({ name }) => printable(name),
        PRIORITY: right(priorityOf),
        STATE: stateText,
        KEYS: filterText,
      });
    },
    raw: () => peers.map(({ name }) => `${name}\n`).join(""),
  };
}

function statusReport(status: DocumentStatus): Report {
  const { name, peerCount, transfer } = status;
  const fields: [string, string][] = [
    ["name", printable(name)],
    ["state", stateText(status)],
    ["priority", String(priorityOf(status))],
    ["keys", filterText(status)],
    ["connected peers", formatCount(peerCount)],
    ...(transfer === undefined ? [] : transferFields(transfer)),
  ];
  return {
    json: statusJson(status),
    table: ({ style }) => formatFields(fields, style),
    raw: () => `${stateText(status)}\n`,
  };
}

function transferFields(transfer: KeyTransfer): [string, string][] {
  return [
    ["changed keys", formatCount(transfer.changedKeys)],
    ["own values kept", formatCount(transfer.localKeys)],
    ["provided by others", formatCount(transfer.outrankedKeys)],
    ["too large", formatCount(transfer.unfitKeys)],
  ];
}

function stateText({ imported, transfer }: DocumentStatus): string {
  if (imported?.isEnabled !== true) return "disabled";
  if (transfer === undefined) return "the leader does not answer";
  if (transfer.problem !== undefined) return `stuck: ${printable(transfer.problem)}`;
  if (transfer.equalForMs === undefined) return `comparing, ${formatCount(transfer.waitingKeys)} keys left`;
  return `equal for ${formatDuration(Math.floor(transfer.equalForMs / 1_000) * 1_000)}`;
}

function filterText({ imported }: DocumentStatus): string {
  const { prefixes = [], excludedPrefixes = [] } = imported ?? {};
  const chosen = prefixes.length === 0 ? "all" : prefixes.map(printable).join(" ");
  return excludedPrefixes.length === 0 ? chosen : `${chosen} except ${excludedPrefixes.map(printable).join(" ")}`;
}
