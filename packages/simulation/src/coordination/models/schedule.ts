import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import type { Program } from "../program.ts";

const PERIOD_MS = 2_000;

/** Checks that every occurrence of a schedule gets one job, despite skewed clocks and repeated definitions. */
export function scheduleModel({ expect, count }: ModelTools): Model {
  const users = new Set<Program>();
  let lastMs: number | undefined;
  let dueMs: number | undefined;
  const latestWallMs = (programs: Iterable<Program>): number =>
    Math.max(...Array.from(programs, ({ host }) => host.process.clock.wallMs()));
  return {
    prefixes: ["queue/ticks/jobs/"],
    situations: ["added"],
    onCommit(changes) {
      for (const { after } of changes) {
        const { scheduledAt } = JSON.parse(textOf(after).split("\n")[0] ?? "") as { scheduledAt: number };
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
