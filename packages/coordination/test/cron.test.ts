/** Earlier releases computed occurrences with `croner`, and their stored schedules must keep their meaning. */
import { Cron } from "croner";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { occurrencesOf } from "../src/queue/schedules/occurrences.ts";

const RUNS = { numRuns: 200, seed: 1 };
const DAY_MS = 86_400_000;
const MONTHS = ["jan", "FEB", "Mar", "jul", "dec"];
const WEEKDAYS = ["sun", "SUN", "mon", "Wed", "fri", "sat"];

function item(min: number, max: number, words: string[] = [], suffixes = [""]): fc.Arbitrary<string> {
  const value = fc.oneof(fc.integer({ min, max }).map(String), fc.constantFrom(String(min), String(max), ...words));
  const ascending = fc.tuple(value, value).map((ends) => ends.toSorted((left, right) => left - right).join("-"));
  const step = fc.constantFrom("", "", "/1", "/2", "/3", "/7");
  const suffix = fc.constantFrom(...suffixes);
  return fc.tuple(fc.oneof(value, ascending, fc.constant("*")), step, suffix).map((parts) => parts.join(""));
}

function list(items: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc.oneof(fc.constant("*"), fc.array(items, { minLength: 1, maxLength: 2 }).map(String));
}

const specialDay = fc.constantFrom("L", "lw", "1W", "2w", "15W", "28W", "30W", "31W");
const weekdays = list(item(0, 7, WEEKDAYS, ["", "", "", "", "L", "#l", "#1", "#2", "#5"]));
const expression = fc
  .tuple(
    fc.oneof(fc.constant(""), list(item(0, 59))),
    list(item(0, 59)),
    list(item(0, 23)),
    list(fc.oneof(item(1, 31), specialDay)),
    list(item(1, 12, MONTHS)),
    fc.tuple(fc.constantFrom("", "", "+"), weekdays).map((parts) => parts.join("")),
    fc.oneof(fc.constant(""), list(item(2_025, 2_035))),
  )
  .map((fields) => fields.slice(0, fields[0] === "" ? 6 : 7).join(" "));

/** The next few occurrences, or `"refused"`. */
function firstOf(nextOf: () => (afterMs: number) => number | undefined, startMs: number): unknown {
  try {
    const next = nextOf();
    const times = [next(startMs)];
    while (times.length < 6 && times.at(-1) !== undefined) times.push(next(times.at(-1)));
    return times.map((atMs) => atMs && new Date(atMs).toISOString());
  } catch {
    return "refused";
  }
}

function expectSame(cron: string, timeZone: string, startMs: number): void {
  const ofLibrary = () => {
    const library = new Cron(cron, { timezone: timeZone, fixedTimeRule: "no-wildcard", sloppyRanges: true });
    return (afterMs: number) => library.nextRun(new Date(afterMs))?.getTime();
  };
  expect(firstOf(() => occurrencesOf({ cron, timeZone }), startMs)).toEqual(firstOf(ofLibrary, startMs));
}

test("expressions have the occurrences that croner gives them", () => {
  const startMs = fc.integer({ min: Date.UTC(2026, 0), max: Date.UTC(2033, 0) });
  fc.assert(fc.property(expression, fc.constant("UTC"), startMs, expectSame), RUNS);
});

test("damaged expressions are refused exactly if croner refuses them", () => {
  const inserted = fc.constantFrom("", ..."0179*?/-,#+LWx @".split(""), "jan", "sun");
  const damaged = fc.tuple(expression, fc.nat(), fc.nat(1), inserted).map(([text, position, length, added]) => {
    const at = position % text.length;
    return text.slice(0, at) + added + text.slice(at + length);
  });
  fc.assert(fc.property(damaged, fc.constant("UTC"), fc.constant(Date.UTC(2027, 0)), expectSame), RUNS);
});

test.each([
  ["Europe/Berlin", "2027-03-28T01:00Z"],
  ["Europe/Berlin", "2026-10-25T01:00Z"],
  ["America/Santiago", "2026-09-06T04:00Z"],
  ["America/Santiago", "2027-04-04T03:00Z"],
  ["Australia/Lord_Howe", "2026-10-03T15:30Z"],
  ["Australia/Lord_Howe", "2027-04-03T15:00Z"],
  ["Antarctica/Troll", "2027-03-28T01:00Z"],
  ["Antarctica/Troll", "2026-10-25T01:00Z"],
])("the occurrences around the change of clocks in %s at %s are those of croner", (timeZone, change) => {
  const minutes = fc.constantFrom("0", "30", "15,45", "0-2", "*/20", "*", "0 59", "59 59", "*/30 0");
  const hours = fc.constantFrom("*", "0", "1", "2", "3", "23", "1-3", "0,23", "*/2");
  const cron = fc.tuple(minutes, hours, fc.constantFrom("* * *", "* * 0", "* * 6")).map((parts) => parts.join(" "));
  const distanceMs = fc.oneof(
    fc.constantFrom(-1_000, -1, 0),
    fc.integer({ min: -12, max: 12 }).map((quarters) => quarters * 900_000),
    fc.integer({ min: -9 * DAY_MS, max: DAY_MS }),
  );
  const startMs = distanceMs.map((ms) => Date.parse(change) + ms);
  fc.assert(fc.property(cron, fc.constant(timeZone), startMs, expectSame), { ...RUNS, numRuns: RUNS.numRuns / 2 });
});

test.each(["@yearly", "@annually", "@monthly", "@weekly", " @Daily ", "@midnight", "@hourly", "@reboot", "0 0 30 2 *"])(
  "%s means what it means to croner",
  (cron) => expectSame(cron, "Asia/Kathmandu", Date.UTC(2027, 0)),
);

test("an occurrence that is several changes of the clocks away has the offset of its own day", () => {
  for (const cron of ["30 2 28 3 *", "0 12 1 7 *", "0 0 29 2 *"]) expectSame(cron, "Europe/Berlin", Date.UTC(2026, 10));
});

test.each([
  ["* * * *", "UTC", "must have 5, 6 or 7 fields"],
  ["60 * * * *", "UTC", 'the minute "60" must be 0 to 59'],
  ["0 0 * * monday", "UTC", 'the day of the week "monday" must be 0 to 7, sun, mon,'],
  ["0 22-2 * * *", "UTC", 'the range of the hour "22-2" must start with its lower end'],
  ["*/90 * * * *", "UTC", 'the step of the minute "*/90" must be 1 to 60'],
  ["0 0 1,,2 * *", "UTC", '"" is not a valid day of the month'],
  ["0 0 * * *", "Berlin", '"Berlin" is not the name of a time zone'],
])("the refusal of %s in %s says what is wrong", (cron, timeZone, message) => {
  const refusal = { code: "invalid_request", message: expect.stringContaining(message) };
  expect(() => occurrencesOf({ cron, timeZone })).toThrow(expect.objectContaining(refusal));
});
