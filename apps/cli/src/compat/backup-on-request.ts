import { isUnknownRequest } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

/** Rethrows the error of `describeBackups`. If the leader does not know that request, the error says what to do. */
export function explainOldLeader(error: unknown): never {
  if (!isUnknownRequest(error)) throw error;
  const problem = "the leader runs a release before 0.8.0, which cannot back up to a destination on request";
  throw new AspenError("unsupported", `${problem}; upgrade it, or give the name of a file`, { cause: error });
}
