/** Keys with a time to live that move to another cluster, by a restore or by an export. */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { connect, open } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder, expectSuccess, NodeProgram } from "../../../../apps/node/test/node-program.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";

vi.setConfig({ testTimeout: 180_000 });
const PATIENT = { timeout: 90_000 };
const HOUR_MS = 3_600_000;
const TOKEN_MS = 3_000;
const SECRET = "5e".repeat(32);
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));

/** Returns the variables of a process whose wall clock is wrong. */
function withClockAhead(aheadMs: number) {
  const code = `const { now } = Date; Date.now = () => now() + ${aheadMs};`;
  return {
    NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=data:text/javascript,${encodeURIComponent(code)}`,
  };
}

test.each([
  ["a day ahead, in an automatic restore", 24, "automatic", []],
  ["a day behind, in an automatic restore with founding-nodes", -24, "automatic", ["--founding-nodes", "3"]],
  ["a day ahead, after the command restore, and the others start late", 24, "command", []],
])("the time since the backup counts rightly if the restoring node's clock is %s", async (_name, hours, how, flags) => {
  const { root, start } = await createProgramFolder();
  await writeFile(join(root, "secret"), SECRET, { mode: 0o600 });
  {
    await using old = await open({
      directory: join(root, "old"),
      secret: SECRET,
      backups: { to: join(root, "backups") },
    });
    await old.put("session", "ada", { ttlMs: HOUR_MS });
    await old.put("token", "ada", { ttlMs: TOKEN_MS });
    await old.queue("reminders").add("call", { delayMs: HOUR_MS });
  }
  await sleep(TOKEN_MS);

  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const shared = [
    "--secret-file",
    "secret",
    "--peers",
    peers.join(),
    "--backups-to",
    "backups",
    "--backups-restore",
    "latest",
  ];
  const own = (n: number) => ["--data-dir", `${n}`, "--node-id", `${n + 1}`];
  const words = (n: number) => [
    ...own(n),
    "--listen",
    peers[n] ?? "",
    "--ready-file",
    `ready-${n}`,
    ...shared,
    ...flags,
  ];
  if (how === "command") await expectSuccess(start("restore", "backups", "--secret-file", "secret", ...own(0)));
  // The node with the lowest id restores.
  const wrong = new NodeProgram(words(0), root, withClockAhead(hours * HOUR_MS));
  onTestFinished(async () => void (wrong.child.kill("SIGKILL"), await wrong.ended));
  if (how === "command") await wrong.logged("Start the other instances");
  for (const n of [1, 2]) start(...words(n));
  await expect.poll(() => peers.every((_, n) => existsSync(join(root, `ready-${n}`))), PATIENT).toBe(true);

  await using aspen = await connect({ peers, secret: SECRET, deadlineMs: 60_000 });
  expect(await aspen.get("token")).toBeUndefined();
  expect(Number(await aspen.ttl("session")) / HOUR_MS).toBeCloseTo(1, 1);
  expect(await aspen.queue("reminders").counts()).toMatchObject({ delayed: 1, waiting: 0 });
  expect(wrong.log).toContain("the instances disagree on the time since the backup");
});

test("after an export and an import, tokens end at their dates and a held lock is free", async () => {
  const { root } = await createProgramFolder();
  const run = (name: string, ...words: string[]) =>
    requireCommand(process.execPath, [
      "--conditions=@aspenjs/source",
      ASPEN,
      "--data-dir",
      join(root, name),
      "kv",
      ...words,
    ]);
  const file = join(root, "moved");
  await using old = await open({ directory: join(root, "old") });
  await old.put("order", "paid");
  await old.put("session", "ada", { ttlMs: HOUR_MS });
  await old.put("token", "ada", { ttlMs: TOKEN_MS });
  await old.put("upload", "x".repeat(2_000_000), { ttlMs: TOKEN_MS });
  // The log time of an idle node is behind its clock, which must not make the dates late.
  await sleep(TOKEN_MS / 2);
  await old.withLock("invoices", () => run("old", "export", "", file));
  await sleep(TOKEN_MS / 2);

  await using moved = await open({ directory: join(root, "new") });
  await run("new", "import", file);
  expect(await moved.getMany(["order", "token", "upload"])).toEqual(["paid", undefined, undefined]);
  const [oldMs, movedMs] = await Promise.all([old.ttl("session"), moved.ttl("session")]);
  expect(Math.abs(Number(oldMs) - Number(movedMs))).toBeLessThan(1_000);
  await using lock = await moved.tryLock("invoices");
  expect(lock).toBeDefined();
});
