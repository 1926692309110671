import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";

const JOBS = Array.from({ length: 40 }, (_, job) => job);
const RETRY = { backoff: { delayMs: 1 } };
const KEEP = { completed: { count: 100 } };

export function testQueueUpgrade(release: EarlierRelease): void {
  test(`workers of release ${release.version} and of this one share a queue, on a node of the earlier one`, async ({
    skip,
  }) => {
    skip(!(await hasRelease(release)), `this clone lacks the commit ${release.commit}`);
    const earlier = createRequire(import.meta.url)((await installRelease(release)).embedded) as typeof current;
    const directory = await mkdtemp(join(tmpdir(), "aspen-queue-upgrade-"));
    onTestFinished(() => rm(directory, { recursive: true }));
    await using node = await earlier.open({ directory, listen: `127.0.0.1:${(await freePorts(1))[0]}` });
    await using aspen = await current.connect(await node.issueTicket({ access: "write" }));
    const old = node.queue<number>("q", RETRY);
    const queue = aspen.queue<number>("q", { ...RETRY, keep: KEEP });
    const optionsOf = (job: number) => (job % 2 === 0 ? {} : { group: `g${job % 3}` });
    await old.addMany(JOBS.slice(0, 20), optionsOf);
    await queue.addMany(JOBS.slice(20), optionsOf);

    const go = Promise.withResolvers<void>();
    const firstIds = [old, queue].map(
      (each) =>
        new Promise<string>((resolve) => {
          each.work(
            async (job, { id, attempt, tx }) => {
              resolve(id);
              await go.promise;
              if (attempt === 1) throw new Error("once");
              tx.add(`done/${job}`, 1);
            },
            { concurrency: 3, onError: () => undefined },
          );
        }),
    );
    const [inOld = "", inNew = ""] = await Promise.all(firstIds);
    // Each release cancels a job that the other one is running.
    expect([await queue.cancel(inOld), await node.queue("q", { keep: KEEP }).cancel(inNew)]).toEqual([true, true]);
    go.resolve();
    await queue.untilEmpty();
    const cancelled = (await queue.list("cancelled")).jobs.map(({ job }) => job);
    expect(cancelled).toHaveLength(2);
    expect(await Promise.all(JOBS.map((job) => aspen.get(`done/${job}`)))).toEqual(
      JOBS.map((job) => (cancelled.includes(job) ? undefined : "1")),
    );
  }, 900_000);
}
