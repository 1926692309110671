/** Schedules on a platform that has to download the cron library, as a page does. It replaces a module, so it needs its own process. */
import { AspenError } from "@aspenjs/runtime";
import { Cron } from "croner";
import { beforeEach, expect, test, vi } from "vitest";
import { loadCron as loadInPage } from "../src/platform/portable/cron.ts";
import { setUp } from "./queue-world.ts";

const loadCron = vi.hoisted(() => vi.fn<typeof loadInPage>());
vi.mock("#platform/cron", () => ({ loadCron }));
beforeEach(() => void loadCron.mockReset().mockResolvedValue(Cron));

test("a worker reports a failed download once, works meanwhile, and adds the missed jobs afterwards", async () => {
  const { world, client, queue } = setUp();
  await queue.schedule("s", { cron: "* * * * *" }, "scheduled");
  await world.settle(client.co.close());
  const failure = new AspenError("unavailable", "no script");
  loadCron.mockRejectedValue(failure);
  const [jobs, errors] = [[], []];
  const inPage = world.client().co.queue("q");
  const worker = inPage.work((job) => jobs.push(job), { onError: (error) => errors.push(error) });
  await world.settle(inPage.add("added"));
  await world.advance(60_000);
  expect({ jobs, errors }).toEqual({ jobs: ["added"], errors: [failure] });

  loadCron.mockResolvedValue(Cron);
  await world.advance(2_000);
  expect(jobs.slice(0, 2)).toEqual(["added", "scheduled"]);
  await world.settle(worker.close());
});

test("a schedule stores the job as it was at the call", async () => {
  const { world, queue, drain } = setUp();
  const job = { kind: "sales" };
  const defined = queue.schedule("s", { cron: "* * * * *" }, job);
  job.kind = "changed";
  await defined;
  await world.advance(60_000);
  expect(await drain()).toEqual([{ kind: "sales" }]);
});

test("a signal ends the wait for the download, and the next call gets the library", async () => {
  await expect(loadInPage(undefined, AbortSignal.abort())).rejects.toMatchObject({ code: "timeout" });
  expect(await loadInPage()).toBe(Cron);
});
