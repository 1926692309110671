import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ownCacheDirectory } from "./compile-cache.ts";

let home = "";
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "aspen-home-"));
});
afterEach(() => rmSync(home, { recursive: true }));

test("the cache is in the cache directory of the user, which is created", () => {
  const directory = ownCacheDirectory({}, home);
  expect(directory).toBe(join(home, ".cache/aspen"));
  expect(statSync(join(home, ".cache/aspen")).mode & 0o777).toBe(0o700);
  expect(ownCacheDirectory({ XDG_CACHE_HOME: join(home, "other") }, home)).toBe(join(home, "other/aspen"));
  expect(ownCacheDirectory({ XDG_CACHE_HOME: "relative" }, home)).toBe(directory);
});

test("without a usable directory there is no cache", () => {
  expect(ownCacheDirectory({}, "/dev/null")).toBeUndefined();
  expect(ownCacheDirectory({}, join(home, "missing/home"))).toBeUndefined();
});

test.skipIf(process.getuid?.() !== 0)("the directory of another user is not used", () => {
  chownSync(home, 12_345, 12_345);
  expect(ownCacheDirectory({}, home)).toBeUndefined();
  expect(existsSync(join(home, ".cache"))).toBe(false);
  mkdirSync(join(home, ".cache/aspen"), { recursive: true });
  chownSync(join(home, ".cache/aspen"), 12_345, 12_345);
  chmodSync(join(home, ".cache/aspen"), 0o777);
  expect(ownCacheDirectory({}, home)).toBeUndefined();
});
