/** An old cluster returns after a restore or a recovery, and an operator chooses with the commands. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { open } from "@aspenjs/embedded";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder, expectSuccess } from "../../../../apps/node/test/node-program.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";

vi.setConfig({ testTimeout: 180_000 });
const PATIENT = { timeout: 60_000, interval: 200 };
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));
const READ_ONLY = { code: "conflict", details: { reason: "readOnly" } };

async function service() {
  const { root, start } = await createProgramFolder();
  const to = join(root, "backups");
  const openIn = async (name: string) => {
    const backups = { to, restore: "latest", everyMs: 1_000, keep: 1 } as const;
    const aspen = await open({ directory: join(root, name), secret: "5e".repeat(32), backups });
    onTestFinished(() => aspen.close());
    return aspen;
  };
  const live = async (name: string, value: string) => {
    const aspen = await openIn(name);
    await aspen.put("key", value);
    await aspen.close();
  };
  return { root, to, start, openIn, live };
}

test("a cluster that was restored twice is read-only at once, until the command chooses it", async () => {
  const { root, openIn, live } = await service();
  const first = await openIn("first");
  await first.put("key", "first");
  await first.queue("payments").add("order");
  await first.close();
  await live("second", "second");
  const third = await openIn("third");
  await third.put("key", "third");

  const old = await openIn("first");
  await expect(old.put("key", "late")).rejects.toMatchObject(READ_ONLY);
  const paid: unknown[] = [];
  old.queue("payments").work((order) => void paid.push(order));
  const aspen = (...words: string[]) =>
    requireCommand(process.execPath, [
      "--conditions=@aspenjs/source",
      ASPEN,
      ...words,
      "--data-dir",
      join(root, "first"),
    ]);
  expect(await aspen("health", "--output", "table")).toMatch(/read-only[^]*aspen cluster resume-writes/);
  expect([await old.get("key"), paid]).toEqual(["first", []]);

  await aspen("cluster", "resume-writes");
  await old.put("key", "chosen");
  await expect.poll(() => paid, PATIENT).toEqual(["order"]);
  await vi.waitFor(() => expect(third.put("key", "lost")).rejects.toMatchObject(READ_ONLY), PATIENT);
  await old.close();
  const fourth = await openIn("fourth");
  expect(await fourth.get("key")).toBe("chosen");
  await fourth.put("key", "fourth");
});

test("the cluster from before a recovery goes on when the recovery is undone", async () => {
  const { to, start, openIn, live } = await service();
  await live("data", "old");
  await expectSuccess(start("recover", "--new-cluster", "--data-dir", "data", "--yes"));
  await live("data", "recovered");
  expect((await readdir(to)).filter((name) => name.endsWith(".json"))).toHaveLength(2);
  await expectSuccess(start("undo-recovery", "--data-dir", "data"));
  await live("data", "undone");
  expect(await (await openIn("restored")).get("key")).toBe("undone");
});
