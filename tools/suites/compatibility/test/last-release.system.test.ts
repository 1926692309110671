/**
 * What only release 0.8.0 has recorded. All files are of the cluster in its `data-directory.tar.gz`.
 *
 * Its destination has a full backup of the empty cluster, so all data is in the files of changes and of documents.
 */
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { connect, open } from "@aspenjs/embedded";
import { freePort } from "@aspenjs/helpers/free-ports";
import { expect, test, vi } from "vitest";
import { expectSuccess, NodeProgram } from "../../../../apps/node/test/node-program.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import { CALL_MS_MAX, expectAllData, SAMPLES, WITHOUT_DOWNTIME } from "./all-data.ts";
import { releasedFile, scratchDirectory, unpack } from "./releases.ts";

vi.setConfig({ testTimeout: 300_000 });

const RELEASE = "0.8.0";
const SAMPLE = SAMPLES.find(({ release }) => release === RELEASE) ?? expect.fail("the release has no sample");
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));

function unpackDestination() {
  const root = unpack(RELEASE, "destination.tar.gz");
  return { root, to: join(root, "backups"), secret: readFileSync(join(root, "cluster.secret"), "utf8").trim() };
}

function openSample(listen = WITHOUT_DOWNTIME.listen) {
  const directory = join(unpack(RELEASE, "data-directory.tar.gz"), "node");
  return open({ directory, callDeadlineMs: CALL_MS_MAX, ...WITHOUT_DOWNTIME, listen });
}

test("release 0.8.0: `aspen-node restore` applies its files of changes and of documents", async () => {
  const { root, secret } = unpackDestination();
  const words = ["restore", "backups", "--data-dir", "node", "--secret-file", "cluster.secret"];
  await expectSuccess(new NodeProgram(words, root));
  await expectAllData(join(root, "node"), SAMPLE, { secret });
});

test("release 0.8.0: an empty instance applies its files of changes and of documents", async () => {
  const { root, to, secret } = unpackDestination();
  // The heartbeat files of a killed node delay a restore by 75 s. A clean stop removes them.
  for (const name of globSync(["*.marker", "*.serving"], { cwd: to })) rmSync(join(to, name));
  await expectAllData(join(root, "node"), SAMPLE, { secret, backups: { to, restore: "latest" }, onWaiting() {} });
});

test("release 0.8.0: `aspen kv import` stores every key of its export", async () => {
  const root = scratchDirectory();
  const [file, directory] = [join(root, "export.jsonl"), join(root, "node")];
  const exported = gunzipSync(readFileSync(releasedFile(RELEASE, "export.jsonl.gz"))).toString();
  writeFileSync(file, exported);
  await using aspen = await open({ directory, callDeadlineMs: CALL_MS_MAX });
  const words = ["kv", "import", file, "--data-dir", directory, "--deadline", "60s"];
  await requireCommand(process.execPath, ["--conditions=@aspenjs/source", ASPEN, ...words]);

  const lines = exported.trimEnd().split("\n");
  const keys = new Set(lines.map((line) => (JSON.parse(line) as { key: string }).key));
  expect(await aspen.count()).toBe(keys.size);
  expect(await aspen.getMany(["plain", "grüße/🌲"])).toEqual(["second", "Bäume"]);
  expect(await aspen.bytes().get("binary")).toEqual(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  expect((await aspen.get("large")) === "0123456789abcdef".repeat(70_000)).toBe(true);
});

test("release 0.8.0: its tickets allow what they allowed, and its revoked ticket is refused", async () => {
  const tickets = JSON.parse(readFileSync(releasedFile(RELEASE, "tickets.json"), "utf8")) as Record<string, string>;
  const endpoint = `127.0.0.1:${await freePort()}`;
  await using _aspen = await openSample(endpoint);
  const read = async (name: string, key: string) => {
    await using client = await connect(tickets[name] ?? "", { endpoint });
    return await client.get(key);
  };
  expect(await read("withoutPrefixes", "plain")).toBe("second");
  expect(await read("withoutSeparator", "user/17")).toBe("seventeen");
  await expect(read("withoutSeparator", "plain")).rejects.toMatchObject({ code: "forbidden" });
  await expect(read("revoked", "plain")).rejects.toMatchObject({ code: "unauthorized" });
});

test("release 0.8.0: `schedule:ID` addresses the job that its schedule without overlap has added", async () => {
  await using aspen = await openSample();
  const queue = aspen.queue("single");
  expect(await queue.get("schedule:sweep")).toMatchObject({ state: "waiting", job: "old" });
  expect(await queue.remove("schedule:sweep")).toBe(true);
  expect(await queue.count("waiting")).toBe(0);
});
