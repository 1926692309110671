import { DecodeError, type RowReader } from "@aspenjs/codec";
import { readMembership } from "@aspenjs/codec/internal";
import type { Membership } from "@aspenjs/ports";
import { membershipProblem } from "@aspenjs/ports/internal";

/** Reads the row to its end; what it returns is a legal membership. @throws DecodeError */
export function readLegalMembership(row: RowReader): Membership {
  const membership = readMembership(row);
  const problem = membershipProblem(membership);
  if (problem !== undefined) throw new DecodeError(problem);
  return membership;
}
