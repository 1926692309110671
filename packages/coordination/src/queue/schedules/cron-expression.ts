/**
 * Reads a cron expression. Schedules are stored as text and run by every release, so the syntax must stay that of
 * `croner`, which earlier releases used. A test compares the two.
 *
 * A field is a list of items: `*`, a value or a range, each with an optional `/step`. The day of the month also takes
 * `L` (the last day), `LW` (the last weekday) and `15W` (the weekday nearest to the 15th). The day of the week also
 * takes `5#2` (the second Friday) and `5L` (the last one). If both days are restricted, either is enough, unless the
 * day of the week starts with `+`.
 */
import { AspenError } from "@aspenjs/runtime";

/** A day of the calendar. `weekday` is 0 for Sunday. */
export interface Day {
  readonly day: number;
  readonly weekday: number;
  readonly monthLength: number;
}

export type Test<Value> = (value: Value) => boolean;

export interface CronExpression {
  readonly hasSecond: Test<number>;
  readonly hasMinute: Test<number>;
  readonly hasHour: Test<number>;
  readonly hasDay: Test<Day>;
  /** Tests the number of a month, where January is 1. */
  readonly hasMonth: Test<number>;
  readonly hasYear: Test<number>;
  /** Whether the times of day are listed, as in `0 2,14 * * *`, without `*` or a step. */
  readonly hasFixedTimes: boolean;
}

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The names of the values, such as `jan`, in order from `min` on. */
  readonly words?: readonly string[];
}

export const YEAR_MAX = 9_999;

const SECOND: Field = { name: "second", min: 0, max: 59 };
const MINUTE: Field = { name: "minute", min: 0, max: 59 };
const HOUR: Field = { name: "hour", min: 0, max: 23 };
const DAY: Field = { name: "day of the month", min: 1, max: 31 };
const MONTH: Field = {
  name: "month",
  min: 1,
  max: 12,
  words: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
};
/** Sunday is 0 and 7. */
const WEEKDAY: Field = {
  name: "day of the week",
  min: 0,
  max: 7,
  words: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"],
};
const YEAR: Field = { name: "year", min: 1, max: YEAR_MAX };

const SUNDAY = 0;
const MONDAY = 1;
const FRIDAY = 5;
const SATURDAY = 6;
const WEEK_DAYS = 7;

const NICKNAMES = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);

/** @throws AspenError `invalid_request` */
export function parseCron(text: string): CronExpression {
  const plain = text.trim().toLowerCase().replaceAll("?", "*");
  const fields = (NICKNAMES.get(plain) ?? plain).split(/\s+/);
  if (fields.length < 5 || fields.length > 7) {
    const nicknames = [...NICKNAMES.keys()].join(", ");
    throw invalidCron(`"${text}" must have 5, 6 or 7 fields with spaces between them, or be one of ${nicknames}`);
  }
  if (fields.length === 5) fields.unshift("0");
  const [second = "", minute = "", hour = "", day = "", month = "", weekday = "", year = "*"] = fields;
  return {
    hasSecond: anyItem(second, (item) => rangeOf(SECOND, item)),
    hasMinute: anyItem(minute, (item) => rangeOf(MINUTE, item)),
    hasHour: anyItem(hour, (item) => rangeOf(HOUR, item)),
    hasDay: daysOf(day, weekday),
    hasMonth: anyItem(month, (item) => rangeOf(MONTH, item)),
    hasYear: anyItem(year, (item) => rangeOf(YEAR, item)),
    hasFixedTimes: !/[*/]/.test(second + minute + hour),
  };
}

export function invalidCron(problem: string, cause?: unknown): AspenError {
  return new AspenError("invalid_request", `the cron expression or its time zone is not valid: ${problem}`, { cause });
}

function anyItem<Value>(list: string, testOf: (item: string) => Test<Value>): Test<Value> {
  const tests = list.split(",").map(testOf);
  return (value) => tests.some((test) => test(value));
}

function daysOf(ofMonth: string, ofWeek: string): Test<Day> {
  const isInMonth = anyItem(ofMonth, dayOfMonthOf);
  const isInWeek = anyItem(ofWeek.replace(/^\+/, ""), dayOfWeekOf);
  const needsBoth = ofWeek.startsWith("+") || [ofMonth, ofWeek].some((list) => list.split(",")[0] === "*");
  return (day) => (needsBoth ? isInMonth(day) && isInWeek(day) : isInMonth(day) || isInWeek(day));
}

function dayOfMonthOf(item: string): Test<Day> {
  if (item === "l") return ({ day, monthLength }) => day === monthLength;
  if (item === "lw") return (day) => isNearestWeekday(day, day.monthLength);
  if (item.endsWith("w")) {
    const wanted = valueOf(DAY, item.slice(0, -1));
    return (day) => isNearestWeekday(day, wanted);
  }
  const isInRange = rangeOf(DAY, item);
  return ({ day }) => isInRange(day);
}

/**
 * Whether this day is the weekday nearest to the wanted day of the month. A Saturday moves to Friday and a Sunday to
 * Monday, unless that would leave the month.
 */
function isNearestWeekday({ day, weekday, monthLength }: Day, wanted: number): boolean {
  if (wanted > monthLength || weekday === SATURDAY || weekday === SUNDAY) return false;
  if (weekday === FRIDAY && (day === wanted - 1 || (day === wanted - 2 && wanted === monthLength))) return true;
  if (weekday === MONDAY && (day === wanted + 1 || (day === wanted + 2 && wanted === 1))) return true;
  return day === wanted;
}

function dayOfWeekOf(item: string): Test<Day> {
  const [, range = item, position] = /^(?!\*[#l])(.*?)(#?l|#0*[1-5])$/.exec(item) ?? [];
  const isInRange = rangeOf(WEEKDAY, range);
  return ({ day, weekday, monthLength }) => {
    if (!isInRange(weekday) && !(weekday === SUNDAY && isInRange(WEEKDAY.max))) return false;
    if (position === undefined) return true;
    if (position.endsWith("l")) return day + WEEK_DAYS > monthLength;
    return Math.ceil(day / WEEK_DAYS) === Number(position.slice(1));
  };
}

function rangeOf(field: Field, item: string): Test<number> {
  const [, start, end, stepText] = /^(\*|\w+|(?=\/))(?:(?<=\w)-(\w+))?(?:\/(\d+))?$/.exec(item) ?? [];
  if (start === undefined) {
    throw invalidCron(`"${item}" is not a valid ${field.name}; give *, a value or a range, with an optional /step`);
  }
  const step = Number(stepText ?? 1);
  // A step without an end stops at Saturday, so that `1/2` does not include Sunday.
  const openEnd = field === WEEKDAY ? SATURDAY : field.max;
  const stepMax = openEnd - field.min + 1;
  if (step < 1 || step > stepMax) throw invalidCron(`the step of the ${field.name} "${item}" must be 1 to ${stepMax}`);
  // Years are counted from 0, so a step of 2 means the even ones.
  const origin = field === YEAR ? 0 : field.min;
  const isAny = start === "*" || start === "";
  const first = isAny ? origin : valueOf(field, start);
  let last = isAny || stepText !== undefined ? Math.max(first, openEnd) : first;
  if (end !== undefined) last = field === WEEKDAY && end === "sun" && start !== "sun" ? field.max : valueOf(field, end);
  if (first > last) throw invalidCron(`the range of the ${field.name} "${item}" must start with its lower end`);
  return (value) => value >= first && value <= last && (value - first) % step === 0;
}

function valueOf({ name, min, max, words = [] }: Field, text: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : min + words.indexOf(text);
  if (value >= min && value <= max) return value;
  throw invalidCron(`the ${name} "${text}" must be ${[`${min} to ${max}`, ...words].join(", ")}`);
}
