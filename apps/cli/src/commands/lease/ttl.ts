import type { GetLeaseResult, LeaseId, LeaseStatus, ReadConsistency } from "@aspenjs/kv";
import { formatCount, formatDuration, printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseLeaseId } from "../../arguments/lease-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { consistencyOption } from "../../invocation/read-options.ts";
import { limits } from "../../limits.ts";
import { labelJson, leaseJson } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { formatFields } from "../../output/table.ts";

interface TtlOptions {
  readonly keys?: boolean;
  readonly consistency: ReadConsistency;
}

export function leaseTtlCommand(): AspenCommand {
  return new AspenCommand("ttl")
    .alias("timetolive")
    .summary("show the remaining time of a lease")
    .description(
      "Shows the time to live of a lease and its remaining time. Exits with 3 when the lease does not exist.",
    )
    .argument("<id>", "ID of the lease", argParser(parseLeaseId))
    .option("--keys", `list its keys, up to ${formatCount(limits.leaseKeysMax)}`)
    .addOption(consistencyOption())
    .examples("aspen lease ttl 12", "aspen lease ttl 12 --keys", [
      "aspen lease ttl 12 -o raw",
      "only the remaining milliseconds",
    ])
    .run(async (invocation, leaseId: LeaseId, { keys = false, consistency }: TtlOptions) => {
      const request = { leaseId, keysLimit: keys ? limits.leaseKeysMax : 0, consistency };
      const result = await invocation.withClient(({ store }) => store.getLease(request));
      const { lease, keyCount } = result;
      if (lease === undefined) throw new AspenError("not_found", `lease ${leaseId} does not exist`);
      await invocation.print(ttlReport(result, lease, keys));
      if (keys && result.keys.length < keyCount) {
        invocation.hint(`showing the first ${formatCount(result.keys.length)} of ${formatCount(keyCount)} keys`);
      }
    });
}

function ttlReport(result: GetLeaseResult, lease: LeaseStatus, showsKeys: boolean): Report {
  const { keyCount, keys } = result;
  const { leaseId, ttlMs, remainingMs } = lease;
  return {
    json: { ...leaseJson(lease), keyCount, ...(showsKeys ? { keys } : {}), ...labelJson(result) },
    table: ({ style }) => {
      const fields = formatFields(
        [
          ["lease", String(leaseId)],
          ["granted", formatDuration(ttlMs)],
          ["left", formatDuration(remainingMs)],
          ["keys", String(keyCount)],
        ],
        style,
      );
      return [fields, ...keys.map((key) => `  ${printable(key)}`)].join("\n");
    },
    raw: () => (showsKeys ? keys.map((key) => `${key}\n`).join("") : `${Math.floor(remainingMs)}\n`),
  };
}
