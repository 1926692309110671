/** Three parts of a typical BullMQ application. None keeps keys of its own, or adds a job again to postpone it. */
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { open } from "../src/index.ts";

const WAIT = { timeout: 60_000, interval: 10 };
const keep = { completed: { count: 100 } };
const sign = (body: string): string => createHmac("sha256", "secret").update(body).digest("hex");

async function start() {
  const directory = await mkdtemp(join(tmpdir(), "aspen-jobs-"));
  const aspen = await open({ directory });
  onTestFinished(() => aspen.close().then(() => rm(directory, { recursive: true })));
  return aspen;
}

test("mail: two workers share one rate limit, and call the handler once for each mail", async () => {
  const mail = (await start()).queue<string>("mail");
  const recipients = Array.from({ length: 40 }, (_, at) => `user-${at}`);
  await mail.addMany(recipients);
  const justPast = new Date(Date.now() - 5);
  await mail.add("reminder", { delayMs: justPast.getTime() - Date.now() });
  const sent: { to: string; afterMs: number }[] = [];
  const startMs = performance.now();
  const send = (to: string) => void sent.push({ to, afterMs: performance.now() - startMs });
  const options = { concurrency: 5, rateLimit: { limit: 10, perMs: 400 } };
  mail.work(send, options);
  mail.work(send, options);
  await mail.untilEmpty();

  expect(sent.map(({ to }) => to).toSorted()).toEqual([...recipients, "reminder"].toSorted());
  // Only a lower bound, which a slow machine cannot break.
  for (const [at, { afterMs }] of sent.entries()) expect(afterMs).toBeGreaterThan((at - 1) * 40);
});

test("webhooks: signatures fit, 410 disables the endpoint after one call, and 429 costs no attempt", async () => {
  const answers: Record<string, number[]> = { ok: [200], gone: [410], busy: [429, 429, 200], flaky: [500, 200] };
  const calls: { endpoint: string; isSigned: boolean; atMs: number }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const endpoint = request.url?.slice(1) ?? "";
      calls.push({ endpoint, isSigned: request.headers["signature"] === sign(body), atMs: performance.now() });
      return response.writeHead(answers[endpoint]?.shift() ?? 400, { "retry-after": "1" }).end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server[Symbol.asyncDispose]());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;

  type Delivery = { endpoint: string; event: object; signature: string };
  const webhooks = (await start()).queue<Delivery, number>("webhooks", { attempts: 2, backoff: { delayMs: 10 }, keep });
  const event = { type: "paid", id: 7, at: new Date(), data: { total: 12.5, currency: "€", note: undefined } };
  for (const endpoint of Object.keys(answers)) {
    await webhooks.add({ endpoint, event, signature: sign(JSON.stringify(event)) }, { id: endpoint });
  }
  const disabled: unknown[] = [];
  const worker = webhooks.work(
    async (job, { fail, snooze, signal }) => {
      const request = {
        method: "POST",
        body: JSON.stringify(job.event),
        headers: { signature: job.signature },
        signal,
      };
      const { status, headers, ok } = await fetch(url + job.endpoint, request);
      if (status === 410) fail(new Error("the endpoint is gone"));
      if (status === 429) snooze(Number(headers.get("retry-after")) * 1_000);
      if (!ok) throw new Error(`status ${status}`);
      return status;
    },
    { concurrency: 4, onFail: ({ state, job }) => state === "dead" && disabled.push(job?.endpoint) },
  );
  expect(await Promise.all(["ok", "busy", "flaky"].map((id) => webhooks.result(id)))).toEqual([200, 200, 200]);
  await worker.close();

  expect(calls.map(({ isSigned }) => isSigned)).toEqual(Array(7).fill(true));
  expect(disabled).toEqual(["gone"]);
  expect(await webhooks.get("gone")).toMatchObject({
    state: "dead",
    attempts: 1,
    error: { message: "the endpoint is gone" },
  });
  expect(await webhooks.get("busy")).toMatchObject({ state: "completed", attempts: 1 });
  const [first = 0, , last = 0] = calls.filter(({ endpoint }) => endpoint === "busy").map(({ atMs }) => atMs);
  expect(last - first).toBeGreaterThan(1_990);
});

test("an album waits for its images and shows its progress, and its retry resizes none again", async () => {
  const aspen = await start();
  const images = aspen.queue<string, string>("images", { keep });
  const albums = aspen.queue<string[], string[]>("albums", { keep, backoff: { delayMs: 10 } });
  const resized: string[] = [];
  const slowImage = Promise.withResolvers<void>();
  const resize = async (file: string): Promise<string> => {
    resized.push(file);
    if (file === "b.jpg") await slowImage.promise;
    return `small-${file}`;
  };
  images.work(resize, { concurrency: 3 });
  albums.work(
    async (files, { step, progress, attempt }) => {
      const children = await step("resize", () => images.addMany(files));
      let done = 0;
      const thumbnails = await Promise.all(
        children.map(({ id }) => images.result(id).finally(() => void progress((done += 1)))),
      );
      if (attempt === 1) throw new Error("the gallery is down");
      return thumbnails;
    },
    { onFail: () => undefined },
  );
  const { id } = await albums.add(["a.jpg", "b.jpg", "c.jpg"]);
  await vi.waitFor(async () => expect(await albums.get(id)).toMatchObject({ state: "active", progress: 2 }), WAIT);
  slowImage.resolve();

  expect(await albums.result(id)).toEqual(["small-a.jpg", "small-b.jpg", "small-c.jpg"]);
  expect(await albums.get(id)).toMatchObject({ state: "completed", progress: 3, attempts: 2 });
  expect(resized).toEqual(["a.jpg", "b.jpg", "c.jpg"]);
});
