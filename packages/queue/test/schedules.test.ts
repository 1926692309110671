import { expect, test } from "vitest";
import { occurrencesOf } from "../src/schedules/occurrences.ts";
import { setUp } from "./queue-world.ts";

test.each([
  ["0 2,14 * * *", "Europe/Berlin", "2027-03-27T23:00Z", ["01:00", "12:00", "00:00"]],
  ["0 2,14 * * *", "Europe/Berlin", "2026-10-24T23:00Z", ["00:00", "13:00", "01:00"]],
  ["0 2,14 * * *", "Europe/Berlin", "2026-10-25T01:00Z", ["13:00", "01:00", "13:00"]],
  ["30 1-2 * * *", "America/New_York", "2026-11-01T04:00Z", ["05:30", "07:30", "06:30"]],
  ["0 0,12 * * *", "America/Santiago", "2026-09-06T02:00Z", ["04:00", "15:00", "03:00"]],
  ["30 23 * * *", "America/Nuuk", "2027-03-26T12:00Z", ["01:30", "01:00", "00:30"]],
  ["*/30 * * * *", "Europe/Berlin", "2026-10-25T00:10Z", ["00:30", "01:00", "01:30"]],
  ["0 0 1 4 11 *", "America/Sao_Paulo", "2018-11-04T02:00Z", ["03:00", "04:00", "04:00"]],
  ["*/30 * * * *", "Australia/Melbourne", "2024-04-06T15:10Z", ["15:30", "16:00", "16:30"]],
  ["0 12 * * 0", "Europe/Berlin", "2022-03-18T11:00Z", ["11:00", "10:00", "10:00"]],
  ["5/20 * * * *", "UTC", "2027-01-01T00:00Z", ["00:05", "00:25", "00:45"]],
])("the occurrences of %s in %s after %s", (cron, timeZone, start, times) => {
  const next = occurrencesOf({ cron, timeZone });
  let atMs = Date.parse(start);
  expect(times.map(() => new Date((atMs = next(atMs))).toISOString().slice(11, 16))).toEqual(times);
});

test("copies of a service that define the same schedule write it once", async () => {
  const { world, queue } = setUp();
  await queue.schedule("s", { cron: "@daily" }, 1);
  const copy = world.client();
  await copy.co.queue("q").schedule("s", { cron: "@daily" }, 1);
  expect(copy.calls.filter(({ method }) => method === "write")).toEqual([]);
});

test("schedules that are due together do not wait for each other's writes", async () => {
  const { world, client, queue } = setUp();
  for (let id = 0; id < 200; id += 1) await queue.schedule(String(id), { cron: "* * * * *" }, id);
  client.intercept = (_, apply) => new Promise((resolve) => world.clock.setTimer(100, resolve)).then(apply);
  await world.advance((await world.settle(queue.schedules()))[0].nextAtMs - world.clock.wallMs() + 1_000);
  expect((await world.client().co.queue("q").counts()).waiting).toBe(200);
});
