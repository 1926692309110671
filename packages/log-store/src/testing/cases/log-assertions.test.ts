import { expect, test } from "vitest";
import { assertSameEntries } from "./log-assertions.ts";

const entry = (byte: number) => ({
  index: 1,
  term: 1,
  payload: { kind: "command", command: new Uint8Array(1_000).fill(byte) },
});

test("entries that differ are named, without a list of their bytes", () => {
  expect(() => assertSameEntries([entry(1)], [entry(1)])).not.toThrow();
  expect(() => assertSameEntries([entry(1)], [entry(2)])).toThrow(/^entry 1 differs from the expected one$/);
  expect(() => assertSameEntries([], [entry(1)])).toThrow("0 !== 1");
});
