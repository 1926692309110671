import type { LogIndex, Membership, NodeId, NodeRecord } from "@aspenjs/ports";
import type { ClusterMessage, ClusterMessageAnswerOf } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { judge, type Ballot, type Verdict } from "./verdict.ts";

export type ChecksumAnswer = ClusterMessageAnswerOf<Extract<ClusterMessage, { readonly kind: "getChecksum" }>>;

export interface RoundDeps {
  readonly nodeId: NodeId;
  readonly membership: Membership;
  /** Asks a member for its checksum. It is called for this node too. */
  readonly ask: (member: NodeRecord) => Promise<ChecksumAnswer>;
  /** Waits before members are asked again. Resolves with `false` if the round must end. */
  readonly wait: () => Promise<boolean>;
}

/** Collects checksums until they decide the verdict, or no more can come. `index` is that of the marking entry. */
export async function collectVerdict(
  deps: RoundDeps,
): Promise<{ readonly verdict: Verdict; readonly index: LogIndex }> {
  const { nodeId, membership } = deps;
  const ballots = new Map<NodeId, Ballot>();
  let index: LogIndex | undefined;
  for (let pending = membership.nodes; ;) {
    const responses = await Promise.all(pending.map((member) => deps.ask(member).catch(asAbsent)));
    pending = pending.filter((member, position) => {
      const response = responses[position];
      if (response?.kind === "damaged") ballots.set(member.nodeId, { kind: "damaged" });
      if (response?.kind === "computed") {
        index ??= response.index;
        if (response.index === index) ballots.set(member.nodeId, response);
      }
      return response?.kind === "pending";
    });
    const verdict = judge(nodeId, ballots, membership);
    const isDecided = verdict.kind !== "unknown" && verdict.kind !== "disputed";
    if (isDecided || pending.length === 0 || !(await deps.wait())) return { verdict, index: index ?? 0 };
  }
}

/** Counts a member as absent if the request failed, because it is unreachable or does not know the request. */
function asAbsent(error: unknown): ChecksumAnswer {
  if (error instanceof AspenError) return { kind: "absent" };
  throw error;
}
