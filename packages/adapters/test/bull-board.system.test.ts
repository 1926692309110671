import { openMemory } from "@aspenjs/embedded";
import { createBullBoard } from "@bull-board/api";
import { ExpressAdapter } from "@bull-board/express";
import express from "express";
import { expect, test } from "vitest";
import { AspenAdapter } from "../src/bull-board/index.ts";
import { serve } from "./serve.ts";

async function boardOf(queue, options?) {
  const serverAdapter = new ExpressAdapter();
  createBullBoard({ queues: [new AspenAdapter(queue, options)], serverAdapter });
  const { url } = await serve(express().use(serverAdapter.getRouter()));
  const headers = { "content-type": "application/json" };
  return {
    show: async (query) => (await (await fetch(`${url}/api/queues?activeQueue=q&${query}`)).json()).queues[0],
    act: async (path, method = "PUT", body = {}) => {
      const response = await fetch(`${url}/api/queues/q/${path}`, { method, headers, body: JSON.stringify(body) });
      return response.ok ? "ok" : `${response.status} ${await response.text()}`;
    },
  };
}

test("a read ticket is enough for pages of jobs", async () => {
  await using aspen = await openMemory();
  await aspen.queue("q").addMany([...Array(1_003).keys()]);
  const reader = await aspen.connect({ ticket: await aspen.issueTicket({ access: "read" }) });
  const { show, act } = await boardOf(reader.queue("q"), { readOnlyMode: true });
  const { jobs, counts } = await show("status=waiting&page=334&jobsPerPage=3");
  expect([counts.waiting, jobs.map(({ data }) => data)]).toEqual([1_003, [999, 1_000, 1_001]]);
  expect(await act("empty")).toMatch(/^405/);
});

test("each action takes effect, or says why not", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { attempts: 1, keep: { completed: { count: 10 } } });
  const { show, act } = await boardOf(queue);
  await queue.addMany([...Array(150).keys()]);
  const worker = queue.work((_job, { fail }) => fail(new Error("no")), { concurrency: 150, onFail: () => {} });
  await queue.untilEmpty();
  await worker.close();
  for (const jobId of ["a/1", "b", "c", "d"]) {
    expect(await act("add", "POST", { name: "", data: {}, options: { jobId, delay: 600_000 } })).toBe("ok");
  }
  await queue.cancel("d");
  expect(await act(`${(await show("status=failed")).jobs[0].id}/retry`)).toBe("ok");
  expect(await queue.count("dead")).toBe(149);
  expect(await act("c/update-data", "PATCH", { jobData: {} })).toContain("Aspen cannot change the data");
  expect(await act("d/retry")).toMatch(/^405/);
  expect(await act("add", "POST", { name: "", data: {}, options: { lifo: true } })).toContain("lifo");
  for (const path of ["pause", "retry/failed", "a%2F1/promote", "b/clean", "promote"]) {
    expect(await act(path), path).toBe("ok");
  }
  expect(await show("")).toMatchObject({
    isPaused: true,
    counts: { waiting: 152, failed: 0, delayed: 0, completed: 1 },
  });
  expect(await act("obliterate")).toContain("Aspen cannot obliterate");
  await aspen.clock.advance(5_000);
  for (const path of ["resume", "empty", "clean/completed"]) expect(await act(path), path).toBe("ok");
  await queue.schedule("yearly", { cron: "0 0 1 1 *" }, 1);
  expect(await show("")).toMatchObject({ isPaused: false, jobs: [], jobSchedulerCount: 1 });
  expect(await new AspenAdapter(queue).getJobSchedulers()).toMatchObject([{ id: "yearly", pattern: "0 0 1 1 *" }]);
  // bull-board 9.15 calls this method, and requires it in its types.
  await expect(new AspenAdapter(queue).createJobScheduler()).rejects.toMatchObject({ code: "unsupported" });
});

test("cleaning spares the jobs of the last five seconds, in each state", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { attempts: 1, keep: { completed: { count: 10 } } });
  const { show, act } = await boardOf(queue);
  const finish = async () => {
    const worker = queue.work((job, { fail }) => job === "fails" && fail(new Error("no")), { onFail: () => {} });
    await queue.untilEmpty();
    await worker.close();
  };
  const clean = async (...statuses) => {
    for (const status of statuses) expect(await act(`clean/${status}`)).toBe("ok");
    return (await show("")).counts;
  };
  await queue.addMany(["fails", "works"]);
  await finish();
  // These are as old as the others, but end later.
  await queue.addMany(["fails", "works"]);
  await aspen.clock.advance(6_000);
  await finish();
  expect(await clean("failed", "completed")).toMatchObject({ failed: 1, completed: 1 });
  for (const ageMs of [2_000, 4_000]) {
    await Promise.all([queue.add("waits"), queue.add("later", { delayMs: 600_000 })]);
    await aspen.clock.advance(ageMs);
  }
  const counts = await clean("failed", "completed", "wait", "delayed");
  expect(counts).toMatchObject({ failed: 0, completed: 0, waiting: 1, delayed: 1 });
  await expect(queue.clear({ olderThanMs: -1 })).rejects.toMatchObject({ code: "invalid_request" });
});

test("promoting all jobs spares those that sleep, whose titles name the sleep", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q");
  const { show, act } = await boardOf(queue);
  await queue.add(1, { id: "sleeps" });
  await queue.add(2, { delayMs: 600_000 });
  const worker = queue.work((_job, { sleep }) => sleep("trial", 600_000));
  await expect.poll(() => queue.count("delayed"), { timeout: 60_000 }).toBe(2);
  await worker.close();
  expect(await act("promote")).toBe("ok");
  expect((await show("status=delayed")).jobs).toMatchObject([{ id: "sleeps", name: 'q (sleep "trial")' }]);
  expect(await act("sleeps/promote")).toMatch(/^405.*aspen queue wake --sleep/);
  expect(await queue.count("waiting")).toBe(1);
});

test.for(["promote", "a/promote"])("%s retries a step, and spares the sleep that is its timeout", async (path) => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q");
  const { act } = await boardOf(queue);
  await queue.add(1, { id: "a" });
  let callCount = 0;
  const charge = () => Promise.reject(new Error(`refused ${++callCount} times`));
  const retries = { attempts: 5, backoff: { delayMs: 600_000 } };
  queue.work((_job, { step, sleep }) => Promise.race([step("charge", charge, retries), sleep("timeout", 86_400_000)]), {
    onError: () => {},
  });
  const counts = async () => [callCount, await queue.count("delayed")];
  await expect.poll(counts, { timeout: 60_000 }).toEqual([1, 1]);
  for (const each of ["pause", path, "resume"]) expect(await act(each)).toBe("ok");
  await expect.poll(counts, { timeout: 60_000 }).toEqual([2, 1]);
});
