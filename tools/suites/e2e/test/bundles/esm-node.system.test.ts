import { test } from "vitest";
import { expectWorkingBundle } from "./node-bundle.ts";

test("a node runs in an ES bundle, prints nothing, reports a failed disk, and lets the process end", () =>
  expectWorkingBundle("esm"));
