import type { NodeSpace } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { Verdict } from "./space-budget.ts";

/**
 * Creates the error for a write that does not fit. Clients repeat the call if the verdict is `retry`, and give up at
 * once if it is `refuse`.
 */
export function spaceRefusal(
  nodeId: NodeId,
  space: NodeSpace,
  { kind, limit }: Exclude<Verdict, { readonly kind: "fits" }>,
): AspenError {
  const { reserveBytes, quota } = space;
  const details = { nodeId, limit, outcome: "not_applied" };
  const isQuota = limit === "quota" && quota !== undefined;
  const bound = isQuota
    ? `within its quota of ${mebibytes(quota.quotaBytes)} (${mebibytes(quota.usedBytes)} are used)`
    : `on its disk, where it keeps ${mebibytes(reserveBytes)} free`;
  if (kind === "retry") {
    const message = `node ${nodeId} has little room ${bound}, and first stores earlier writes. Try again`;
    return new AspenError("resource_exhausted", message, { details });
  }
  const remedy = isQuota ? "raise quota-bytes on that node" : "give that node more disk space";
  const message = `node ${nodeId} has no room for this ${bound}. Delete data, or ${remedy}; writes then resume by themselves`;
  return new AspenError("resource_exhausted", message, { details, retryable: false });
}

/**
 * Creates the error for a disk that is too full for any write. That includes deletions, because they have to be written
 * to the log first.
 */
export function floorRefusal(nodeId: NodeId, availableBytes: number): AspenError {
  const problem = `the disk of node ${nodeId} has ${mebibytes(availableBytes)} free, which is too little for any write, also for a deletion`;
  const message = `${problem}. Free space outside of its data directory, or enlarge the disk; writes then resume by themselves`;
  return new AspenError("resource_exhausted", message, {
    details: { nodeId, limit: "reserve", outcome: "not_applied" },
    retryable: false,
  });
}

/**
 * Whether an error means that a node has no room. It includes `disk_full`, with which some members reject large
 * values.
 */
export function isLackOfSpace({ code, details }: AspenError): boolean {
  return code === "disk_full" || (code === "resource_exhausted" && details["limit"] !== undefined);
}

export function mebibytes(bytes: number): string {
  return `${Math.ceil(Math.max(0, bytes) / 1_048_576)} MiB`;
}
