import { expect, test } from "vitest";
import { parseDate } from "./date-argument.ts";

test.each(["2030-01-31T09:00Z", "2030-01-31 10:00:00+01:00", "2030-01-31T09:00:00.000Z"])("%s is a date", (text) => {
  expect(parseDate(text)).toBe(Date.UTC(2030, 0, 31, 9));
});

test.each(["2030-01-31T09:00", "2030-02-30T09:00Z", "2030-13-01T09:00Z", "tomorrow", "5"])("%s is refused", (text) => {
  expect(() => parseDate(text)).toThrow("with a time zone");
});
