import { once } from "node:events";
import { createServer } from "node:http";
import { expect, test } from "vitest";
import { openMemory } from "../src/open-memory.ts";

const WEEK_MS = 7 * 86_400_000;

test.each([1, 336])("ETC3: requests over HTTP take no time on a clock that advances in %i calls", async (callCount) => {
  await using aspen = await openMemory();
  const weeks: number[] = [];
  await using server = createServer((_request, response) => {
    setTimeout(() => response.end(String(weeks.push(aspen.clock.nowMs() / WEEK_MS))), 150).unref();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const request = async () => (await fetch(`http://127.0.0.1:${server.address().port}`)).text();
  aspen.queue("trials").work(async (_, { step, sleep }) => {
    await step("welcome", request);
    await sleep("first", WEEK_MS);
    await step("remind", request);
    await sleep("second", WEEK_MS);
    await step("charge", request);
  });
  await aspen.queue("trials").add("ada");
  for (let call = 0; call < callCount; call += 1) await aspen.clock.advance((2 * WEEK_MS) / callCount);
  expect(weeks).toEqual([0, 1, 2]);
});
