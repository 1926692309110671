import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open, openMemory } from "@aspenjs/embedded";
import { createStorage } from "unstorage";
import { expect, onTestFinished, test } from "vitest";
import configuredDriver from "../src/unstorage/index.ts";

async function missingDirectory(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), "aspen-driver-"));
  onTestFinished(() => rm(root, { recursive: true }));
  return join(root, "data");
}

test("with the entry of Nitro's configuration, it opens the directory at its first use and frees it at dispose", async () => {
  const directory = await missingDirectory();
  const entry = { driver: "aspen/adapters/unstorage", directory, callDeadlineMs: 60_000, namespace: "shop", ttl: 600 };
  await createStorage({ driver: configuredDriver(entry) }).dispose();
  expect(existsSync(directory)).toBe(false);
  const storage = createStorage({ driver: configuredDriver(entry) });
  await storage.setItem("cart", "book");
  await storage.dispose();
  await using aspen = await open({ directory });
  expect(await aspen.count("shop/")).toBe(1);
  expect(await aspen.ttl("shop/cart")).toBeLessThanOrEqual(600_000);
});

test("with a ticket, it connects", async () => {
  await using aspen = await open({ directory: await missingDirectory(), listen: "127.0.0.1:0" });
  const ticket = await aspen.issueTicket({ access: "write" });
  const storage = createStorage({ driver: configuredDriver({ ticket, deadlineMs: 60_000 }) });
  await storage.setItem("cart", "book");
  await storage.dispose();
  expect(await aspen.count("unstorage/")).toBe(1);
});

test("it rejects an option of another driver, and a client", async () => {
  const driver = configuredDriver({ directory: await missingDirectory(), url: "redis://localhost" });
  await expect(driver.getItem("a")).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.stringContaining("url"),
  });
  await using aspen = await openMemory();
  expect(() => configuredDriver(aspen as never)).toThrow("use aspenDriver(client)");
});
