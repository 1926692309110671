import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const PROGRAM = fileURLToPath(new URL("../programs/job-contexts.ts", import.meta.url));
const FLAGS = { 24: [], 22: ["--no-async-context-frame"] };

test.each(
  [22, 24].flatMap((version) => ["tracing", "untraced", "plain"].map((mode) => [mode, version as 22 | 24] as const)),
)(
  "with %s and the AsyncLocalStorage of Node.js %i, no job sees another's user, breadcrumbs or stores",
  async (mode, version) => {
    const command = [...FLAGS[version], "--conditions=@aspenjs/source", PROGRAM, mode];
    const { stdout } = await promisify(execFile)(process.execPath, command, { timeout: 100_000 });
    const errors: Record<string, object> = { program: { crumbs: [], service: "shop" } };
    for (const job of ["ada", "bob", "guest1", "guest2"]) {
      const plain = { crumbs: [], service: "shop", trace: mode === "tracing" ? job : undefined };
      const own = { ...plain, crumbs: [job], user: job.startsWith("guest") ? undefined : job };
      for (const place of ["handler", "onFail", "onError"]) errors[`${place} of ${job}`] = own;
    }
    expect(JSON.parse(stdout)).toEqual({
      stores: ["handler: work, undefined", "onFail: work, undefined", "onStart: work, undefined", "step: work, own"],
      errors,
    });
  },
  120_000,
);
