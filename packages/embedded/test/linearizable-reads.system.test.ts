import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { canaryLaunch, type Canary } from "@aspenjs/canary";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, scratchDirectory } from "./places.ts";

const PROGRAM = join(import.meta.dirname, "programs/judged-reads.ts");
const TIMEOUT = { timeout: 300_000 };

async function judge(canary?: Canary) {
  const { execArgv, env } = canary === undefined ? { execArgv: [], env: {} } : canaryLaunch(canary);
  const places = [await scratchDirectory(), ...(await freePorts(2)).map(String)];
  const words = [...execArgv, "--conditions=@aspenjs/source", PROGRAM, ...places];
  const running = promisify(execFile)(process.execPath, words, { env: { ...process.env, ...env } });
  onTestFinished(() => void running.child.kill("SIGKILL"));
  const { stdout } = await running;
  return JSON.parse(stdout) as { verdict: string; phase: string; text: string; counts: Record<string, number> };
}

test(
  "ECR1: hits are linearizable beside transactions, expiry, eviction, and an instance that takes over",
  TIMEOUT,
  async () => {
    const { counts, ...outcome } = await judge();
    expect(outcome).toMatchObject({ verdict: "linearizable", phase: "last", text: "" });
    for (const phase of ["alone", "last"]) {
      for (const kind of ["group hit", "expiring hit", "large hit", "large miss"]) {
        expect(counts[`${phase} ${kind}`], `${phase} ${kind}`).toBeGreaterThan(0);
      }
    }
    expect(Object.keys(counts).filter((name) => /^(transfer|following) .* hit$/.test(name))).toEqual([]);
  },
);

test.each<Canary & { phases: readonly string[] }>([
  {
    name: "a hit is kept, and used again",
    file: "packages/embedded/src/system/cached-reads.ts",
    find: "const found = reader.read(",
    replace: "const found = (this.kept ??= {})[keys] ??= reader.read(",
    phases: ["alone"],
  },
  {
    name: "a node with a second member still counts as alone",
    file: "packages/cluster/src/clients/lone-leader.ts",
    find: 'if (this.#standing.kind !== "ended") this.#become({ kind: "unknown" });',
    replace: "",
    phases: ["transfer", "following"],
  },
])("the checker finds a stale read if $name", TIMEOUT, async ({ phases, ...canary }) => {
  const { verdict, phase } = await judge(canary);
  expect(verdict).toBe("violation");
  expect(phases).toContain(phase);
});
