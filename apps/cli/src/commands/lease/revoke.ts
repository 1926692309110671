import type { LeaseId, LeaseRevokeResult } from "@aspenjs/kv";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseLeaseId } from "../../arguments/lease-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";

export function leaseRevokeCommand(): AspenCommand {
  return new AspenCommand("revoke")
    .summary("end a lease and delete its keys")
    .description("Ends a lease and deletes its keys, at one revision. Succeeds if the lease does not exist.")
    .argument("<id>", "ID of the lease", argParser(parseLeaseId))
    .examples("aspen lease revoke 12")
    .run(async (invocation, leaseId: LeaseId) => {
      const result = await invocation.withClient(({ store }) => store.write({ kind: "leaseRevoke", leaseId }));
      await invocation.print(revokeReport(leaseId, result));
    });
}

function revokeReport(leaseId: LeaseId, { wasGranted, deletedCount, revision }: LeaseRevokeResult): Report {
  return {
    json: { leaseId: String(leaseId), wasGranted, deletedCount, revision },
    table: () =>
      wasGranted
        ? `lease ${leaseId} revoked; ${deletedCount} ${deletedCount === 1 ? "key" : "keys"} deleted; revision ${revision}`
        : `lease ${leaseId} does not exist; nothing deleted; revision ${revision}`,
    raw: () => `${deletedCount}\n`,
  };
}
