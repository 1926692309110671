import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { chmod, mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { AspenNode } from "@aspenjs/cluster";
import { openDefaultNode } from "@aspenjs/cluster/default";
import { readSecretFile } from "@aspenjs/data-directory/internal/fs";
import { ClusterSecret } from "@aspenjs/protocol";
import { BackupWriter, clusterIdOf, encodeBackupHead } from "@aspenjs/protocol/internal";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder, expectSuccess, NodeProgram } from "./node-program.ts";

const run = promisify(execFile);
const PRELOAD = fileURLToPath(new URL("programs/copy-at-each-step.ts", import.meta.url));
const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} --import=${PRELOAD}`;
const SECRET = ClusterSecret.parse("ab".repeat(32));
const OLD_ID = clusterIdOf(SECRET);
const IS_ROOT = process.getuid?.() === 0;
const SERVICE_ID = 65_534;
const RECOVER = ["recover", "--new-cluster", "--yes"];
/** A test opens the directory of each step. */
const STEPS_MS_MAX = 300_000;
/** Starting a node on a step takes most of the time, so only the long tier starts one on every step. */
const STEP_STRIDE = amount({ small: 4, large: 1 });

async function withNode<Result>(dataDirectory: string, use: (node: AspenNode) => Promise<Result>): Promise<Result> {
  const config = { heartbeatMs: 50, electionMsMin: 400, electionMsMax: 800, failoverMsMax: 60 };
  const own = join(dataDirectory, "cluster.secret");
  const secret = existsSync(own) ? await readSecretFile(own) : SECRET;
  const node = await openDefaultNode({ dataDirectory, secret, config, listen: ["/ip4/127.0.0.1/tcp/0"] });
  try {
    await node.start();
    return await use(node);
  } finally {
    await node.stop();
  }
}

/** A stopped node with one key in `data`, which belongs to the user of a service if root runs the test. */
async function createService(version = 2) {
  const folder = await createProgramFolder();
  const data = join(folder.root, "data");
  await withNode(data, async () => {});
  const identity = JSON.parse(await readFile(join(data, "identity.json"), "utf8")) as object;
  for (const part of ["log", "state"]) await rm(join(data, part), { recursive: true });
  await writeFile(
    join(data, "identity.json"),
    JSON.stringify({ ...identity, version, isLogExpected: false, checksum: undefined }),
  );
  await withNode(data, async (node) => {
    await node.controller.init([node.record]);
    await node.store.write({ kind: "set", key: "kept", value: Uint8Array.of(1) });
  });
  // The node has migrated the directory. The version is set back, so that the command has to migrate it too.
  const started = JSON.parse(await readFile(join(data, "identity.json"), "utf8")) as object;
  const earlier = { ...started, version, logStore: undefined, checksum: undefined };
  await writeFile(join(data, "identity.json"), JSON.stringify(earlier));
  await chmod(folder.root, 0o755);
  await handOver(data);
  return { ...folder, data };
}

async function handOver(data: string): Promise<void> {
  if (IS_ROOT) await run("chown", ["-R", `${SERVICE_ID}:${SERVICE_ID}`, data]);
}

async function filesOfRoot(directory: string): Promise<string> {
  return (await run("find", [directory, "-user", "0", "-o", "-group", "0"])).stdout;
}

/** @returns the id of its cluster */
function expectWhole(directory: string): Promise<string> {
  return withNode(directory, async (node) => {
    expect((await node.store.get({ key: "kept" })).entry?.value).toHaveLength(1);
    return node.identity.clusterId;
  });
}

/** Runs the command, and returns each different directory that a kill would have left, and the one at its end. */
async function stepsOf(root: string, words: readonly string[]): Promise<readonly string[]> {
  await mkdir(join(root, "steps"));
  const program = new NodeProgram([...words, "--data-dir", "data"], root, { NODE_OPTIONS });
  await expectSuccess(program);
  const names = (await readdir(join(root, "steps"))).toSorted((left, right) => Number(left) - Number(right));
  const different = new Map<string, string>();
  for (const path of [...names.map((name) => join(root, "steps", name)), join(root, "data")]) {
    if (IS_ROOT) expect(await filesOfRoot(path)).toBe("");
    const { stdout } = await run("find", [path, "-type", "f", "-printf", "%P %s\n"]);
    different.set(stdout.split("\n").toSorted().join(), path);
  }
  // The steps must include moments at which the new files are only staged.
  expect([...different.keys()].join()).toMatch(/upgrade\/|state\/state\.sqlite\.\w+ [1-9]/);
  return [...different.values()].filter((_, step) => (different.size - 1 - step) % STEP_STRIDE === 0 || step === 0);
}

function emptyBackup(blobBytes = 0): Uint8Array {
  const writer = new BackupWriter();
  const head = encodeBackupHead({
    clusterId: OLD_ID,
    release: "test",
    createdMs: 0,
    lastApplied: { term: 1, index: 3 },
    revision: 0,
    logTimeMs: 0,
    entryCount: 0,
    keyCount: 0,
    entryBytes: 0,
    leaseCount: 0,
    blobCount: 0,
    blobBytes,
    documentCount: 0,
    documentBytes: 0,
  });
  return Buffer.concat([writer.part("head", head), writer.end()]);
}

test.for([
  { words: ["compact"], version: 2, clusterCount: 1 },
  { words: ["compact"], version: 1, clusterCount: 1 },
  { words: RECOVER, version: 2, clusterCount: 2 },
])("$words keeps the owners and the data at every step", { timeout: STEPS_MS_MAX }, async (row) => {
  const { root } = await createService(row.version);
  const clusterIds = new Set<string>();
  for (const step of await stepsOf(root, row.words)) {
    const clusterId = await expectWhole(step);
    expect(existsSync(join(step, "before-recovery"))).toBe(clusterId !== OLD_ID);
    expect(existsSync(join(step, "upgrade"))).toBe(false);
    clusterIds.add(clusterId);
  }
  expect(clusterIds.size).toBe(row.clusterCount);
});

test("the documented undo gives the old cluster back, whole at every step", { timeout: STEPS_MS_MAX }, async () => {
  const { root, data, start } = await createService(1);
  const manual = await readFile(new URL("../../../docs/operations/recover.md", import.meta.url), "utf8");
  const [, command = ""] = /## Undo a recovery\n[^]*?aspen-node (.*) --data-dir/.exec(manual) ?? [];
  await expectSuccess(start(...RECOVER, "--data-dir", "data"));
  await withNode(data, (node) => node.store.write({ kind: "delete", key: "other" }));
  await handOver(data);
  const clusterIds: string[] = [];
  for (const step of await stepsOf(root, command.split(" "))) clusterIds.push(await expectWhole(step));
  expect([new Set(clusterIds).size, clusterIds.at(-1)]).toEqual([2, OLD_ID]);
  expect((await start(command, "--data-dir", "data").ended).errors).toContain("nothing to undo");
});

test("a restore is complete or absent at every step, with its own secret", { timeout: STEPS_MS_MAX }, async () => {
  const { root } = await createProgramFolder();
  await chmod(root, 0o755);
  await writeFile(join(root, "backup"), emptyBackup(), { mode: 0o600 });
  await mkdir(join(root, "data"));
  await handOver(join(root, "data"));
  for (const step of await stepsOf(root, ["restore", "backup"])) {
    if (!existsSync(join(step, "identity.json"))) {
      expect((await readdir(step)).filter((name) => name === "log" || name === "state")).toEqual([]);
      continue;
    }
    const clusterId = clusterIdOf(await readSecretFile(join(step, "cluster.secret")));
    await withNode(step, async (node) =>
      expect([node.isInitialized, node.identity.clusterId]).toEqual([true, clusterId]),
    );
  }
});

test.for([1, 2, 3, 4])("a start migrates a directory of version %i", async (version) => {
  const { data } = await createService(version);
  await expectWhole(data);
  expect(JSON.parse(await readFile(join(data, "identity.json"), "utf8"))).toMatchObject({ version: 6 });
});

test("a killed recovery can be repeated, and an undo that was begun by hand is completed", async () => {
  const { root, data, start } = await createService();
  const variables = { NODE_OPTIONS, KILL_AT_STEP: "25" };
  expect(await new NodeProgram([...RECOVER, "--data-dir", "data"], root, variables).ended).toMatchObject({
    exitCode: null,
  });
  await expectSuccess(start(...RECOVER, "--data-dir", "data"));
  await rename(join(data, "before-recovery", "identity.json"), join(data, "identity.json"));
  await expectSuccess(start("undo-recovery", "--data-dir", "data"));
  expect(await expectWhole(data)).toBe(OLD_ID);
});

test("Ctrl-C ends a restore that waits for a pipe, and one that does not fit is refused; both leave nothing", async () => {
  const { root, start, startWith } = await createProgramFolder();
  await writeFile(join(root, "huge"), emptyBackup(2 ** 52));
  const refused = start("restore", "huge", "--data-dir", "other");
  const waiting = startWith({ input: "pipe" }, "restore", "-", "--data-dir", "data");
  waiting.child.stdin?.write(emptyBackup().subarray(0, -1));
  await vi.waitUntil(() => existsSync(join(root, "data", "upgrade", "state")), { timeout: 60_000 });
  waiting.child.kill("SIGINT");
  expect((await waiting.ended).errors).toContain("nothing was restored");
  expect((await refused.ended).errors).toMatch(/resource_exhausted: the restore needs .* free disk space/);
  expect(await readdir(root)).toEqual(["huge"]);
});

test.skipIf(!IS_ROOT)("owners and modes also stay in a directory that only root can reach", async () => {
  const { root, data, start } = await createService(1);
  await chmod(root, 0o700);
  await chmod(join(data, "state", "state.sqlite"), 0o640);
  await rm(join(data, "node.lock"));
  for (const words of [["compact"], RECOVER, ["undo-recovery"]]) {
    await expectSuccess(start(...words, "--data-dir", "data"));
    expect(await filesOfRoot(data)).toBe("");
    expect((await stat(join(data, "state", "state.sqlite"))).mode & 0o777).toBe(0o640);
  }
});

test.skipIf(!IS_ROOT)(
  "with the log on a disk of its own, a recovery is refused while that is full, and then works",
  async (context) => {
    const { data, start } = await createService();
    const log = join(data, "log");
    await rename(log, `${log}.moved`);
    await mkdir(log);
    const isMounted = await run("mount", ["-t", "tmpfs", "-o", "size=128m", "tmpfs", log]).then(
      () => true,
      () => false,
    );
    context.skip(!isMounted, "this machine does not let root mount a tmpfs");
    onTestFinished(async () => void (await run("umount", [log])));
    await run("sh", [
      "-c",
      'cp -a "$0.moved/." "$0" && rm -r "$0.moved" && fallocate -l $(( $(stat -f -c "%a * %S" "$0") - 100000 )) "$0/filler"',
      log,
    ]);
    const before = await readdir(data);
    for (const words of [["compact"], RECOVER]) {
      expect((await start(...words, "--data-dir", "data").ended).errors).toMatch(
        /resource_exhausted: .* free disk space/,
      );
      expect(await readdir(data)).toEqual(before);
    }
    await rm(join(log, "filler"));
    await expectSuccess(start(...RECOVER, "--data-dir", "data"));
    expect(await expectWhole(data)).not.toBe(OLD_ID);
  },
);
