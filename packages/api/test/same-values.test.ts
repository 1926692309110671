import * as kv from "@aspenjs/kv";
import * as ports from "@aspenjs/ports";
import * as storeKit from "@aspenjs/store-kit";
import * as storeTests from "@aspenjs/store-tests";
import { expect, test } from "vitest";
import * as api from "../src/index.ts";
import * as testing from "../src/testing/index.ts";
import * as views from "../src/views/index.ts";

test.each([
  ["kv", kv, api],
  ["ports", ports, api],
  ["store-kit", storeKit, views],
  ["store-tests", storeTests, testing],
])("the old import path gives the same objects as @aspenjs/%s, and no copies", (_name, current, old) => {
  const shared = Object.keys(current).filter((name) => name in old);
  expect(shared).not.toEqual([]);
  for (const name of shared) expect(old[name], name).toBe(current[name]);
});
