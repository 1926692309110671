import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import type { Program } from "../program.ts";

const PERIOD_MS = 2_000;
const JOBS = "queue/ticks/jobs/";
const SCHEDULES = "queue/ticks/schedules/";

const headerOf = (text: string): unknown => JSON.parse(text.split("\n")[0] ?? "");

/** Checks that every occurrence of a schedule gets one job, despite skewed clocks and repeated definitions. */
export function scheduleModel({ expect, count }: ModelTools): Model {
  const users = new Set<Program>();
  let lastMs: number | undefined;
  let dueMs: number | undefined;
  const latestWallMs = (programs: Iterable<Program>): number =>
    Math.max(...Array.from(programs, ({ host }) => host.process.clock.wallMs()));
  return {
    prefixes: [JOBS, SCHEDULES],
    situations: ["added"],
    onCommit(changes) {
      for (const { key, before, after } of changes) {
        if (key.includes(SCHEDULES)) {
          if (before === undefined || after === undefined) continue;
          // A second job for an occurrence is left out while the first waits, so only the schedule shows that attempt.
          const { last: fromMs } = headerOf(textOf(before)) as { last: number };
          const { last: toMs } = headerOf(textOf(after)) as { last: number };
          expect(toMs > fromMs, `the schedule has moved from ${fromMs} to ${toMs}`);
          continue;
        }
        const { scheduledAt } = headerOf(textOf(after)) as { scheduledAt: number };
        const isNext = lastMs === undefined || scheduledAt === lastMs + PERIOD_MS;
        expect(isNext, `the job for ${scheduledAt} follows that for ${lastMs}`);
        expect(scheduledAt <= latestWallMs(users), `the job for ${scheduledAt} is early by every clock`);
        count("added", scheduledAt);
        lastMs = scheduledAt;
      }
    },
    async round(program) {
      const queue = program.co.queue("ticks");
      users.add(program);
      await program.keep("schedule", () => ({ [Symbol.asyncDispose]: async () => void (await queue.unschedule("a")) }));
      await queue.schedule("a", { cron: "*/2 * * * * *" }, null);
      return true;
    },
    pending(programs) {
      dueMs ??= latestWallMs(programs) - PERIOD_MS;
      return (lastMs ?? 0) > dueMs ? undefined : `there is no job after that for ${lastMs}`;
    },
  };
}
