/**
 * Fetches the other members' changes of all documents, before this node copies the documents into a backup.
 *
 * Invariants
 * DP2  Afterwards this node has everything that each member had at the call, if it can reach that member. The call
 *      fails if a member responds, but does not compare its documents.
 */
import type { NodeRecord, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import type { MemberDifferences } from "./replicas/member-differences.ts";
import type { MemberReplicas } from "./sync/member-replicas.ts";

export interface DocumentGatheringDeps {
  readonly transport: Pick<Transport, "connect" | "connectedPeers" | "localPeerId">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly clock: Clock;
  readonly differences: MemberDifferences;
  readonly members: MemberReplicas;
  /** Whether to go on although the comparison of this document has failed. */
  readonly isSkipped: (name: string, cause: AspenError) => boolean;
}

/** Fetches the changes of documents from all reachable members. @throws AspenError `unavailable` */
export async function gatherDocuments(deps: DocumentGatheringDeps): Promise<void> {
  const others = deps.directory.members.filter(({ peerId }) => peerId !== deps.transport.localPeerId);
  await Promise.all(others.map((member) => gatherFrom(deps, member)));
}

/**
 * Fetches the changes of documents from one member. It retries for a while, because the member may have just started,
 * or be busy.
 */
async function gatherFrom(
  { transport, clock, differences, members, isSkipped }: DocumentGatheringDeps,
  member: NodeRecord,
): Promise<void> {
  const { nodeId } = member;
  let endMs: number | undefined;
  let refusal: AspenError | undefined;
  while (await isReachable(transport, member)) {
    if (refusal !== undefined && endMs !== undefined && clock.nowMs() >= endMs) throw refusal;
    const [failure] = await differences
      .compare(member, (document) => members.exchange(document, member))
      .then(
        ({ failures }) =>
          [...failures].flatMap(([name, cause]) =>
            isSkipped(name, cause) ? [] : { what: `the document "${name}"`, cause },
          ),
        (error: unknown) => [{ what: "documents", cause: asAspenError(error) }],
      );
    if (failure === undefined) return;
    const { what, cause } = failure;
    const problem = `node ${nodeId} may have changes of ${what} that this node lacks`;
    refusal = new AspenError("unavailable", `${problem}: ${cause.message}. Try again, or stop node ${nodeId}`, {
      cause,
    });
    endMs ??= clock.nowMs() + limits.documentPatienceMs;
    await sleep(clock, limits.documentReviewMs);
  }
}

async function isReachable(transport: DocumentGatheringDeps["transport"], member: NodeRecord): Promise<boolean> {
  const { peerId, addresses } = member;
  if (transport.connectedPeers.includes(peerId)) return true;
  const dials = addresses.map((address) => transport.connect(address, { deadlineMs: limits.dialMs }));
  await Promise.any(dials).catch(() => undefined);
  return transport.connectedPeers.includes(peerId);
}
