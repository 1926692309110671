import type { TraceLine } from "../observation/trace.ts";
import type { InjectedFault } from "./fault-lanes.ts";
import { byNumber, packRows, type Lane, type Mark, type Span } from "./lane.ts";
import { seconds, type TimelineScale } from "./scale.ts";

interface NodeState {
  readonly style: string;
  readonly label: string;
  readonly text: string;
}

const STATE_HEIGHT = 20;
const FAULT_HEIGHT = 17;
const END_SIGNS: Readonly<Record<string, string>> = { killed: "✕", powerCut: "⚡", failed: "!", refused: "⊘" };
/** These faults are visible in the state of the node, and need no bar below it. */
const SHOWN_AS_STATES = new Set([
  "kill-process",
  "power-cut",
  "power-cut-everywhere",
  "pause-process",
  "stall-process",
  "flood",
]);

/** One lane for each node: its state over time, and below it the faults that affect it. */
export function nodeLanes(
  lines: readonly TraceLine[],
  faults: readonly InjectedFault[],
  scale: TimelineScale,
): readonly Lane[] {
  const names = [...new Set(lines.filter(({ kind }) => kind === "life").map(({ who }) => who))].sort(byNumber);
  return names.map((name) => {
    const own = lines.filter(({ who, kind }) => who === name && (kind === "life" || kind === "role"));
    const spans = faults.filter((fault) => hasBar(fault) && fault.nodes.includes(name)).map(faultSpan);
    const faultRows = spans.length === 0 ? [] : packRows(spans, [], FAULT_HEIGHT, scale);
    return {
      name,
      hasGround: true,
      rows: [{ height: STATE_HEIGHT, spans: stateSpans(own, scale.endUs), marks: endMarks(own) }, ...faultRows],
    };
  });
}

function hasBar({ name, fromUs, toUs }: InjectedFault): boolean {
  return toUs > fromUs && !SHOWN_AS_STATES.has(name);
}

function faultSpan({ name, text, fromUs, toUs, isCut }: InjectedFault): Span {
  const tip = `${seconds(fromUs)} to ${seconds(toUs)}: ${name}, ${text}`;
  return { fromUs, toUs, style: isCut ? "cut" : "hampered", label: text, labelPlace: "anywhere", tip };
}

function stateSpans(lines: readonly TraceLine[], endUs: number): readonly Span[] {
  const spans: Span[] = [];
  let state: NodeState | undefined;
  let beforePause: NodeState | undefined;
  let sinceUs = 0;
  const endState = (untilUs: number): void => {
    if (state === undefined || untilUs <= sinceUs) return;
    const tip = `${seconds(sinceUs)} to ${seconds(untilUs)}: ${state.text}`;
    spans.push({ fromUs: sinceUs, toUs: untilUs, style: state.style, label: state.label, labelPlace: "inside", tip });
  };
  for (const { atUs, kind, text } of lines) {
    const isResumed = text === "resumed" && kind === "life";
    const next =
      kind === "role" ? roleState(text) : isResumed ? (beforePause ?? processState(text)) : processState(text);
    if (next.style === "paused" && state?.style !== "paused") beforePause = state;
    if (next.text === state?.text) continue;
    endState(atUs);
    state = next;
    sinceUs = atUs;
  }
  endState(endUs);
  return spans;
}

/** Parses the trace line of a change of role, such as `leader, term 3`. */
function roleState(text: string): NodeState {
  const [role = "", term = ""] = text.split(", ");
  return { style: role, label: term, text };
}

function processState(text: string): NodeState {
  const style = processStyle(text);
  // A dead process gets no label, because that would hide the symbol that marks its end.
  return { style, label: style in END_SIGNS ? "" : text, text };
}

function processStyle(text: string): string {
  if (text.startsWith("starts")) return "starting";
  if (text === "paused") return "paused";
  if (text === "resumed") return "starting";
  if (text.startsWith("refuses")) return "refused";
  if (text.startsWith("fails")) return "failed";
  return text.startsWith("powerCut") ? "powerCut" : "killed";
}

/** Returns a mark for the end of each process, with the number of unsynced write batches that it lost. */
function endMarks(lines: readonly TraceLine[]): readonly Mark[] {
  return lines.flatMap(({ atUs, kind, text }): readonly Mark[] => {
    const sign = kind === "life" ? END_SIGNS[processStyle(text)] : undefined;
    if (sign === undefined) return [];
    const [, kept = "0", unsynced = "0"] = /(\d+) of (\d+) unsynced/.exec(text) ?? [];
    const lost = Number(unsynced) - Number(kept);
    const tip = `${seconds(atUs)}: ${text}`;
    return [{ atUs, style: "death", sign: lost > 0 ? `${sign}−${lost}` : sign, tip }];
  });
}
