import type { LeaseStatus, ListLeasesResult, ReadConsistency } from "@aspenjs/kv";
import { formatCount, formatDuration, type CheckedStore } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { consistencyOption } from "../../invocation/read-options.ts";
import { limits } from "../../limits.ts";
import { labelJson, leaseJson } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";

interface ListOptions {
  readonly consistency: ReadConsistency;
}

interface AllLeases {
  readonly leases: readonly LeaseStatus[];
  readonly lastPage: ListLeasesResult;
}

export function leaseListCommand(): AspenCommand {
  return new AspenCommand("ls")
    .alias("list")
    .summary("list all leases")
    .description(
      "Lists all leases, sorted by ID. A key that was put with --ttl has none; kv get and kv scan show its time.",
    )
    .addOption(consistencyOption())
    .notes(`
Leases are read ${formatCount(limits.leasePageEntries)} at a time, so the list is not a snapshot if leases change in the meantime.
`)
    .examples("aspen lease ls", ["aspen lease ls -o raw", "one ID per line"])
    .run(async (invocation, { consistency }: ListOptions) => {
      const all = await invocation.withClient(({ store }) => readLeases(store, consistency));
      await invocation.print(listReport(all));
    });
}

async function readLeases(store: CheckedStore, consistency: ReadConsistency): Promise<AllLeases> {
  const leases: LeaseStatus[] = [];
  for (;;) {
    const after = leases.at(-1)?.leaseId ?? 0;
    const lastPage = await store.listLeases({ after, limit: limits.leasePageEntries, consistency });
    leases.push(...lastPage.leases);
    if (!lastPage.isTruncated || lastPage.leases.length === 0) return { leases, lastPage };
  }
}

function listReport({ leases, lastPage }: AllLeases): Report {
  const lines = leases.map((lease) => leaseJson(lease));
  return {
    json: { leases: lines, ...labelJson(lastPage) },
    jsonLines: lines,
    table: (view) =>
      itemTable(leases, view, {
        LEASE: right(({ leaseId }) => leaseId),
        GRANTED: right(({ ttlMs }) => formatDuration(ttlMs)),
        LEFT: right(({ remainingMs }) => formatDuration(remainingMs)),
      }),
    raw: () => leases.map(({ leaseId }) => `${leaseId}\n`).join(""),
  };
}
