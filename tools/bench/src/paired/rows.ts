/** The rows of the paired comparison, and how one run measures them. */
import type { ChildProgram } from "../harness/child-program.ts";
import { inTurns } from "../harness/turns.ts";
import type { Side } from "./sides.ts";
import type { Subject, Turn } from "./subject.ts";

export const GROUPS = ["start", "put", "get", "mix", "ttl", "memory", "job", "ttl-ratio"] as const;

export interface Plan {
  readonly rows: readonly (typeof GROUPS)[number][];
  readonly callers: readonly number[];
  readonly rounds: number;
  readonly turnMs: number;
  readonly keys?: number;
}

export interface MeasuredRow {
  readonly title: string;
  readonly better: "more" | "less";
  /** For each side, the figures of its turns. */
  readonly figures: readonly (readonly number[])[];
}

/** This number of keys is small enough for a node to cache them all. */
const CACHED_KEYS = 10_000;
const WARM_UP_TURNS = 2;
const TITLES = {
  put: "puts",
  ttl: "puts with a time to live",
  get: "gets of cached keys",
  mix: "calls with 90 % gets and 10 % puts",
  job: "jobs",
} as const;

/** Measures all rows of the plan with new processes. */
export async function measureRun(sides: readonly Side[], plan: Plan): Promise<MeasuredRow[]> {
  const rows = plan.rows.includes("start") ? await measureStarts(sides, plan.rounds) : [];
  if (plan.rows.every((group) => group === "start") && plan.keys === undefined) return rows;
  const data = await Promise.all(sides.map((side) => side.createData()));
  const subjects = data.map((each) => each.start());
  const fill = (keys: number) => Promise.all(subjects.map((subject) => subject.call("fill", keys)));
  await fill(CACHED_KEYS);
  for (const group of GROUPS.filter((each) => plan.rows.includes(each))) {
    if (group === "memory") {
      const figures = await inTurns(subjects, 1, (subject) => subject.call("peakMib"));
      rows.push({ title: "most MiB after the rows above", better: "less", figures });
    } else if (group === "ttl-ratio") {
      await fill(2 * CACHED_KEYS);
      rows.push(...(await measureTtlRatios(subjects, plan)));
    } else if (group !== "start") {
      rows.push(...(await measureRates(subjects, plan, TITLES[group], { kind: group, keys: CACHED_KEYS })));
    }
  }
  if (plan.keys !== undefined) {
    await fill(plan.keys);
    const title = `gets of ${plan.keys.toLocaleString("en-US")} keys`;
    rows.push(...(await measureRates(subjects, plan, title, { kind: "get", keys: plan.keys })));
  }
  await Promise.all(subjects.map(close));
  for (const each of data) each.remove();
  return rows;
}

async function measureRates(
  subjects: readonly ChildProgram<Subject>[],
  { callers: counts, rounds, turnMs }: Plan,
  name: string,
  load: Pick<Turn, "kind" | "keys">,
): Promise<MeasuredRow[]> {
  const rows: MeasuredRow[] = [];
  for (const callers of counts) {
    const turn = (subject: ChildProgram<Subject>) => subject.call("rate", { ...load, callers, durationMs: turnMs });
    await inTurns(subjects, WARM_UP_TURNS, turn);
    const title = `${name} a second, ${callers} at a time`;
    rows.push({ title, better: "more", figures: await inTurns(subjects, rounds, turn) });
  }
  return rows;
}

/**
 * Each figure compares two turns of one process that follow each other, in changing order. The two kinds of puts have
 * keys of their own, because a plain put would otherwise have to remove a time to live.
 */
async function measureTtlRatios(subjects: readonly ChildProgram<Subject>[], plan: Plan): Promise<MeasuredRow[]> {
  const rows: MeasuredRow[] = [];
  for (const callers of plan.callers) {
    const common = { keys: CACHED_KEYS, callers, durationMs: plan.turnMs };
    const loads: Turn[] = [
      { ...common, kind: "ttl" },
      { ...common, kind: "put", firstKey: CACHED_KEYS },
    ];
    const figures: number[][] = [];
    for (const subject of subjects) {
      await inTurns(loads, WARM_UP_TURNS, (load) => subject.call("rate", load));
      const [withTtl = [], plain = []] = await inTurns(loads, plan.rounds, (load) => subject.call("rate", load));
      figures.push(withTtl.map((rate, round) => (100 * rate) / (plain[round] ?? Number.NaN)));
    }
    rows.push({ title: `${TITLES.ttl} for 100 plain puts, ${callers} at a time`, better: "more", figures });
  }
  return rows;
}

async function measureStarts(sides: readonly Side[], rounds: number): Promise<MeasuredRow[]> {
  // One round is discarded, because the first start after an installation also reads and compiles the files.
  await inTurns(sides, 1, startTwice);
  const starts = await inTurns(sides, rounds, startTwice);
  return (["new", "existing"] as const).map((kind) => ({
    title: `ms to the first write, ${kind} directory`,
    better: "less",
    figures: starts.map((turns) => turns.map((turn) => turn[kind])),
  }));
}

async function startTwice(side: Side): Promise<{ new: number; existing: number }> {
  const data = await side.createData();
  const start = async (): Promise<number> => {
    const subject = data.start();
    const startMs = await subject.call("startMs");
    await close(subject);
    return startMs;
  };
  const figures = { new: await start(), existing: await start() };
  data.remove();
  return figures;
}

async function close(subject: ChildProgram<Subject>): Promise<void> {
  await subject.call("close");
  await subject[Symbol.asyncDispose]();
}
