/** The dialogs that revoke and grant leases. */
import type { LeaseId } from "@aspenjs/kv";
import { formatCount, formatDuration, parseDuration } from "@aspenjs/operator/internal";
import type { Dialog } from "../state/dialog.ts";

export function revokeLeaseDialog(leaseId: LeaseId): Dialog {
  return {
    title: `Revoke lease ${leaseId}`,
    review: async (_values, { cluster, options }) => {
      const { keyCount, keys } = await cluster.client.store.getLease({ leaseId, keysLimit: 5 }, options);
      if (keyCount === 0) return { lines: [`Ends lease ${leaseId}. It has no keys.`] };
      const others = keyCount > keys.length ? `, and ${formatCount(keyCount - keys.length)} more` : "";
      const counted = keyCount === 1 ? "its key" : `its ${formatCount(keyCount)} keys`;
      return { lines: [`Ends lease ${leaseId} and deletes ${counted}: ${keys.join(", ")}${others}`] };
    },
    act: async (_values, { cluster, options }) => {
      const { deletedCount } = await cluster.client.store.write({ kind: "leaseRevoke", leaseId }, options);
      return { kind: "done", text: `lease ${leaseId} has ended; ${formatCount(deletedCount)} keys were deleted` };
    },
  };
}

export function grantLeaseDialog(): Dialog {
  return {
    title: "Grant a lease",
    fields: [
      { name: "ttl", label: "Lifetime", initial: "10m", hint: "such as 30s, 10m or 24h; a keep-alive starts it again" },
    ],
    review: ({ ttl = "" }) => ({ lines: [`Grants a lease of ${formatDuration(parseDuration(ttl.trim()))}.`] }),
    act: async ({ ttl = "" }, { cluster, options }) => {
      const ttlMs = parseDuration(ttl.trim());
      const { leaseId } = await cluster.client.store.write({ kind: "leaseGrant", ttlMs }, options);
      return { kind: "done", text: `lease ${leaseId} is granted` };
    },
  };
}
