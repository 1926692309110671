import { expect, onTestFinished, test, vi } from "vitest";
import { occurrencesOf } from "../src/schedules/occurrences.ts";

function timesOf(cron: string, timeZone: string, start: string, count: number): (string | undefined)[] {
  const next = occurrencesOf({ cron, timeZone });
  let atMs: number | undefined = Date.parse(start);
  return Array.from({ length: count }, () => {
    atMs = atMs && next(atMs);
    return atMs === undefined ? undefined : new Date(atMs).toISOString().slice(0, 16);
  });
}

test.each([
  ["0 23 * * *", "America/Nuuk", "2027-03-27T12:00Z", ["2027-03-28T01:00", "2027-03-29T00:00"]],
  ["0,30 0,23 * * *", "America/Nuuk", "2027-03-27T12:00Z", ["2027-03-28T01:00", "2027-03-28T01:30"]],
  ["59 59 23 * * *", "America/Nuuk", "2027-03-28T00:59:59.999Z", ["2027-03-28T01:00", "2027-03-29T00:59"]],
  // The search starts in the hour that is repeated in October, after that day's occurrence.
  ["30 23 * 3,10 6L", "America/Nuuk", "2027-10-31T01:10Z", ["2028-03-26T01:00", "2028-10-29T00:30"]],
  ["0 30 23 27 3 * 2027", "America/Nuuk", "2026-01-01T00:00Z", ["2027-03-28T01:00", undefined]],
  // Samoa went from 29 to 31 December.
  ["0 20 * * *", "Pacific/Apia", "2011-12-30T07:00Z", ["2011-12-30T10:00", "2011-12-31T06:00"]],
])("%s in %s after %s: a time that is skipped until midnight occurs at midnight", (cron, timeZone, start, times) => {
  expect(timesOf(cron, timeZone, start, times.length)).toEqual(times);
});

test("a schedule with a step follows the clocks through a gap that ends at midnight", () => {
  expect(timesOf("*/30 23 * * *", "America/Nuuk", "2027-03-27T12:00Z", 1)).toEqual(["2027-03-29T00:00"]);
});

test.each([
  ["0 55 * * * *", "Europe/Belgrade", "2026-03-29T21:55:01Z", ["2026-03-29T22:55"]],
  ["0 55 * * * *", "Europe/Belgrade", "2026-03-31T21:55:01Z", ["2026-03-31T22:55"]],
  ["0 6 * * MON", "America/New_York", "2021-11-05T12:00Z", ["2021-11-08T11:00", "2021-11-15T11:00"]],
  ["0 0 * * *", "America/Santiago", "2022-09-10T12:00Z", ["2022-09-11T04:00", "2022-09-12T03:00"]],
  ["0 2 * * *", "America/New_York", "2020-03-07T12:00Z", ["2020-03-08T07:00", "2020-03-09T06:00"]],
  ["0 * * * * * *", "Europe/London", "2025-10-26T00:59Z", ["2025-10-26T01:00", "2025-10-26T01:01"]],
  ["43 3 * * Sun", "America/New_York", "2025-08-04T12:00Z", ["2025-08-10T07:43"]],
  ["0 9 * * 1-5", "America/New_York", "2025-08-08T13:00:01Z", ["2025-08-11T13:00"]],
  ["0 02 21 * * 1,2,3,4,5,6,7", "Asia/Kolkata", "2019-06-23T04:36Z", ["2019-06-23T15:32"]],
  ["0 0 */3 * *", "UTC", "2020-03-27T00:00Z", ["2020-03-28T00:00", "2020-03-31T00:00", "2020-04-01T00:00"]],
])("%s in %s after %s, which other schedulers got wrong", (cron, timeZone, start, times) => {
  expect(timesOf(cron, timeZone, start, times.length)).toEqual(times);
});

test("a change of the machine's own clocks moves no occurrence", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("TZ", "Australia/Sydney");
  // In Sydney, 5 October 2025 had no time between 02:00 and 03:00.
  expect(new Date(2025, 9, 5, 2, 30).getHours()).toBe(3);
  expect(timesOf("30 * * * *", "UTC", "2025-10-05T01:45Z", 1)).toEqual(["2025-10-05T02:30"]);
  expect(timesOf("30 2 * * *", "Asia/Tokyo", "2025-10-04T12:00Z", 1)).toEqual(["2025-10-04T17:30"]);
});

test.each(["UTC", "Europe/Berlin"])("a day that does not exist has no occurrence in %s", (timeZone) => {
  expect(timesOf("0 0 30 2 *", timeZone, "2027-01-01T00:00Z", 1)).toEqual([undefined]);
});

test.each([
  ["* * * *", "UTC", '"* * * *" must have 5, 6 or 7 fields'],
  ["@reboot", "UTC", "or be a name such as @daily"],
  ["60 * * * *", "UTC", 'the minute "60" must be made of the values 0 to 59'],
  ["0 0 * * monday", "UTC", 'the day of the week "monday" must be made of the values 0 to 7, or sun to sat'],
  ["0 22-2 * * *", "UTC", /the hour "22-2" .*From value is larger than to value/],
  ["*/90 * * * *", "UTC", /the minute "\*\/90" .*steps cannot be greater than/],
  ["0 0 1,,2 * *", "UTC", /the day of the month "1,,2" .*is empty/],
  ["0 0 * * *", "Berlin", '"Berlin" is not the name of a time zone'],
  ["2030-01-01T00:00:00", "UTC", "a schedule needs options such as"],
])("the error for the invalid cron expression %s in %s says what is wrong", (cron, timeZone, text) => {
  const message = typeof text === "string" ? expect.stringContaining(text) : expect.stringMatching(text);
  expect(() => occurrencesOf({ cron, timeZone })).toThrow(
    expect.objectContaining({ code: "invalid_request", message }),
  );
});
