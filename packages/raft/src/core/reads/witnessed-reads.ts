import type { LogIndex, PeerId, Term } from "@aspenjs/ports";
import { isQuorumWith } from "../membership/quorum.ts";
import type { RaftView } from "../view.ts";

/**
 * Lets the leader answer a read without a round of heartbeats, for a client that itself asks other voters ("witnesses")
 * for their term (R14). The read is linearizable if each of these witnesses names the returned term, in answer to a
 * question that was sent after the read began: then no quorum had elected a later leader.
 *
 * @param applied the index of the state that is read
 * @param witnesses the voters that the client asks
 * @returns `undefined` when the read needs a round
 */
export function termToWitness(view: RaftView, applied: LogIndex, witnesses: readonly PeerId[]): Term | undefined {
  const { leading, committed } = view;
  if (leading === undefined || committed < leading.termStart || applied < committed) return undefined;
  return isQuorumWith(view.membership.membership, view.nodeId, witnesses) ? view.hardState.term : undefined;
}
