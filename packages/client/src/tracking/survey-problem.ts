import { shortAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Verdict } from "./cluster-choice.ts";
import type { Survey } from "./surveyor.ts";

const SHOWN_FAILURES_MAX = 3;

/** Says why a survey has found no cluster to use. The error is retryable if a client that starts should wait. */
export function problemOf(verdict: Verdict, { visits, failures }: Survey): AspenError {
  if (verdict === "ambiguous") {
    const message = "peers leads to several clusters with this secret; stop all but one, or give each its own secret";
    return new AspenError("conflict", message, { retryable: false, details: { reason: "severalClusters" } });
  }
  if (verdict === "onlyLeft") {
    return new AspenError(
      "unavailable",
      "only a cluster that this client has left serves; restart the program to use it",
    );
  }
  if (visits.length > 0 && visits.every(({ members }) => members.length === 0)) {
    const message =
      "the instances at peers have not formed their cluster yet; their own warnings say what they wait for";
    return new AspenError("unavailable", message, { details: { reason: "forming" } });
  }
  const answers = failures.filter(({ peerId }) => peerId !== undefined);
  const shown = (answers.length > 0 ? answers : failures).slice(0, SHOWN_FAILURES_MAX);
  const reasons = shown.map(({ address, error }) => `${shortAddress(address)}: ${error.message}`);
  const refusal = answers[0]?.error;
  if (refusal !== undefined && visits.length === 0 && answers.every(({ error }) => isFinal(error))) {
    return new AspenError(refusal.code, reasons[0] ?? "", { details: refusal.details });
  }
  return new AspenError("unavailable", ["no node at peers serves the cluster", ...reasons].join("; "));
}

function isFinal({ code }: AspenError): boolean {
  return code === "unauthorized" || code === "unsupported";
}
