import dns from "node:dns";
import { createReadStream } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { decodeJoinTicket } from "@aspenjs/protocol";
import { secretOf } from "@aspenjs/protocol/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect, connectLazily, coordinate } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET as secret } from "./places.ts";

const SLOW = { timeout: 120_000 };
const REPLACED = { code: "unavailable", retryable: false, details: { reason: "clusterReplaced" } };
const errorOf = (work: Promise<unknown>) => work.catch((error: unknown) => error);
const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 40_000 });

/** Instance N listens at 127.0.0.N. Clients know only a name, which leads to the instances in `named`. */
async function createSite() {
  const [root, [port]] = [await scratchDirectory(), await freePorts(1)];
  const addressOf = (number: number) => `127.0.0.${number}:${port}`;
  const warnings: unknown[] = [];
  const logger = {
    log: (level, _text, fields) => level === "warn" && warnings.push(fields.error),
    child: () => logger,
  };
  const site = {
    root,
    warnings,
    named: [1],
    options: { peers: [`app.test:${port}`], secret: `${secret}\n`, logger, deadlineMs: 60_000 },
    start: (number: number, peers = [number], options = {}) =>
      openForTest({
        directory: join(root, `${number}`),
        listen: addressOf(number),
        peers: peers.map(addressOf),
        secret,
        ...options,
      }),
  };
  vi.spyOn(dns.promises, "lookup").mockImplementation(async () =>
    site.named.map((number) => ({ address: `127.0.0.${number}`, family: 4 })),
  );
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  return site;
}

test("a client waits for the cluster, and follows a deploy past other clusters under the name", SLOW, async () => {
  const site = await createSite();
  site.named = [1, 2];
  const starting = site.start(1, [1, 2]);
  const reason = async () => (await errorOf(connect({ ...site.options, deadlineMs: 1_000 }))).details.reason;
  const connecting = connect(site.options);
  await until(async () => (await reason()) === "forming");
  const old = await Promise.all([starting, site.start(2, [1, 2])]);
  await using client = await connecting;
  expect((await client.cluster.currentState()).membership.nodes).toHaveLength(2);
  await client.put("key", "own");
  await expect(connect({ ...site.options, secret: "x".repeat(40) })).rejects.toMatchObject({ code: "unauthorized" });

  await Promise.all([site.start(8), site.start(9, [9], { secret: "y".repeat(40) })]);
  await Promise.all([3, 4, 5].map((number) => site.start(number, [1, 2, number])));
  site.named = [8, 9, 3, 4, 5];
  await Promise.all(old.map((each) => each.close()));
  expect(await client.get("key")).toBe("own");
  expect(site.warnings).toEqual([]);
});

test("a client works through a rotation until its secret is retired", SLOW, async () => {
  const site = await createSite();
  const node = await site.start(1);
  await using client = await connect(site.options);
  const secretName = secretOf(secret).name();
  await node.rotateSecret({ step: "begin", secretName });
  await client.put("key", "value");
  await until(async () => (await node.rotateSecret({ step: "look" })).missing.length === 0);
  await using renewed = await connect({
    ...site.options,
    secret: decodeJoinTicket(await node.joinTicket()).ticket.secret.format(),
  });
  await renewed.rotateSecret({ step: "finish", secretName });
  await expect(client.get("key")).rejects.toMatchObject({ code: "unauthorized" });
  expect(await renewed.get("key")).toBe("value");
});

/** Begins everything that must end with its cluster. `ends` resolves with the reasons. */
async function beginWork(client, gate: Promise<void>) {
  const long = coordinate(client.store, { ttlMs: 600_000 });
  const lease = await client.lease({ ttlMs: 600_000 });
  const held = [lease, await long.lock("lock"), await long.semaphore("slots", { limit: 1 }).acquire()];
  await long.service("workers").register("one", 1);
  const streams = [
    await client.watch("key"),
    await client.topic("news").subscribe(),
    await client.log.subscribe(),
    long.election("boss").observe(),
  ];
  const late = vi.fn<() => Promise<string>>(() => gate.then(() => "late"));
  const partitions = Promise.withResolvers();
  await long.partitions("parts", { count: 1 }).run(late, { onError: partitions.resolve });
  const calls = [
    client.update("late/update", late),
    client.transact(async (tx) => tx.put("late/transact", await late(await tx.get("key"))), { deadlineMs: 100_000 }),
    long.election("boss").lead(1, late),
    long.lock("lock"),
    partitions.promise,
    ...streams.map((stream) => Array.fromAsync(stream)),
  ].map(errorOf);
  await until(() => late.mock.calls.length === 4);
  return { lease, held, ends: async () => [...(await Promise.all(calls)), ...held.map(({ signal }) => signal.reason)] };
}

test.each([
  ["restored", connect],
  ["founded anew", connectLazily],
])("a client takes nothing along to a cluster that is %s", SLOW, async (how, connectBy) => {
  const site = await createSite();
  const first = await site.start(1);
  await using client = await connectBy(site.options);
  const shop = client.namespace("shop");
  const [jobs, ticks, ids, sum] = [
    shop.queue("jobs"),
    client.queue("ticks"),
    shop.sequence("ids", { block: 100 }),
    client.counter("sum"),
  ];
  const gate = Promise.withResolvers<void>();
  const [signals, done, onError] = [[], [], vi.fn<() => void>()];
  const worker = jobs.work(
    async (job, { signal, step, tx }) => {
      if (signals.push(signal) > 1) return void done.push([job, await step("step", () => "new")]);
      await errorOf(step("step", () => gate.promise.then(() => "old")));
      tx.put("late/handler", "late");
    },
    { ttlMs: 3_000, onError },
  );
  await jobs.add("begun");
  await ticks.schedule("tick", { cron: "* * * * * *" }, null);
  const { lease, held, ends } = await beginWork(client, gate.promise);
  await shop.put("settings/payouts", "on");
  const settings = await shop.mirror("settings/", { onError });
  const instances = await client.service("workers").instances({ onError });
  await until(() => signals.length === 1);
  const file = join(site.root, "backup");
  await first.backup(file);
  expect(await ids.next()).toBe(1);
  await settings.waitFor((await shop.put("settings/lost", "after the backup")).revision);
  await first.close();
  const waiting = [
    client.put("late/a", "1"),
    client.put("late/a", "2"),
    client.get("late/a"),
    sum.add(),
    jobs.add("late"),
  ].map(errorOf);

  const isRestored = how === "restored";
  if (isRestored) {
    await restoreBackup({ directory: join(site.root, "2"), source: createReadStream(file), secret: secretOf(secret) });
  }
  const second = await site.start(2);
  site.named = [1, 2];
  await until(() => site.warnings.length > 0);
  await second.queue("ticks").clear();
  gate.resolve();
  const errors = [...(await ends()), ...(await Promise.all(waiting)), signals[0].reason];
  expect(errors).toMatchObject(errors.map(() => REPLACED));
  await Promise.all([lease.revoke(), held[1].release()]);

  await site.start(1);
  const next = [
    ids.next(),
    sum.add(),
    sum.add(),
    jobs.add("added"),
    shop.transact((tx) => tx.enqueue(jobs, "enqueued")),
  ];
  expect((await Promise.all(next)).slice(0, 3)).toEqual([1, 1, 2]);
  await jobs.untilEmpty();
  expect(Object.fromEntries(done)).toEqual({ added: "new", enqueued: "new", ...(isRestored && { begun: "new" }) });
  expect([await second.scan("late/"), await second.scan("shop/late/"), await jobs.dead.retryAll()]).toEqual([
    [],
    [],
    0,
  ]);
  await until(async () => (await second.count("coordination/service/")) === 1);
  await second.put("shop/settings/payouts", "off");
  await second
    .service("workers")
    .register("two", 2)
    .then(async (registration) => {
      await Promise.all([settings.sync(), instances.sync()]);
      await registration.close();
    });
  expect([settings, instances].map(Object.fromEntries)).toEqual([{ "settings/payouts": "off" }, { one: 1, two: 2 }]);
  if (isRestored) {
    await until(async () => (await second.queue("ticks").count("waiting")) > 0);
    expect((await second.store.getLease({ leaseId: lease.id })).lease).toBeDefined();
  }
  expect([client.clusterId, site.warnings, onError.mock.calls]).toMatchObject([second.clusterId, [REPLACED], []]);
  await client.close();
  await worker.closed;
  expect([settings.signal.aborted, instances.signal.aborted]).toEqual([true, true]);
  expect(await second.count("coordination/service/")).toBe(0);
});
