import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { openMemory } from "@aspenjs/embedded";
import { expect, test } from "vitest";
import { createAdapter, createEmitter } from "../src/socket-io/index.ts";
import { startServer } from "./socket-io-server.ts";

/** Two servers with one user each. */
async function twoServers(aspen) {
  const start = async () => {
    const server = await startServer(await aspen.connect());
    return { ...server, ...(await server.connectUser()) };
  };
  const servers = await Promise.all([start(), start()]);
  for (const { io } of servers) await expect.poll(() => io.sockets.adapter.serverCount()).toBe(2);
  return servers;
}

const revisionOf = async (aspen) => (await aspen.store.get({ key: "any" })).revision;

test("users of another server get what local ones do", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  const shared = { bytes: Buffer.of(1, 255) };
  one.io.emit("m", { at: new Date(0), user: { password: "secret", toJSON: () => "ada" }, method() {} });
  one.io.emit("m", [shared, { "": shared }, Uint8Array.of(7).buffer, { type: "Buffer", data: [1] }]);
  await expect.poll(() => [one.seen.length, two.seen.length]).toEqual([2, 2]);
  expect(two.seen).toEqual(one.seen);
  expect(await one.io.timeout(60_000).emitWithAck("ask")).toEqual(["yes", "yes"]);
});

test("calls take effect in their order, here and there", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  one.io.socketsJoin("room");
  one.io.to("room").emit("m", "1".padEnd(300_000));
  one.socket.emit("m", 2);
  one.io.socketsLeave("room");
  one.io.to("room").emit("m", 3);
  one.io.emit("m", 4);
  one.io.disconnectSockets();
  await expect
    .poll(() => [one.seen.map(Number), two.seen.map(Number), two.socket.connected])
    .toEqual([[1, 2, 4], [1, 4], false]);
});

test("no call waits for a server that has closed, and closing in either order reports nothing", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  expect(await one.io.fetchSockets()).toHaveLength(2);
  await two.io.close();
  await two.client.close();
  expect(await one.io.fetchSockets()).toHaveLength(1);
  await one.client.close();
  await one.io.close();
  expect([...one.errors, ...two.errors]).toEqual([]);
});

test("a foreign message, an outage and a gap are reported once each, and the adapter goes on", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  await aspen
    .namespace("socket.io")
    .topic("/")
    .publish([{}, [["__proto__", "a"]]]);
  await expect.poll(() => two.errors).toHaveLength(1);
  two.client.disconnect();
  for (const message of [1, 2]) two.io.emit("m", message);
  await expect.poll(() => two.seen).toEqual([1, 2]);
  await aspen.clock.advance(11_000);
  for (let count = 0; count < 40; count += 1) await aspen.put("filler", "x".repeat(1_000_000));
  await two.client.reconnect();
  await expect.poll(() => one.io.emit("m", 3) && two.seen).toContain(3);
  expect(two.errors.map(({ code }) => code)).toEqual([
    "unsupported",
    expect.stringMatching(/timeout|unavailable/),
    "lagged",
  ]);
});

test("a new namespace reaches the sockets of other servers at once, and waits for no server that lacks it", async () => {
  await using aspen = await openMemory();
  const [one, two, lacking] = [...(await twoServers(aspen)), await startServer(await aspen.connect())];
  two.io.of(/^\/team-\d$/);
  const users = await Promise.all([0, 1, 2, 3].map((team) => two.connectUser(`/team-${team}`)));
  two.io.of("/team-3").on("ping", (answer) => answer("pong"));
  one.io.of("/team-0").emit("m", "first");
  expect(await one.io.of("/team-1").fetchSockets()).toMatchObject([{ id: users[1].socket.id }]);
  expect(await one.io.of("/team-2").timeout(60_000).emitWithAck("ask")).toEqual(["yes"]);
  expect(await one.io.of("/team-3").serverSideEmitWithAck("ping")).toEqual(["pong"]);
  expect(await one.io.of("/nowhere").fetchSockets()).toEqual([]);
  await expect.poll(() => users.map(({ seen }) => seen)).toEqual([["first"], [], [], []]);
  expect([...lacking.io._nsps.keys(), ...one.errors, ...two.errors, ...lacking.errors]).toEqual(["/"]);
});

test("a server finds the others before its init has resolved, and they find it right after", async () => {
  await using aspen = await openMemory();
  const one = await startServer(aspen);
  await one.connectUser();
  for (let round = 0; round < 10; round += 1) {
    const opening = aspen.connect();
    const { io } = await startServer(opening, { isAwaited: false });
    io.on("ping", (answer) => answer(round));
    const found = io.fetchSockets();
    await io.sockets.adapter.init();
    expect(await one.io.serverSideEmitWithAck("ping")).toEqual([round]);
    expect(await found).toHaveLength(1);
    await io.close();
  }
});

test("namespaces write nothing when they open, idle or close, and a lone server only reads to fetch sockets", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  const topicKeys = () => aspen.clock.advance(1_000).then(() => aspen.count("socket.io/coordination/topic/"));
  const untilKeysExpired = () => expect.poll(topicKeys).toBe(0);
  await untilKeysExpired();
  const before = await revisionOf(aspen);
  for (let team = 0; team < 300; team += 1) for (const { io } of [one, two]) io.of(`/team-${team}`);
  // Longer than the pause between the heartbeats of `socket.io-adapter`.
  await Promise.all([sleep(6_000), aspen.clock.advance(60_000)]);
  expect(await revisionOf(aspen)).toBe(before);
  await two.io.close();
  expect(await one.io.fetchSockets()).toHaveLength(1);
  await expect.poll(() => one.io.sockets.adapter.serverCount()).toBe(1);
  await untilKeysExpired();
  const alone = await revisionOf(aspen);
  expect(await one.io.fetchSockets()).toHaveLength(1);
  expect(await revisionOf(aspen)).toBe(alone);
  await one.io.close();
  expect([await aspen.count(), (await aspen.store.listLeases()).leases]).toEqual([0, []]);
});

test("a server whose client has closed no longer counts, and still serves its own sockets", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  await two.client.close();
  expect(await one.io.fetchSockets()).toHaveLength(1);
  expect(await one.io.timeout(60_000).emitWithAck("ask")).toEqual(["yes"]);
  expect(await one.io.serverSideEmitWithAck("ping")).toEqual([]);
  expect(await two.io.fetchSockets()).toHaveLength(1);
  expect(await two.io.timeout(60_000).emitWithAck("ask")).toEqual(["yes"]);
  expect([await one.io.sockets.adapter.serverCount(), ...one.errors, ...two.errors]).toEqual([1]);
});

test("calls wait for a silent server until its lease ends, and it counts again when it returns", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  two.client.disconnect();
  await expect(one.io.timeout(300).fetchSockets()).rejects.toMatchObject({ code: "timeout" });
  const calls = [one.io.timeout(60_000).fetchSockets(), one.io.timeout(60_000).emitWithAck("ask")];
  await aspen.clock.advance(11_000);
  expect(await Promise.all(calls)).toMatchObject([[{ id: one.socket.id }], ["yes"]]);
  await two.client.reconnect();
  await expect.poll(() => one.io.sockets.adapter.serverCount(), { timeout: 20_000 }).toBe(2);
  expect(await one.io.fetchSockets()).toHaveLength(2);
});

test("an empty namespace that Socket.IO removes can say goodbye, and can return", async () => {
  await using aspen = await openMemory();
  const one = await startServer(aspen, { cleanupEmptyChildNamespaces: true });
  const two = await startServer(await aspen.connect());
  one.io.of(/^\/team$/).on("connection", (socket) => socket.on("disconnect", () => socket.nsp.emit("m", "left")));
  two.io.of("/team");
  const staying = await two.connectUser("/team");
  for (const seen of [["left"], ["left", "left"]]) {
    const { user } = await one.connectUser("/team");
    expect(await two.io.of("/team").fetchSockets()).toHaveLength(2);
    user.disconnect();
    await expect.poll(() => staying.seen).toEqual(seen);
    expect(await two.io.of("/team").fetchSockets()).toHaveLength(1);
  }
});

test("a local broadcast waits only for local acknowledgements", async () => {
  await using aspen = await openMemory();
  const [one] = await twoServers(aspen);
  expect(await one.io.local.timeout(60_000).emitWithAck("ask")).toEqual(["yes"]);
});

test("callbacks run in the context of their call, and listeners in none", async () => {
  await using aspen = await openMemory();
  const request = new AsyncLocalStorage();
  const [one, two] = await request.run("start", () => twoServers(aspen));
  two.io.on("who", (answer) => answer(request.getStore() ?? "no context"));
  const calledBack = (user, call) =>
    request.run(user, () => new Promise((resolve) => call((_, answers) => resolve([request.getStore(), answers]))));
  expect(await calledBack("ada", (done) => one.io.serverSideEmit("who", done))).toEqual(["ada", ["no context"]]);
  expect(await calledBack("bob", (done) => one.io.timeout(60_000).emit("ask", done))).toEqual(["bob", ["yes", "yes"]]);
});

test("a client that fails to open is reported once, and is asked for again", async () => {
  await using aspen = await openMemory();
  const one = await startServer(aspen);
  let attempts = 0;
  const two = await startServer(() => ((attempts += 1) < 3 ? Promise.reject(new Error("not yet")) : aspen));
  const { seen } = await two.connectUser();
  one.io.emit("m", 1);
  await expect.poll(() => seen).toEqual([1]);
  expect(two.errors.map(({ message }) => message)).toEqual(["not yet"]);
});

test("a server with a read ticket hears the others, and is not waited for", async () => {
  await using aspen = await openMemory();
  const one = await startServer(aspen);
  const two = await startServer(await aspen.connect({ ticket: await aspen.issueTicket({ access: "read" }) }));
  const { seen } = await two.connectUser();
  one.io.emit("m", 1);
  await expect.poll(() => seen).toEqual([1]);
  expect([await one.io.fetchSockets(), two.errors.map(({ code }) => code)]).toEqual([[], ["forbidden"]]);
});

test("servers that share an adapter stay apart from those with another namespace", async () => {
  await using aspen = await openMemory();
  const adapter = createAdapter(aspen, { namespace: "chat" });
  const servers = await Promise.all([{ adapter }, { adapter }, {}].map((options) => startServer(aspen, options)));
  const users = await Promise.all(servers.map((server) => server.connectUser()));
  await createEmitter(aspen, { namespace: "chat" }).emit("m", 1);
  expect(await servers[0].io.fetchSockets()).toHaveLength(2);
  await expect.poll(() => users.map(({ seen }) => seen)).toEqual([[1], [1], []]);
});

test("an emitter reaches rooms, namespaces and servers in order, and is no server", async () => {
  await using aspen = await openMemory();
  const [one, two] = await twoServers(aspen);
  two.io.of("/admin");
  const admin = await two.connectUser("/admin");
  const heard = Promise.all([one, two].map(({ io }) => once(io, "reload")));
  const emitter = createEmitter(() => aspen.connect());
  const value = { bytes: Buffer.of(1) };
  const calls = [
    emitter.in(one.socket.id).socketsJoin(["a", "b"]),
    emitter.to("a").to("b").emit("m", 1),
    emitter.except("a").compress(false).emit("m", 2),
    emitter.socketsLeave("a"),
    emitter.to("a").emit("m", 3),
    emitter.emit("m", value),
    emitter.of("admin").emit("m", 4),
    emitter.serverSideEmit("reload", 5),
  ];
  value.bytes = "changed";
  await Promise.all(calls);
  const sent = { bytes: Buffer.of(1) };
  await expect.poll(() => [one.seen, two.seen, admin.seen]).toEqual([[1, sent], [2, sent], [4]]);
  expect([await heard, await one.io.sockets.adapter.serverCount()]).toEqual([[[5], [5]], 2]);
  await emitter.of("/admin").volatile.emit("m", 6);
  await expect.poll(() => admin.seen).toEqual([4, 6]);
  await emitter.to("b").disconnectSockets();
  expect(await two.io.fetchSockets()).toMatchObject([{ id: two.socket.id }]);
});

test("an emitter sends what it was given before its client closed, and rejects what cannot work", async () => {
  await using aspen = await openMemory();
  const { seen } = await (await startServer(aspen)).connectUser();
  const client = await aspen.connect();
  const emitter = createEmitter(client);
  for (const call of [emitter.emit("disconnect"), emitter.emit({}), emitter.serverSideEmit("m", () => {})]) {
    await expect(call).rejects.toMatchObject({ code: "invalid_request" });
  }
  await Promise.all([emitter.emit("m", 1), client.close()]);
  await expect.poll(() => seen).toEqual([1]);
  await expect(emitter.emit("m", 2)).rejects.toMatchObject({ code: "shutting_down" });
  expect(() => createEmitter(aspen, { key: "socket.io" })).toThrow(
    expect.objectContaining({ code: "invalid_request" }),
  );
});
