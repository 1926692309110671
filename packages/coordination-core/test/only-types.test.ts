import { expect, test } from "vitest";
import * as entry from "../src/index.ts";

test("the package loads, and exports no value", () => {
  expect(Object.keys(entry)).toEqual([]);
});
