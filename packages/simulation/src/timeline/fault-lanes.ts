import type { PlannedFault } from "../faults/fault-plan.ts";
import type { TraceLine, Violation } from "../observation/trace.ts";
import { byNumber, packRows, type Lane, type Mark, type Span } from "./lane.ts";
import { seconds, type TimelineScale } from "./scale.ts";

/** Facts about a run that the timeline needs and that its trace does not contain. */
export interface TimelineFacts {
  readonly seed?: number;
  /** A command that repeats the run. */
  readonly reproduce?: string;
  /** The planned faults, from which the timeline takes the exact end of each. */
  readonly plan?: readonly PlannedFault[];
  /** Duration of the chaos phase. */
  readonly chaosMs?: number;
  readonly violation?: Violation | undefined;
}

/** A fault with its start and end. */
export interface InjectedFault {
  readonly name: string;
  readonly text: string;
  readonly fromUs: number;
  /** Equal to `fromUs` for a fault without a duration. */
  readonly toUs: number;
  /** Names of the affected nodes. */
  readonly nodes: readonly string[];
  readonly isCut: boolean;
}

export interface FaultHistory {
  readonly faults: readonly InjectedFault[];
  /** When the chaos phase ended and all faults were healed, estimated from the trace. */
  readonly healedUs: number | undefined;
}

const ROW_HEIGHT = 17;
const CUTS = new Set(["isolate-node", "isolate-leader", "split-cluster", "one-way-cut", "bridge"]);
/** The names of the faults without a duration, which a trace without its plan would not reveal. */
const INSTANT_FAULTS = new Set([
  "kill-client",
  "reset-connections",
  "clock-jump",
  "bit-rot",
  "machine-loss",
  "transfer-leadership",
  "take-snapshot",
  "change-membership",
]);
/** The fault that is injected after all others were healed. */
const AFTER_HEALING = "minority";

export function faultHistoryOf(lines: readonly TraceLine[], endUs: number, facts: TimelineFacts): FaultHistory {
  const healedUs = healingTimeOf(lines, endUs, facts);
  const open: TraceLine[] = [];
  const faults: InjectedFault[] = [];
  for (const line of lines.filter(({ kind }) => kind === "fault")) {
    if (line.text !== "ends") {
      open.push(line);
      continue;
    }
    const start = takeStart(open, line, facts.plan);
    if (start !== undefined) faults.push(injectedFault(start, line.atUs));
  }
  // Faults that were still active when all faults were healed have no "ends" line in the trace.
  for (const line of open) {
    const isInstant = durationOf(line, facts.plan) === 0;
    const lastUs = line.who === AFTER_HEALING ? endUs : (healedUs ?? endUs);
    faults.push(injectedFault(line, isInstant ? line.atUs : Math.max(line.atUs, lastUs)));
  }
  return { faults: faults.toSorted((left, right) => left.fromUs - right.fromUs), healedUs };
}

/**
 * Finds the start line of the fault that ends with this line, removes it from `open` and returns it. The plan
 * identifies it by its duration. Without a plan it is the first open fault with this name, which may be wrong if
 * several overlap.
 */
function takeStart(
  open: TraceLine[],
  { who, atUs }: TraceLine,
  plan: readonly PlannedFault[] | undefined,
): TraceLine | undefined {
  const endsNow = (line: TraceLine): boolean => line.atUs + (durationOf(line, plan) ?? -1) === atUs;
  const exact = open.findIndex((line) => line.who === who && endsNow(line));
  const mayEnd = (line: TraceLine): boolean => line.who === who && durationOf(line, plan) !== 0;
  const position = exact >= 0 ? exact : open.findIndex(mayEnd);
  return position < 0 ? undefined : open.splice(position, 1)[0];
}

/**
 * Returns the duration, in microseconds, of the fault that starts with this line, or `undefined` if it is not known.
 */
function durationOf({ who, atUs }: TraceLine, plan: readonly PlannedFault[] | undefined): number | undefined {
  if (INSTANT_FAULTS.has(who)) return 0;
  const planned = plan?.find(({ name, atMs }) => name === who && atMs * 1_000 === atUs);
  return planned && planned.durationMs * 1_000;
}

function healingTimeOf(
  lines: readonly TraceLine[],
  endUs: number,
  { plan, chaosMs }: TimelineFacts,
): number | undefined {
  const afterUs = lines.find(({ kind, who }) => kind === "fault" && who === AFTER_HEALING)?.atUs;
  if (chaosMs === undefined) return afterUs;
  // The chaos phase starts when the cluster is initialized, shortly after its first leader is elected.
  const startUs = lines.find(({ kind, text }) => kind === "role" && text.startsWith("leader"))?.atUs ?? 0;
  const lastUs = (plan ?? []).reduce((last, { atMs }) => Math.max(last, atMs * 1_000), startUs + chaosMs * 1_000);
  const healedUs = Math.min(lastUs, afterUs ?? Infinity);
  return healedUs >= endUs ? undefined : healedUs;
}

function injectedFault({ who, text, atUs }: TraceLine, toUs: number): InjectedFault {
  return { name: who, text, fromUs: atUs, toUs, isCut: CUTS.has(who), nodes: affectedNodes(who, text) };
}

/** Returns the nodes that a fault's description names. For a split, that is the smaller group, or both if equal. */
function affectedNodes(name: string, text: string): readonly string[] {
  if (name === "one-way-cut") return nodesIn(text).slice(0, 1);
  if (name === "split-cluster") return smallerGroup(text.split(" | "));
  if (name === "bridge") return smallerGroup((text.split(" are connected ")[0] ?? "").split(" and "));
  return nodesIn(text);
}

function nodesIn(text: string): readonly string[] {
  return [...new Set([...text.matchAll(/\b(?:peer-|node )(\d+)/g)].map(([, nodeId]) => `node ${nodeId}`))];
}

function smallerGroup([left = "", right = ""]: readonly string[]): readonly string[] {
  const groups = [nodesIn(left), nodesIn(right)] as const;
  if (groups[0].length === groups[1].length) return groups.flat();
  return groups[0].length < groups[1].length ? groups[0] : groups[1];
}

/** One lane for each kind of fault. */
export function faultLanes(faults: readonly InjectedFault[], scale: TimelineScale): readonly Lane[] {
  const names = [...new Set(faults.map(({ name }) => name))].sort(byNumber);
  return names.map((name) => {
    const own = faults.filter((fault) => fault.name === name);
    const lasting = own.filter(({ fromUs, toUs }) => toUs > fromUs);
    const instant = own.filter(({ fromUs, toUs }) => toUs === fromUs);
    return { name, hasGround: false, rows: packRows(lasting.map(spanOf), instant.map(markOf), ROW_HEIGHT, scale) };
  });
}

function spanOf({ fromUs, toUs, text, name }: InjectedFault): Span {
  const tip = `${seconds(fromUs)} to ${seconds(toUs)}: ${name}, ${text}`;
  return { fromUs, toUs, style: "fault", label: text, labelPlace: "anywhere", tip };
}

function markOf({ fromUs, text }: InjectedFault): Mark {
  return { atUs: fromUs, style: "moment", sign: "", tip: `${seconds(fromUs)}: ${text}` };
}
