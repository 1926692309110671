import { latencyOf } from "../harness/statistics.ts";
import { formatCell, formatFigure, formatRatio, MISSING, type Cell } from "../harness/table.ts";
import { EXPIRED_GET, STILL_THERE, type CountSample } from "./expiry.ts";
import type { Outcome } from "./instance.ts";
import type { Sample } from "./open-loop.ts";
import { STALE_GET } from "./requests.ts";

export const COLUMNS = ["lasted, s", "other requests", "failed", "p50 ms", "p99 ms", "p99 ÷ undisturbed"];

/** Returns a row for each disturbance, and with `byKind` one more for each kind of request. */
export function rowsOf(outcomes: readonly Outcome[], byKind = false): Cell[][] {
  const undisturbed = outcomes.find(({ disturbance }) => disturbance === "none")?.requests ?? [];
  return outcomes.flatMap((outcome) => {
    const { disturbance, disturbedMs } = outcome;
    const others = otherRequestsOf(outcome);
    const lasted = disturbance === "none" ? MISSING : (disturbedMs / 1_000).toFixed(1);
    const kinds = byKind ? [...Map.groupBy(others, ({ kind }) => kind)] : [];
    return [
      [disturbance, lasted, ...figuresOf(others, undisturbed)],
      ...kinds.map(([kind, samples]) => [`  ${kind}`, "", ...figuresOf(samples, undisturbed)]),
    ];
  });
}

/** Returns a line that counts the gets that have read an expired key, if the disturbance made any such gets. */
export function expiredReadLinesOf({ disturbance, ownCalls }: Outcome): string[] {
  const gets = ownCalls.filter(({ kind }) => kind === EXPIRED_GET);
  if (gets.length === 0) return [];
  const readCount = gets.filter(({ failure }) => failure === STILL_THERE).length;
  const p99 = formatFigure(latencyOf(gets.map(({ latencyMs }) => latencyMs)).p99Ms);
  const counts = `${formatCell(readCount)} of ${formatCell(gets.length)}`;
  return [`- ${disturbance}: ${counts} gets of expired keys still read them; their p99 is ${p99} ms`];
}

/** Returns a line for each count during the expiry, and one that compares deleting a key with putting it. */
export function expiryCostLinesOf({ disturbance, ownCalls, keyCosts }: Outcome): string[] {
  const lines = ownCalls
    .filter((sample): sample is CountSample => "storedCount" in sample)
    .map(({ kind, latencyMs, failure, storedCount }) => {
      const ended = failure === undefined ? "took" : `failed (${failure}) after`;
      return `a ${kind} ${ended} ${formatFigure(latencyMs)} ms, with ${formatCell(storedCount)} expired keys stored`;
    });
  if (keyCosts !== undefined) {
    const { count, putUs, deletionUs } = keyCosts;
    const costs = `deleting a key took ${formatFigure(deletionUs)} µs of CPU, and putting it ${formatFigure(putUs)}`;
    lines.push(`${costs}: a ratio of ${formatRatio(deletionUs, putUs)}, over ${formatCell(count)} keys`);
  }
  return lines.map((line) => `- ${disturbance}: ${line}`);
}

/** Returns lines that count the failures, also those that the table leaves out. */
export function failureLinesOf(outcome: Outcome): string[] {
  const groups = {
    "other requests": failuresOf(otherRequestsOf(outcome)),
    "its own calls": failuresOf(outcome.ownCalls.filter(({ failure }) => failure !== STILL_THERE)),
    "worker and subscriber": outcome.backgroundFailures,
  };
  return Object.entries(groups).flatMap(([title, failures]) => {
    const counts = [...Map.groupBy(failures, String)].map(
      ([failure, { length }]) => `${formatCell(length)} × ${failure}`,
    );
    return counts.length === 0 ? [] : [`- ${outcome.disturbance}, failures of ${title}: ${counts.join(", ")}`];
  });
}

function otherRequestsOf({ disturbance, requests }: Outcome): readonly Sample[] {
  return disturbance === "quorum" ? requests.filter(({ kind }) => kind === STALE_GET) : requests;
}

/** Failed requests count with the time that they took, because leaving them out would hide the longest waits. */
function figuresOf(samples: readonly Sample[], undisturbed: readonly Sample[]): Cell[] {
  const kinds = new Set(samples.map(({ kind }) => kind));
  const usual = undisturbed.filter(({ kind }) => kinds.has(kind)).map(({ latencyMs }) => latencyMs);
  const { p50Ms, p99Ms } = latencyOf(samples.map(({ latencyMs }) => latencyMs));
  const ratio = formatRatio(p99Ms, usual.length === 0 ? undefined : latencyOf(usual).p99Ms);
  return [samples.length, failuresOf(samples).length, formatFigure(p50Ms), formatFigure(p99Ms), ratio];
}

function failuresOf(samples: readonly Sample[]): string[] {
  return samples.flatMap(({ kind, failure }) => (failure === undefined ? [] : [`${kind} (${failure})`]));
}
