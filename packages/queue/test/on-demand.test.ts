/** Queues on a platform that has to download code, as a page does. It replaces a module, so it needs its own process. */
import { AspenError } from "@aspenjs/runtime";
import { beforeEach, expect, test, vi } from "vitest";
import * as code from "../src/on-demand.ts";
import { loadOnDemand as loadInPage } from "../src/platform/portable/on-demand.ts";
import { setUp } from "./queue-world.ts";

const loadOnDemand = vi.hoisted(() => vi.fn<typeof loadInPage>());
vi.mock("#platform/on-demand", () => ({ loadOnDemand }));
beforeEach(() => void loadOnDemand.mockReset().mockResolvedValue(code));

test("a worker reports a failed download once, and adds the missed jobs afterwards", async () => {
  const { world, client, queue } = setUp();
  await queue.schedule("s", { cron: "* * * * *" }, "scheduled");
  await world.settle(client.co.close());
  const failure = new AspenError("unavailable", "no script");
  loadOnDemand.mockRejectedValue(failure);
  const [jobs, errors] = [[], []];
  const inPage = world.client().co.queue("q");
  const worker = inPage.work((job) => jobs.push(job), { onError: (error) => errors.push(error) });
  await world.settle(inPage.add("added"));
  await world.advance(60_000);
  expect({ jobs, errors }).toEqual({ jobs: [], errors: [failure] });

  loadOnDemand.mockResolvedValue(code);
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

test("a signal ends the wait for the download, and the next call gets the code", async () => {
  await expect(loadInPage(undefined, AbortSignal.abort())).rejects.toMatchObject({ code: "timeout" });
  expect((await loadInPage()).WorkerLoop).toBe(code.WorkerLoop);
});
