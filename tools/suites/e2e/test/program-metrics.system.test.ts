/** The metrics that a program serves at its own route. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, open, openLazily, openMemory } from "@aspenjs/embedded";
import { metricsText } from "@aspenjs/prometheus";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { Counter, Registry } from "prom-client";
import { assert, expect, onTestFinished, test } from "vitest";
import { expositionProblems } from "../../../../packages/prometheus/test/exposition-rules.ts";

const PATIENT = { timeout: 60_000 };
const textOf = (...given: Parameters<typeof metricsText>) => expect.poll(() => metricsText(...given), PATIENT);

test("each of three instances reports its own node and the queues, also in an outage", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-metrics-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const shared = { peers: (await freePorts(3)).map((port) => `127.0.0.1:${port}`), secret: "5e".repeat(32) };
  const instances = await Promise.all(
    shared.peers.map(async (listen, n) => {
      const aspen = await (n === 0 ? openLazily : open)({
        ...shared,
        listen,
        directory: join(root, `${n}`),
        handOverMs: 1_000,
      });
      onTestFinished(() => aspen.close());
      if ("ready" in aspen) await aspen.ready();
      await aspen.queue("mails").add(n);
      return aspen;
    }),
  );
  await using remote = await connect(shared);
  for (const aspen of [...instances, remote]) await textOf(aspen).toContain('jobs{queue="mails",state="waiting"} 3\n');
  for (const aspen of instances) {
    for (const name of ["node_up", "disk_available_bytes", "state_damaged"]) {
      await textOf(aspen).toContain(`\naspen_${name}{node="${aspen.nodeId}"} `);
    }
  }
  const [survivor, ...others] = instances;
  assert(survivor);
  await Promise.all(others.map((aspen) => aspen.close()));
  await textOf(survivor).toMatch(/node_up\{node="\d+"\} 1\n.+aspen_coordination_up\{part="queues"\} 0\n/s);
  await survivor.close();
  expect(await metricsText(remote)).toMatch(/node_up\{node="\d+"\} 0\n/);
}, 180_000);

test("the text can follow that of prom-client, and its counters outlast a worker", async () => {
  await using aspen = await openMemory();
  const registry = new Registry();
  new Counter({ name: "aspen_shop_orders_total", help: "Orders.", registers: [registry] }).inc();
  const queue = aspen.namespace("shop").queue('a "b"');
  const options = { prefix: "shop/coordination/" };
  await queue.add(1);
  const worker = queue.work(() => {});
  await aspen.clock.advance(60_000);
  const completed = 'aspen_queue_completed_jobs_total{queue="a \\"b\\""} 1\n';
  await textOf(aspen, options).toContain(completed);
  await worker.close();
  await textOf(aspen, options).toMatch(/aspen_queue_workers\{.+\} 0\n/);
  const text = (await registry.metrics()) + (await metricsText(aspen, options));
  expect(text).toContain(completed);
  expect(expositionProblems(text)).toEqual([]);
  expect(await metricsText(aspen)).not.toContain("aspen_queue_jobs");
});

test("wrong arguments are refused with an example", async () => {
  await using aspen = await openMemory();
  for (const given of [[], [aspen.namespace("a")], [aspen, { prefix: 1 }], [aspen, { queue: "a" }]]) {
    await expect(Reflect.apply(metricsText, undefined, given)).rejects.toThrow("metricsText(aspen, {");
  }
});
