import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { secretOf } from "@aspenjs/protocol/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET as secret } from "./places.ts";

const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 60_000 });

function run(code: string, options: object) {
  const head = `import * as aspen from "${new URL("../src/index.ts", import.meta.url)}"; const options = ${JSON.stringify(options)};`;
  const flags = ["--conditions=@aspenjs/source", "--input-type=module", "--eval", head + code];
  const child = spawn(process.execPath, flags, { stdio: ["ignore", "ignore", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

test("clients outlast killed instances, and a restore at the same addresses", { timeout: 240_000 }, async () => {
  const root = await scratchDirectory();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const optionsOf = (name: string, index: number) => ({
    directory: join(root, name + index),
    listen: peers[index],
    peers,
    secret,
  });
  const worker = run(
    `aspen.connectLazily(options).queue("jobs").work(async (ms, { sleep }) => { await sleep("nap", ms); return ms; });`,
    { peers, secret },
  );
  const old = [0, 1, 2].map((index) => run("await aspen.open(options);", optionsOf("old", index)));
  await using client = await connect({ peers, secret, deadlineMs: 120_000 });
  const jobs = client.queue("jobs", { keep: { completed: { count: 10 } } });
  const { id } = await jobs.add(15_000);
  await jobs.result((await jobs.add(1)).id);
  await client.backup(join(root, "backup"));
  await client.put("lost", "1");

  for (const child of old) child.kill("SIGSTOP");
  const writes = Array.from({ length: 3_000 }, (_, index) =>
    client.put(`lost/${index % 700}`, "1").catch((error) => error),
  );
  await expect(client.get("other", { deadlineMs: 200 })).rejects.toBeDefined();
  for (const child of old) child.kill("SIGKILL");
  await Promise.all(old.map((child) => once(child, "exit")));
  const empty = [1, 2].map((index) => openForTest(optionsOf("new", index)));
  await until(() => client.get("other", { deadlineMs: 200 }).catch(({ details }) => details.reason === "forming"));
  await restoreBackup({
    ...optionsOf("new", 0),
    source: createReadStream(join(root, "backup")),
    secret: secretOf(secret),
  });
  await Promise.all([openForTest(optionsOf("new", 0)), ...empty]);

  const errors = await Promise.all(writes);
  expect(new Set(errors.map(({ details }) => details.reason))).toEqual(new Set(["clusterReplaced"]));
  expect([errors[0].details.outcome, errors.at(-1).details.outcome]).toEqual(["unknown", "not_applied"]);
  expect([await jobs.result(id), await client.count("lost"), worker.exitCode]).toEqual([15_000, 0, null]);
  await Promise.all(writes.map((_, index) => client.put(`lost/${index % 700}`, "2")));
  const script = run(`aspen.connectLazily(options).put("script", "ran");`, { peers, secret });
  expect([await once(script, "exit"), await client.get("script")]).toEqual([[0, null], "ran"]);
});
