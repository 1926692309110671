import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { scratchDirectory } from "./places.ts";

const PROGRAM = [process.execPath, "--conditions=@aspenjs/source", join(import.meta.dirname, "programs/shortage.ts")];

test.skipIf(process.platform === "win32").for(["log", "state", "snapshots", "blobs", "documents", "replicate"])(
  "%s: the store goes on after a time without a free descriptor",
  async (store, { signal }) => {
    const words = ["-c", 'ulimit -n 1000 && exec "$@"', "sh", ...PROGRAM, store];
    await expect(promisify(execFile)("sh", words, { cwd: await scratchDirectory(), signal })).resolves.toBeDefined();
  },
);
