/** A bank of three instances, each in its own process, that backs up to an S3 server and takes 300 writes a second. */
import { randomBytes } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect, type AspenClient } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import type { SeaweedFs } from "@aspenjs/helpers/seaweedfs";
import { expect } from "vitest";
import { InstanceProcess } from "../../src/instance-process.ts";
import type { Acknowledged, BankInstance, Transfer } from "../programs/bank-instance.ts";
import { withVariables } from "./service.ts";

const PROGRAM = new URL("../programs/bank-instance.ts", import.meta.url);
const LOAD = { perSecond: 100, accountCount: 50, statementBytes: 1_100_000 };

export async function createBank(server: SeaweedFs, folder: string, periods: { readonly everyMs?: number }) {
  const root = await mkdtemp(join(tmpdir(), "aspen-bank-"));
  const [disks, journal] = [join(root, "disks"), join(root, "journal")];
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const secret = randomBytes(32).toString("hex");
  const backups = { to: `s3://${server.bucket}/${folder}`, keep: 3, restore: "latest", ...periods } as const;
  let instances: InstanceProcess<BankInstance>[] = [];
  let loadCount = 0;
  /** The writes that an earlier restore has brought back. */
  let restored: readonly Acknowledged[] = [];
  const kill = () => Promise.all(instances.map((instance) => instance.stop()));
  return {
    kill,
    /** Starts all instances on empty disks. @returns the milliseconds until every `open` had resolved */
    async openEmpty(): Promise<number> {
      await rm(disks, { recursive: true, force: true });
      instances = peers.map(() => new InstanceProcess(PROGRAM, [], withVariables(server.env)));
      const optionsAt = (at: number) => ({
        directory: join(disks, `${at}`),
        listen: peers[at],
        peers,
        secret,
        backups,
      });
      return Math.max(...(await Promise.all(instances.map((instance, at) => instance.call("open", optionsAt(at))))));
    },
    async startLoad(): Promise<void> {
      await writeFile(journal, "");
      loadCount += 1;
      await Promise.all(instances.map((one, at) => one.call("load", { ...LOAD, name: `${loadCount}-${at}`, journal })));
    },
    /** @returns the milliseconds of the slowest `close`, and the warnings of all instances */
    async close(gapMs: number) {
      const closings = instances.map((instance, at) => delay(at * gapMs).then(() => instance.call("close")));
      const closeMs = Math.max(...(await Promise.all(closings)));
      const warnings = (await Promise.all(instances.map((instance) => instance.call("warnings")))).flat();
      await kill();
      return { closeMs, warnings };
    },
    /** Checks the restored books, and sorts the acknowledged writes of the last load by whether they are back. */
    async audit(): Promise<Record<"kept" | "lost", readonly Acknowledged[]>> {
      await using aspen = await connect({ peers, secret, deadlineMs: 60_000 });
      const isBack = await checkBooks(aspen);
      expect(restored.filter((write) => !isBack(write))).toEqual([]);
      const lines = (await readFile(journal, "utf8")).split("\n").slice(0, -1);
      const writes = lines.map((line) => JSON.parse(line) as Acknowledged);
      const { kept = [], lost = [] } = Object.groupBy(writes, (write) => (isBack(write) ? "kept" : "lost"));
      // Statements are deleted, so that the full backups stay small.
      await aspen.deletePrefix("statements/");
      restored = [...restored, ...kept.filter(({ key }) => key.startsWith("transfers/"))];
      return { kept, lost };
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await kill();
      await rm(root, { recursive: true, force: true });
    },
  };
}

/** Checks that each balance is the sum of the stored transfers. @returns a function that tells whether a write is stored */
async function checkBooks(aspen: AspenClient): Promise<(write: Acknowledged) => boolean> {
  const keys = new Set<string>();
  const expected = Array.from({ length: LOAD.accountCount }, () => 0);
  for await (const { key, value } of aspen.scan("transfers/")) {
    const { from, to, cents } = JSON.parse(value) as Transfer;
    keys.add(key);
    expected[from] = (expected[from] ?? 0) - cents;
    expected[to] = (expected[to] ?? 0) + cents;
  }
  const balances = await aspen.getMany(expected.map((_, account) => `accounts/${account}`));
  expect(balances.map((balance) => Number(balance ?? 0))).toEqual(expected);
  const statements = new Map<string, number>();
  for await (const { key, value } of aspen.scan("statements/")) {
    expect(value.length).toBe(LOAD.statementBytes);
    statements.set(key, Number.parseInt(value));
  }
  return ({ key, position }) => keys.has(key) || (statements.get(key) ?? -1) >= position;
}
