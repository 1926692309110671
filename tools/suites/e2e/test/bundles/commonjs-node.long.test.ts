import { test } from "vitest";
import { expectWorkingBundle } from "./node-bundle.ts";

test("a node runs in a CommonJS bundle", () => expectWorkingBundle("cjs"));
