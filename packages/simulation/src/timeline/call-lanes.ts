import type { TraceLine } from "../observation/trace.ts";
import type { InjectedFault } from "./fault-lanes.ts";
import { byNumber, packRows, type Lane, type Mark, type Span } from "./lane.ts";
import { seconds, type TimelineScale } from "./scale.ts";

interface TracedCall {
  readonly client: string;
  readonly request: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly result: string;
}

const ROW_HEIGHT = 13;
/** The rows for the calls of a burst are too low for labels, because a burst has many short calls. */
const BURST_ROW_HEIGHT = 5;
const OPERATOR_HEIGHT = 16;
/** The fault that starts a burst: temporary clients that make many calls for at most `BURST_US_MAX`. */
const BURST_FAULT = "isolate-leader";
const BURST_US_MAX = 2_200_000;

/** Returns the timeline's lanes for calls: one for the operator, one per client, and one for all clients of bursts. */
export function callLanes(
  lines: readonly TraceLine[],
  faults: readonly InjectedFault[],
  scale: TimelineScale,
): readonly Lane[] {
  const calls = lines.flatMap((line) => (line.kind === "call" ? [parseCall(line)] : []));
  const operations = lines.filter(({ kind }) => kind === "operator").map(operationMark);
  const lanes: Lane[] = [];
  if (operations.length > 0) {
    const rows = [{ height: OPERATOR_HEIGHT, spans: [], marks: operations }];
    lanes.push({ name: "operator", hasGround: true, rows });
  }
  const byClient = Map.groupBy(calls, ({ client }) => client);
  const burstCalls: TracedCall[] = [];
  for (const name of [...byClient.keys()].sort(byNumber)) {
    const own = byClient.get(name) ?? [];
    if (isBurst(own, faults)) burstCalls.push(...own);
    else lanes.push({ name, hasGround: false, rows: packRows(own.map(callSpan), [], ROW_HEIGHT, scale) });
  }
  if (burstCalls.length > 0) {
    const count = new Set(burstCalls.map(({ client }) => client)).size;
    const rows = packRows(burstCalls.map(callSpan), [], BURST_ROW_HEIGHT, scale);
    lanes.push({ name: `${count} clients of bursts`, hasGround: false, rows });
  }
  return lanes;
}

/**
 * Guesses whether a client was started by a fault for a burst of calls, from all its calls lying shortly after a leader
 * was isolated. An ordinary client that lived only during that time also passes.
 */
function isBurst(calls: readonly TracedCall[], faults: readonly InjectedFault[]): boolean {
  const fromUs = calls.reduce((first, call) => Math.min(first, call.fromUs), Infinity);
  const lastUs = calls.reduce((last, call) => Math.max(last, call.fromUs), 0);
  return faults.some(({ name, fromUs: atUs }) => {
    return name === BURST_FAULT && fromUs >= atUs && lastUs <= atUs + BURST_US_MAX;
  });
}

/** Parses the trace line of a call, such as `set, asked at 17: revision 3`. */
function parseCall({ who, text, atUs }: TraceLine): TracedCall {
  const parts = /^(.*), asked at (\d+): (.*)$/s.exec(text);
  if (parts === null) return { client: who, request: text, fromUs: atUs, toUs: atUs, result: "" };
  const [, request = "", startedUs = "", result = ""] = parts;
  return { client: who, request, fromUs: Math.min(atUs, Number(startedUs)), toUs: atUs, result };
}

function callSpan({ client, request, fromUs, toUs, result }: TracedCall): Span {
  const style = result.startsWith("unknown") ? "unknown" : result.startsWith("refused") ? "turnedDown" : "answered";
  const tip = `${client}, ${seconds(fromUs)} to ${seconds(toUs)}: ${request}: ${result}`;
  return { fromUs, toUs, style, label: request, labelPlace: "inside", tip };
}

function operationMark({ atUs, text }: TraceLine): Mark {
  return {
    atUs,
    style: text.endsWith(": done") ? "operation" : "failedOperation",
    sign: "◆",
    tip: `${seconds(atUs)}: ${text}`,
  };
}
