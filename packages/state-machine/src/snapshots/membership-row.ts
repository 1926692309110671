import { DecodeError, type RowReader } from "@aspenjs/codec";
import { readStoredMembership } from "@aspenjs/codec/internal";
import type { Membership, StoredMembership } from "@aspenjs/ports";
import { membershipProblem } from "@aspenjs/ports/internal";

/** Reads the whole row and validates the membership. @throws DecodeError */
export function readMembership(row: RowReader): StoredMembership {
  const stored = readStoredMembership(row);
  const problem = stored.logId.index === 0 ? emptyProblem(stored.membership) : membershipProblem(stored.membership);
  if (problem !== undefined) throw new DecodeError(problem);
  return stored;
}

function emptyProblem({ voters, outgoingVoters, learners, nodes }: Membership): string | undefined {
  const size = voters.length + outgoingVoters.length + learners.length + nodes.length;
  return size === 0 ? undefined : "before the first membership entry, the membership must be empty";
}
