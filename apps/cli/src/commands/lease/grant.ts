import type { LeaseGrantResult, LeaseId } from "@aspenjs/kv";
import { formatDuration } from "@aspenjs/operator/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseLeaseId, parseTimeToLive } from "../../arguments/lease-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";

interface GrantOptions {
  readonly id?: LeaseId;
}

export function leaseGrantCommand(): AspenCommand {
  return new AspenCommand("grant")
    .summary("create a lease")
    .description(
      "Creates a lease, which expires after its time to live unless it is renewed. Exits with 3 if the ID is in use.",
    )
    .argument("<ttl>", "time to live, from 100ms to 3660d", argParser(parseTimeToLive))
    .option("--id <id>", "ID of the lease (default: chosen by the cluster)", argParser(parseLeaseId))
    .examples("aspen lease grant 30s", "aspen lease grant 1h --id 4711", [
      "lease=$(aspen lease grant 30s -o raw)",
      "only the ID, for scripts",
    ])
    .run(async (invocation, ttlMs: number, { id }: GrantOptions) => {
      const grant = { kind: "leaseGrant", ttlMs, ...(id === undefined ? {} : { leaseId: id }) } as const;
      await invocation.print(grantReport(await invocation.withClient(({ store }) => store.write(grant))));
    });
}

function grantReport({ leaseId, ttlMs, revision }: LeaseGrantResult): Report {
  return {
    json: { leaseId: String(leaseId), ttlMs, revision },
    table: () => `lease ${leaseId} granted for ${formatDuration(ttlMs)}`,
    raw: () => `${leaseId}\n`,
  };
}
