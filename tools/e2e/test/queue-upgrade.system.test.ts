import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../workspace/free-ports.ts";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";

const JOBS = Array.from({ length: 40 }, (_, job) => job);
const RETRY = { backoff: { delayMs: 1 } };

test("workers of the last release and of this one share a queue, on a node of the last release", async ({ skip }) => {
  skip(!(await hasRelease(LAST_RELEASE)), `this clone lacks the commit ${LAST_RELEASE.commit}`);
  const earlier = createRequire(import.meta.url)((await installRelease(LAST_RELEASE)).embedded) as typeof current;
  const directory = await mkdtemp(join(tmpdir(), "aspen-queue-upgrade-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await using node = await earlier.open({ directory, listen: `127.0.0.1:${(await freePorts(1))[0]}` });
  await using aspen = await current.connect(await node.issueTicket({ access: "write" }));
  const [old, queue] = [
    node.queue<number>("q", RETRY),
    aspen.queue<number>("q", { ...RETRY, keep: { completed: { count: 100 } } }),
  ];
  expect("cancel" in old).toBe(false);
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
  await expect(queue.cancel(inOld)).rejects.toMatchObject({ code: "unsupported" });
  expect([await queue.cancel(inNew), (await queue.get(inOld))?.state]).toEqual([true, "active"]);
  go.resolve();
  await queue.untilEmpty();
  const cancelled = (await queue.get(inNew))?.job;
  expect(await Promise.all(JOBS.map((job) => aspen.get(`done/${job}`)))).toEqual(
    JOBS.map((job) => (job === cancelled ? undefined : "1")),
  );
}, 900_000);
