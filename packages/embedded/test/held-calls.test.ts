import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { ROUND_TRIP_MS, startVirtualClient } from "./virtual-client.ts";

const PATIENT = { deadlineMs: 3_600_000 };
/** The size of a backlog: a number of equal calls that start together, and are more than the client sends at once. */
const BACKLOG_CALLS = 1_100;
const times = (count, call) => Array.from({ length: count }, (_, index) => call(index));
const codeOf = (call) =>
  call.then(
    () => "ok",
    ({ code }) => code,
  );

/** Which accesses each must follow. */
const FOLLOWS = {
  write: ["write", "upload", "entries", "values"],
  upload: ["write", "upload", "entries", "values"],
  entries: ["write"],
  values: ["write"],
};

/** Each kind has its access, the start of its keys below a namespace, and the call. Primitives have their own keys. */
const KINDS = {
  put: ["write", "key", (view, name, options) => view.put(name, "1", options)],
  delete: ["write", "key", (view, name, options) => view.delete(name, options)],
  deletePrefix: ["write", "all", (view, _name, options) => view.deletePrefix("", { all: true, ...options })],
  get: ["values", "key", (view, name, options) => view.get(name, options)],
  count: ["values", "all", (view, _name, options) => view.count("", options)],
  ttl: ["entries", "key", (view, name, options) => view.ttl(name, options)],
  scan: ["entries", "all", (view, _name, options) => view.scan("", { limit: 3, ...options })],
  counter: ["write", "own", (view, name, options) => view.counter(name).add(1, options)],
  job: ["write", "own", (view, name) => view.queue(name).add("job")],
  message: ["write", "own", (view, name) => view.topic(name).publish("message")],
};

/** Measures how many round trips a backlog of gets needs on an idle client, when each get downloads a large value. */
async function timeBacklog() {
  await using scene = await startVirtualClient();
  await scene.clock.settle(scene.upload("a")());
  return (await scene.timed(() => Promise.all(times(BACKLOG_CALLS, () => scene.client.get("a"))))).roundTrips;
}

async function mixHeldAndFreeCalls(seed) {
  const backlogRoundTrips = await timeBacklog();
  await using scene = await startVirtualClient(seed);
  const { client, clock, random } = scene;
  const pick = (items) => items[random.below(items.length)];
  const aloneMs = {};
  for (const [kind, [, , call]] of Object.entries(KINDS)) {
    // A read takes longer if it finds an uploaded value, which is a blob.
    await clock.settle(scene.upload("alone/a")());
    aloneMs[kind] = (await scene.timed(() => call(client.namespace("alone"), "a", {}))).roundTrips * ROUND_TRIP_MS;
  }
  const unfinished = new Set();
  const mustFollow = (later, earlier) =>
    FOLLOWS[later.access].includes(earlier.access) &&
    (later.start.startsWith(earlier.start) || earlier.start.startsWith(later.start));
  const [late, releases] = [[], []];
  let freeCount = 0;
  const track = (call, promise) => {
    const isFree = call.kind !== undefined && ![...unfinished].some((earlier) => mustFollow(call, earlier));
    const startMs = clock.nowMs();
    unfinished.add(call);
    void codeOf(promise).then((code) => {
      unfinished.delete(call);
      const tookMs = clock.nowMs() - startMs;
      freeCount += isFree && releases.length > 0 ? 1 : 0;
      if (isFree && (code !== "ok" || tookMs > aloneMs[call.kind])) {
        late.push({ ...call, code, tookMs, aloneMs: aloneMs[call.kind] });
      }
    });
  };
  for (let round = 0; round < 250; round += 1) {
    const [space, name] = [`space-${random.below(6)}`, pick(["a", "b", "c"])];
    const choice = random.below(20);
    if (choice < 2) {
      const finish = scene.upload(`${space}/${name}/`);
      track({ access: "upload", start: `${space}/${name}/` }, finish.done);
      releases.push(finish);
    } else if (choice === 2) {
      // The limit marks this scan, whose request stays on the network.
      const { promise, resolve } = Promise.withResolvers();
      const { hold } = scene;
      scene.hold = (request) => (request.limit === 2_000 + round ? promise : hold(request));
      track({ access: "entries", start: `${space}/` }, client.scan(`${space}/`, { limit: 2_000 + round, ...PATIENT }));
      releases.push(resolve);
    } else if (choice < 5 && releases.length > 0) {
      void releases.splice(random.below(releases.length), 1)[0]();
    } else {
      const kind = pick(Object.keys(KINDS));
      const [access, where, make] = KINDS[kind];
      const start = `${space}/${{ key: `${name}/`, all: "", own: `${kind} ${name}` }[where]}`;
      const call = { kind, access, start };
      const isHeld = [...unfinished].some((earlier) => mustFollow(call, earlier));
      const options = pick([PATIENT, { deadlineMs: 150 }, { deadlineMs: 950 }]);
      const count = isHeld && where === "key" && random.below(10) === 0 ? BACKLOG_CALLS : 1;
      call.isBacklogOfGets = kind === "get" && count > 1;
      track(call, Promise.all(times(count, () => make(client.namespace(space), `${name}/`, options))));
    }
    await clock.advance(100);
    // A job or a message that has waited for an earlier one takes its place in the order of keys only when it is
    // written.
    const ahead = (call, position, all) =>
      ["job", "message"].includes(call.kind)
        ? all.filter((other, at) => at < position || other.kind !== call.kind)
        : all.slice(0, position);
    const isDue = (call, position, all) =>
      call.kind !== undefined && !ahead(call, position, all).some((earlier) => mustFollow(call, earlier));
    const waitsMax = 50 + backlogRoundTrips * [...unfinished].filter(({ isBacklogOfGets }) => isBacklogOfGets).length;
    for (let waits = 0; [...unfinished].some(isDue); waits += 1) {
      expect(waits, `${JSON.stringify([...unfinished].find(isDue))} waits for nothing`).toBeLessThan(waitsMax);
      await clock.advance(ROUND_TRIP_MS);
    }
    expect(late, JSON.stringify(late)).toEqual([]);
  }
  expect(freeCount).toBeGreaterThan(10);
  for (const release of releases) void release();
}

test("CO11: a call that does not conflict with the waiting calls ends as soon as it would alone", async () => {
  await searchSeeds(mixHeldAndFreeCalls);
});

test("CO11: a backlog of gets of an uploaded value ends after the deletion ahead of it has timed out", async () => {
  await mixHeldAndFreeCalls(1620260846);
});

test(
  "CQ1: past the limit, calls on hot keys are rejected, and calls on other keys are accepted",
  { timeout: 60_000 },
  async () => {
    await using scene = await startVirtualClient();
    const { client, clock } = scene;
    const finish = scene.upload("cache/file");
    const backlog = [client.deletePrefix("cache/"), ...times(11_009, (index) => client.get(`cache/${index}`))].map(
      codeOf,
    );
    const others = await scene.timed(() => Promise.all([client.put("a", "1"), client.get("a"), client.put("a", "2")]));
    expect([others.result[1], others.roundTrips]).toEqual(["1", 1]);
    await clock.settle(finish());
    const codes = await clock.settle(Promise.all(backlog));
    expect(codes.filter((code) => code !== "ok")).toEqual(times(10, () => "resource_exhausted"));
  },
);

test("CQ3: calls that wait for a leader stop neither stale reads nor those that fall back", async () => {
  await using scene = await startVirtualClient();
  const { client } = scene;
  await scene.timed(() => client.put("a", "1"));
  scene.hold = ({ consistency }) => (consistency === "linearizable" ? new Promise(() => {}) : undefined);
  times(1_500, (index) => codeOf(client.get(`key ${index}`, index % 4 === 0 ? { fallback: "local" } : {})));
  expect(await scene.timed(() => client.get("a", { consistency: "stale" }))).toEqual({ result: "1", roundTrips: 1 });
  expect(await scene.timed(() => client.get("a", { fallback: "local", deadlineMs: 200 }))).toMatchObject({
    result: "1",
  });
});

test("CD3: close gives up its locks beside an upload and the calls behind it", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  await clock.settle(client.lock("report"));
  const calls = [scene.upload("files/a").done, client.delete("files/a"), client.count(), client.put("b", "")].map(
    codeOf,
  );
  const commands = [];
  scene.hold = ({ command }) => void commands.push(command?.kind);
  void client.close();
  await clock.advance(5 * ROUND_TRIP_MS);
  expect(commands).toContain("leaseRevoke");
  expect(new Set(await clock.settle(Promise.all(calls)))).toEqual(new Set(["shutting_down"]));
});

const HOUR_MS = 3_600_000;
const hours = (ttlMs) => Math.round(ttlMs / HOUR_MS);
const lengthOf = ({ length }) => length;

test.each([
  [
    "a short scan",
    (view, n) => [
      view.put(`${1e3 + n}`, `${n}`),
      view.scan("", { limit: 2, reverse: true }).then(([{ value }]) => +value),
    ],
  ],
  ["a scan without a limit", (view, n) => [view.put(`${n}`, ""), view.scan().then(lengthOf)]],
  ["a count", (view, n) => [view.put(`${n}`, ""), view.count()]],
  ["ttl", (view, n) => [view.put("a", "", { ttlMs: n * HOUR_MS }), view.ttl("a").then(hours)]],
  ["the ttl of one counter", (view) => [view.counter("a").ttl(), view.counter("a", { ttlMs: HOUR_MS }).add()]],
  [
    "the ttl of each counter",
    (view, n) => [view.counter(`${n}`, { ttlMs: n * HOUR_MS }).add(), view.counter(`${n}`).ttl().then(hours)],
  ],
  [
    "the counts of a queue",
    (view) => [
      view.queue("a").add(""),
      view
        .queue("a")
        .counts()
        .then(({ waiting }) => waiting),
    ],
  ],
  [
    "the count of a queue",
    (view, n) => [view.queue("a").add("", { priority: n % 3 }), view.queue("a").count("waiting")],
  ],
  [
    "the get of a job",
    (view, n) => [
      view.queue("a").add(n, { id: `${n}` }),
      view
        .queue("a")
        .get(`${n}`)
        .then(({ job }) => job),
    ],
  ],
])("CO5: 150 writes with %s between them share their round trips", async (_name, calls) => {
  await using scene = await startVirtualClient();
  const view = scene.client.namespace("view");
  const { result, roundTrips } = await scene.timed(() =>
    Promise.all(times(150, (n) => Promise.all(calls(view, n + 1)))),
  );
  expect(result.map(([, read]) => read)).toEqual(times(150, (n) => n + 1));
  expect(roundTrips).toBeLessThan(12);
});

test.each([
  ["entries", 600, 1],
  ["bytes", 7, 900_000],
])("CO5: a scan that has outgrown a transaction by its %s sees no later write", async (_name, count, size) => {
  await using scene = await startVirtualClient();
  const view = scene.client.namespace("view");
  const put = (index, letter, length = size) => view.put(`${1e3 + index}`, letter.repeat(length));
  await scene.timed(() => view.scan());
  await scene.timed(() => Promise.all(times(count, (index) => put(index, "a"))));
  const calls = () => [
    put(0, "a", 1),
    view.scan(),
    put(count - 1, "b", 1),
    put(count, "b", 1),
    view.delete(`${998 + count}`),
  ];
  const { result } = await scene.timed(() => Promise.all(calls()));
  expect(result[1].map(({ value }) => value[0]).join("")).toBe("a".repeat(count));
});

test("CO12: an upload to one key of a lease does not hold up its revocation", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  const lease = await clock.settle(client.lease());
  await clock.settle(Promise.all(["a", "b"].map((key) => client.put(key, "1", { lease }))));
  const finish = scene.upload("a");
  expect(await scene.timed(() => Promise.all([lease.revoke(), client.has("b")]))).toEqual({
    result: [undefined, false],
    roundTrips: 2,
  });
  await clock.settle(finish());
});

test("QB3: additions behind another call share transactions again, and keep the default deadline", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  const counter = client.counter("hits");
  const revisionOf = async () => (await clock.settle(client.get({ key: "any" }))).revision;
  const before = await revisionOf();
  const [, ...sums] = await clock.settle(Promise.all([counter.ttl(), ...times(2_000, () => counter.add())]));
  expect(sums).toEqual(times(2_000, (index) => index + 1));
  expect((await revisionOf()) - before).toBeLessThan(25);
  const finish = scene.upload("coordination/counter/hits/value");
  const held = await scene.timed(() => Promise.all(times(50, () => codeOf(counter.add()))));
  expect(held).toEqual({ result: times(50, () => "timeout"), roundTrips: 10_000 / ROUND_TRIP_MS });
  await clock.settle(finish());
});

test("QO2: a read that waits follows an addition, and holds no later one", async () => {
  await using scene = await startVirtualClient();
  const queue = scene.client.queue("mail");
  const done = [];
  const [first, emptied] = [queue.add(1), queue.untilEmpty().then(() => [...done])];
  expect((await scene.timed(() => Promise.all([first, queue.add(2)]))).roundTrips).toBe(1);
  queue.work((job) => void done.push(job));
  expect(await scene.clock.settle(emptied)).toEqual([1, 2]);
});

test("QO2: in an outage, all waiting calls on a queue fail within one deadline", async () => {
  await using scene = await startVirtualClient();
  const queue = scene.client.queue("mail");
  scene.hold = () => new Promise(() => {});
  const calls = () => times(20, (index) => codeOf(index % 2 === 0 ? queue.list("waiting") : queue.add(index)));
  expect(await scene.timed(() => Promise.all(calls()))).toEqual({
    result: times(20, () => "timeout"),
    roundTrips: 1_000,
  });
  scene.hold = () => undefined;
});

test("all views have the same methods, and each keeps the prefix, codec and consistency that it does not replace", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  const namesOf = (target) =>
    target === Object.prototype
      ? []
      : [...Object.getOwnPropertyNames(target), ...namesOf(Object.getPrototypeOf(target))];
  const methods = namesOf(Object.getPrototypeOf(client.json()));
  for (const view of [client, client.namespace("a")]) expect(methods.filter((name) => !(name in view))).toEqual([]);
  await clock.settle(client.namespace("a").putMulti([{ key: "b/c", value: "[1]" }]));
  const read = client.namespace("a").withConsistency("stale").json().namespace("b").get({ key: "c" });
  expect(await clock.settle(read)).toMatchObject({ consistency: "stale", entry: { key: "c", value: [1] } });
  expect((await clock.settle(client.get({ key: "a/b/c" }))).entry.value).toEqual(new TextEncoder().encode("[1]"));
});

test("CO12: ttl sees the earlier renewal of its key's lease, and not the later one", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  const { leaseId } = await clock.settle(client.store.write({ kind: "leaseGrant", ttlMs: 60_000 }));
  await clock.settle(client.put("a", "", { leaseId }));
  await clock.advance(10_000);
  const [before, , after] = await clock.settle(
    Promise.all([client.ttl("a"), client.store.keepLeaseAlive(leaseId), client.ttl("a")]),
  );
  expect([before, after].map((ttlMs) => Math.round(ttlMs / 10_000))).toEqual([5, 6]);
});

test("a client reads a large value while it has as many uploads as a node allows", async () => {
  await using scene = await startVirtualClient();
  const { client, clock } = scene;
  await clock.settle(scene.upload("stored")());
  const finishes = times(16, (index) => scene.upload(`slow ${index}`));
  await clock.advance(100);
  expect(await scene.timed(() => client.get("stored"))).toEqual({ result: "1", roundTrips: 2 });
  await clock.settle(Promise.all(finishes.map((finish) => finish())));
});
