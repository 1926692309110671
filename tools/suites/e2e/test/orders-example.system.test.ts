/** `examples/orders` as users run it, on three real nodes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { copyExamples, linkSources } from "../../../docs/manual/installation.ts";
import { Shell } from "../../help-examples/src/shell.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const WAIT = { timeout: 120_000, interval: 10 };
const ITEMS = ["book", "lamp"];
const IDS = Array.from({ length: 10 }, (_, at) => `order-${at}`);

test("orders survive kill -9 of workers and of the leader, and no stored step runs again", async () => {
  const cluster = await ProcessCluster.form(3);
  onTestFinished(() => cluster.close(), 60_000);
  const directory = mkdtempSync(join(tmpdir(), "aspen-orders-"));
  const shell = new Shell(directory, { ...process.env, ASPEN_TICKET: cluster.ticket() });
  onTestFinished(() => shell.close().then(() => rmSync(directory, { recursive: true })));
  const node = linkSources(directory)
    .node.map((word) => `"${word}"`)
    .join(" ");
  copyExamples("examples/orders", directory);
  writeFileSync(join(directory, "package.json"), '{"type":"module"}');
  // All workers append to one file, so its lines are in the order of time.
  writeFileSync(join(directory, "log"), "");
  const log = (): string => readFileSync(join(directory, "log"), "utf8");
  const startWorkers = () => [1, 2].map(() => shell.start(`exec ${node} worker.ts >> log`));
  const client = await cluster.connect({ deadlineMs: 60_000 });
  const orders = client.queue("orders");
  const shipments = client.queue("shipments");
  let workers = startWorkers();
  const killAllAt = async (line: RegExp): Promise<void> => {
    const leader = await cluster.leader(client);
    await vi.waitFor(() => expect(log()).toMatch(line), WAIT);
    await Promise.all([leader.kill(), ...workers.map((worker) => worker.kill())]);
    workers = startWorkers();
    await leader.start();
  };

  await shell.run(`${node} shop.ts place late pen`);
  await vi.waitUntil(async () => (await orders.get("late"))?.state === "delayed", WAIT);
  await shipments.pause();
  await orders.add({ items: ITEMS, waitMs: 3_000 }, { id: "expired" });
  // These are approved before they wait, so their steps are stored in a run that never ends.
  for (const id of IDS) await client.put(`approvals/${id}`, "yes");
  await Promise.all(IDS.map((id) => orders.add({ items: ITEMS, waitMs: 86_400_000 }, { id })));
  await killAllAt(/stored order-\d\/charge/);
  await shipments.resume();
  await killAllAt(/stored \S+\/label/);
  const printed = await shell.run(`${node} shop.ts approve late`);
  await orders.untilEmpty();

  const receipts = new Map<string, string | undefined>();
  for (const line of log().trimEnd().split("\n")) {
    const [event, key = "", receipt] = line.split(" ");
    if (receipts.has(key)) expect(line).toBe(`stored ${key} ${receipts.get(key)}`);
    else if (event === "stored") receipts.set(key, receipt);
  }
  for (const id of IDS) {
    const parcels = ITEMS.map((item, at) => `${item} ${receipts.get(`${id}/${at}/label`)}`);
    expect(await orders.result(id)).toEqual({ charge: receipts.get(`${id}/charge`), parcels });
  }
  expect(printed).toContain(`pen ${receipts.get("late/0/label")}`);
  expect(await orders.result("expired")).toEqual({
    charge: receipts.get("expired/charge"),
    refund: expect.any(String),
  });
  expect(Number(await client.get("shipped-orders"))).toBe(IDS.length + 1);
  expect(await shipments.count("completed")).toBe(IDS.length * ITEMS.length + 1);
  // The kills have met work in progress.
  expect((await orders.list("completed")).jobs.some(({ attempts }) => attempts > 1)).toBe(true);
}, 300_000);
