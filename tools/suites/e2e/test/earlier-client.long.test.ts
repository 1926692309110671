/** `aspen` of release 0.1.0 on a cluster with values that it does not know. */
import type { AspenClient } from "@aspenjs/client";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { hasRelease, installRelease, RELEASE_0_1_0 } from "../src/earlier-release.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const WAIT = { timeout: 60_000, interval: 100 };
const LARGE = { kind: "set", key: "film/large", value: new Uint8Array(2_000_000).fill(7) } as const;
const REFUSAL = {
  exitCode: 1,
  output: "",
  errors: expect.stringMatching(/^aspen: unsupported: .*Upgrade the client\n/),
};

const isInstallable = await hasRelease(RELEASE_0_1_0);
if (!isInstallable) {
  const { version, commit } = RELEASE_0_1_0;
  console.warn(`SKIPPED: no client of release ${version}, because this clone lacks its commit ${commit}`);
}

describe.skipIf(!isInstallable)("a client of release 0.1.0", () => {
  let cluster: ProcessCluster;
  let client: AspenClient;
  let main: string;
  const runs: CommandRun[] = [];

  beforeAll(async () => {
    cluster = await ProcessCluster.form(1);
    client = await cluster.connect({ deadlineMs: 60_000 });
    main = (await installRelease(RELEASE_0_1_0)).aspen;
  }, 900_000);

  afterAll(async () => {
    for (const run of runs) run.kill();
    await cluster?.close();
  }, 60_000);

  function start(...words: readonly string[]): CommandRun {
    const run = new CommandRun(["kv", ...words, "-o", "raw"], { ticket: cluster.ticket(), main });
    runs.push(run);
    return run;
  }

  const ended = (...words: readonly string[]) => start(...words).ended();

  test("gets a refusal for a large value, and everything else as before", async () => {
    await client.store.write({ kind: "set", key: "film/small", value: new TextEncoder().encode("one") });
    await client.store.write(LARGE);
    expect(await ended("get", LARGE.key)).toMatchObject(REFUSAL);
    expect(await ended("scan", "film/")).toMatchObject(REFUSAL);
    expect(await ended("scan", "film/", "--keys-only")).toMatchObject({ output: "film/large\nfilm/small\n" });
    expect(await ended("get", "film/small")).toMatchObject({ exitCode: 0, output: "one" });
    expect(await ended("put", LARGE.key, "two")).toMatchObject({ exitCode: 0 });
    expect(await ended("get", LARGE.key)).toMatchObject({ exitCode: 0, output: "two" });
    await client.store.write(LARGE);
    expect(await ended("del", LARGE.key)).toMatchObject({ exitCode: 0 });
    expect(await ended("get", LARGE.key)).toMatchObject({ exitCode: 3, output: "" });
  }, 300_000);

  test("sees changes until one has a large value", async () => {
    const watch = start("watch", "--prefix", "film/");
    await vi.waitFor(async () => {
      await client.store.write({ kind: "set", key: "film/small", value: new TextEncoder().encode("seen") });
      expect(watch.text.output).toContain("seen");
    }, WAIT);
    await client.store.write(LARGE);
    expect(await watch.ended()).toMatchObject({ ...REFUSAL, output: expect.stringContaining("seen") });
  }, 300_000);
});
