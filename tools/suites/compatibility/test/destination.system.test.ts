/**
 * Directories to which the automatic backups of release 0.7.0 have written.
 *
 * `destination.tar.gz` is that of the cluster in `data-directory.tar.gz`, with its secret. It has the marker of the
 * killed node, and three backups. Only the latest has the jobs of `rests.ts`, and the archive's `keys.json` lists its keys.
 *
 * `restored-destination.tar.gz` has two series. The second cluster was restored from the first, and both were closed.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { open } from "@aspenjs/embedded";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test, vi } from "vitest";
import { expectSuccess, NodeProgram } from "../../../../apps/node/test/node-program.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import { CALL_MS_MAX, expectAllData, SAMPLES, WITHOUT_DOWNTIME } from "./all-data.ts";
import { unpack } from "./releases.ts";

vi.setConfig({ testTimeout: 300_000 });

const RELEASE = "0.7.0";
const SAMPLE = SAMPLES.find(({ release }) => release === RELEASE) ?? expect.fail("the release has no sample");
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));
const SECRET_OF_RESTORED = "5a".repeat(32);

async function backupCommand(...words: readonly string[]): Promise<unknown> {
  const command = ["--conditions=@aspenjs/source", ASPEN, "backup", ...words, "--output", "json"];
  return JSON.parse(await requireCommand(process.execPath, command));
}

const filesAt = (to: string, ending: string): string[] =>
  readdirSync(to)
    .filter((name) => name.endsWith(ending))
    .toSorted();

function unpackDestination() {
  const root = unpack(RELEASE, "destination.tar.gz");
  const secret = readFileSync(join(root, "cluster.secret"), "utf8").trim();
  return { root, to: join(root, "backups"), secret, sample: { ...SAMPLE, keysFile: join(root, "keys.json") } };
}

test("release 0.7.0: `aspen backup` lists and verifies its automatic backups", async () => {
  const { to } = unpackDestination();
  const [latest = "", ...older] = filesAt(to, ".backup").toReversed();
  expect([older.length, filesAt(to, ".marker").length]).toEqual([2, 1]);
  expect(await backupCommand("ls", to)).toMatchObject([
    { name: latest, restore: "latest" },
    ...older.map((name) => ({ name, restore: null })),
  ]);
  const reportOf = (name: string) => ({
    release: RELEASE,
    sha256: createHash("sha256")
      .update(readFileSync(join(to, name)))
      .digest("hex"),
    blobCount: 3,
    documentCount: 1,
  });
  expect(await backupCommand("verify", to)).toMatchObject(reportOf(latest));
  for (const name of older) expect(await backupCommand("verify", join(to, name))).toMatchObject(reportOf(name));
});

test("release 0.7.0: `aspen-node restore` restores all data from its destination", async () => {
  const { root, secret, sample } = unpackDestination();
  const words = ["restore", "backups", "--data-dir", "node", "--secret-file", "cluster.secret"];
  await expectSuccess(new NodeProgram(words, root));
  await expectAllData(join(root, "node"), sample, { secret });
});

test("release 0.7.0: an empty instance restores all data from its destination", async () => {
  const { root, to, secret, sample } = unpackDestination();
  // The marker of a killed node delays a restore by 75 s. The system tier removes it, as a clean stop does.
  const hasMarker = amount({ small: false, large: true });
  if (!hasMarker) for (const name of filesAt(to, ".marker")) rmSync(join(to, name));
  await expectAllData(join(root, "node"), sample, { secret, backups: { to, restore: "latest" }, onWaiting() {} });
});

test("release 0.7.0: its marker makes an empty instance wait", async () => {
  const { root, to, secret } = unpackDestination();
  const ending = new AbortController();
  const onWaiting = (reason: string) => void (reason.includes("may still be running") && ending.abort());
  const backups = { to, restore: "latest" } as const;
  const opening = open({ directory: join(root, "node"), secret, backups, onWaiting, signal: ending.signal });
  await expect(opening.then((aspen) => aspen.close())).rejects.toThrow();
  expect(ending.signal.aborted).toBe(true);
});

test("release 0.7.0: its cluster continues its series after an upgrade, and removes the old backups", async () => {
  const { to } = unpackDestination();
  const directory = join(unpack(RELEASE, "data-directory.tar.gz"), "node");
  const [records, old] = [filesAt(to, ".json"), filesAt(to, ".backup")];
  const aspen = await open({ directory, backups: { to, everyMs: 1_000, keep: 2 }, ...WITHOUT_DOWNTIME });
  try {
    const remaining = () => filesAt(to, ".backup").filter((name) => old.includes(name));
    await expect.poll(remaining, { timeout: CALL_MS_MAX }).toEqual([]);
  } finally {
    await aspen.close();
  }
  expect([filesAt(to, ".json"), filesAt(to, ".marker")]).toEqual([records, []]);
});

test.for([
  { damaged: "no backup", cluster: "restored" },
  { damaged: "the second series", cluster: "first" },
])(
  "release 0.7.0: with $damaged damaged, a restore follows its records to the $cluster cluster",
  async ({ cluster }) => {
    const root = unpack(RELEASE, "restored-destination.tar.gz");
    const to = join(root, "restored");
    const hasOrigin = (name: string) => "origin" in JSON.parse(readFileSync(join(to, name), "utf8"));
    const series = filesAt(to, ".json").find(hasOrigin)?.replace(".json", "") ?? expect.fail("no series has an origin");
    const second = filesAt(to, ".backup").filter((name) => name.startsWith(series));
    if (cluster === "first") for (const name of second) writeFileSync(join(to, name), "damaged");
    const backups = { to, restore: "latest" } as const;
    await using aspen = await open({ directory: join(root, "node"), secret: SECRET_OF_RESTORED, backups });
    expect(await aspen.getMany(["cluster", "inherited"])).toEqual([cluster, "yes"]);
  },
);
