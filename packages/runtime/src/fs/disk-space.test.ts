import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { afterEach, expect, test, vi } from "vitest";
import { diskSpace } from "./file-access.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test.each([
  ["a bind mount of Docker Desktop", { bsize: 1_048_576, frsize: 4_096 }],
  ["a version of Node.js without frsize", { bsize: 4_096 }],
])("blocks are counted in their own unit with %s", async (_name, sizes) => {
  vi.spyOn(fs, "statfs").mockResolvedValueOnce({ blocks: 100, bavail: 10, ...sizes } as never);
  syncBuiltinESMExports();
  expect(await diskSpace(".")).toEqual({ totalBytes: 409_600, availableBytes: 40_960 });
});
