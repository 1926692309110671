/** `aspen kv export` on real nodes: during a mass expiry, at a node's own address, and before the upgrade is complete. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import * as current from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder } from "../../../../apps/node/test/node-program.ts";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";

vi.setConfig({ testTimeout: 900_000 });
const HOUR_MS = 3_600_000;
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));

/** Starts an export, which stalls until `finish` reads its output. That returns the date of each key. */
function startExport(...words: string[]) {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", ASPEN, "kv", "export", ...words]);
  onTestFinished(() => void child.kill());
  const ended = Promise.all([once(child, "exit"), text(child.stderr)]);
  const finish = async (): Promise<Map<string, number>> => {
    const output = await text(child.stdout);
    const [[code], errors] = await ended;
    expect(code, errors).toBe(0);
    const lines = output.trim().split("\n").slice(1, -1);
    return new Map(lines.map((line) => JSON.parse(line)).map(({ key, expiresAt }) => [key, Date.parse(expiresAt)]));
  };
  return { output: child.stdout, finish };
}

test("an export outlasts the expiry of more than the history holds", async () => {
  const directory = join((await createProgramFolder()).root, "data");
  await using aspen = await current.open({ directory });
  const fill = async (prefix: string, count: number, value: string, options = () => ({})) => {
    for (let start = 0; start < count; start += 50) {
      await Promise.all(Array.from({ length: 50 }, (_, n) => aspen.put(`${prefix}/${start + n}`, value, options())));
    }
  };
  await fill("accounts", 5_000, "x".repeat(500));
  await fill("users", 50, "x");
  const endMs = Date.now() + 25_000;
  await fill("pages", 1_000, "x".repeat(100_000), () => ({ expiresAt: endMs }));
  const watch = await aspen.watch("pages/");
  const { output, finish } = startExport("--data-dir", directory);
  // The first line comes before the scan, so more output shows that the scan has begun.
  await expect.poll(() => output.readableLength, { timeout: 20_000 }).toBeGreaterThan(1_000);
  expect(Date.now()).toBeLessThan(endMs);
  let heardCount = 0;
  for await (const _ of watch) if ((heardCount += 1) === 1_000) break;
  expect([...(await finish()).keys()].filter((key) => !key.startsWith("pages/"))).toHaveLength(5_050);
});

test("each node of a mixed cluster exports the date of a token", async ({ skip }) => {
  skip(!(await hasRelease(LAST_RELEASE)), `this clone lacks the commit ${LAST_RELEASE.commit}`);
  const earlier = createRequire(import.meta.url)((await installRelease(LAST_RELEASE)).embedded) as typeof current;
  const { root } = await createProgramFolder();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const nodes: current.AspenClient[] = [];
  // They close together, because a voter that stops alone waits for a successor.
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.close()))));
  const openOne = async (release: typeof current, n: number) => {
    const node = await release.open({
      directory: join(root, `${n}`),
      listen: peers[n],
      peers,
      secret: "5e".repeat(32),
    });
    nodes.push(node);
    return node;
  };
  const [first, , last] = await Promise.all([openOne(earlier, 0), openOne(earlier, 1), openOne(earlier, 2)]);
  const expiresAt = Date.now() + HOUR_MS;
  await first.put("token", "ada", { expiresAt });
  await first.put("holder", "ada", { lease: await first.lease({ ttlMs: 60_000 }) });
  await last.close();
  await openOne(current, 2);

  const exportAt = (n: number) => startExport("--data-dir", join(root, "2"), "--endpoint", `${peers[n]}`).finish();
  const token = ["token", expect.closeTo(expiresAt, -4)];
  expect([...(await exportAt(0))]).toEqual([["holder", expect.closeTo(Date.now() + 30_000, -5)], token]);
  // This address is that of the directory's own node.
  expect([...(await exportAt(2))]).toEqual([token]);
});
