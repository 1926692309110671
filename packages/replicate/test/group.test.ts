import { encodeAdmissionRequest } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { COUNTER, MemoryGroup } from "./memory-group.ts";

test("the first start waits for all nodes and names the missing ones; a later start waits for a majority", async () => {
  const group = new MemoryGroup(COUNTER);
  const early = [group.start("c", { peers: ["a", "b"] }), group.start("a", { machine: { ...COUNTER, initial: 7 } })];
  await group.run(new Promise<void>((resolve) => group.clock.setTimer(1_500, resolve)));
  expect(group.running).toEqual([]);
  expect(group.waitingFor).toMatch(/b cannot be reached.*first start needs all nodes/);
  await group.run(Promise.all([...early, group.start("b")]));
  // The nodes were given different first states.
  expect(new Set(group.names.map((name) => group.node(name).readLocal())).size).toBe(1);
  for (const name of group.names) await group.crash(name);
  await group.run(Promise.all([group.start("a"), group.start("b")]));
});

test("a node that lost its directory does not vote until a majority has replaced it", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  const [leader, witness, behind] = group.byRole;
  await group.crash(behind);
  for (let count = 0; count < 30; count += 1) await group.run(group.node(leader).submit(1));
  await group.crash(leader);
  await group.crash(witness);
  group.replaceDirectory(witness);
  // With the vote of the empty node, the one that lacks the commands would be elected.
  const starts = [behind, witness].map((name) => group.start(name, { deadlineMs: 4_000 }));
  expect(await group.run(Promise.allSettled(starts))).toMatchObject([
    { reason: { code: "timeout", message: expect.stringContaining(`${leader} cannot be reached`) } },
    { reason: { code: "timeout", message: expect.stringContaining("lost its directory") } },
  ]);
  await group.startAll();
  await group.crash(leader);
  expect(await group.run(group.node(witness).submit(1))).toBe(31);
});

test("two empty nodes do not bootstrap a second group next to a survivor", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  for (const name of ["a", "b"]) {
    await group.crash(name);
    group.replaceDirectory(name);
  }
  const starts = await group.run(
    Promise.allSettled(["a", "b"].map((name) => group.start(name, { deadlineMs: 4_000 }))),
  );
  expect(starts).toMatchObject([{ reason: { code: "timeout" } }, { reason: { code: "timeout" } }]);
});

test("a directory that comes back after it was replaced takes its place again", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  const old = group.stored("c");
  for (const directory of [undefined, old]) {
    await group.crash("c");
    group.replaceDirectory("c", directory);
    await group.run((await group.run(group.start("c"))).submit(1));
  }
  expect(await group.run(group.node("a").read())).toBe(2);
});

test("only the node with the wrong secret is refused", async () => {
  const group = new MemoryGroup(COUNTER);
  const others = [group.start("a"), group.start("b")];
  await expect(group.run(group.start("c", { secret: "cd" }))).rejects.toMatchObject({
    code: "unauthorized",
    message: expect.stringContaining("that of a and b"),
  });
  await group.run(Promise.all([...others, group.start("c")]));
});

test("a node with a longer list of peers is refused", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  await expect(group.run(group.start("d", { peers: ["a", "b", "c", "d"] }))).rejects.toThrow("a group of 3 nodes");
});

test("a peer without the secret can use no protocol but the admission, and is disconnected", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  const stranger = group.network.createTransport("stranger", { gate: { mayConnect: () => true, mayUse: () => true } });
  await stranger.start();
  const options = { deadlineMs: 1_000 };
  const peerId = await group.run(stranger.connect(group.network.addressOf(group.stored("a").peerId), options));
  const ask = (protocol: string, body: Uint8Array) =>
    group.run(stranger.request(peerId, `/aspen/replicate/${protocol}/1`, body, options));
  await ask("admission", encodeAdmissionRequest({ kind: "challenge", nonce: new Uint8Array(32) }));
  const node = { nodeId: 1, clusterId: undefined };
  await expect(
    ask("admission", encodeAdmissionRequest({ kind: "prove", proof: new Uint8Array(32), node })),
  ).rejects.toThrow();
  await expect(ask("status", new Uint8Array())).rejects.toMatchObject({ code: "forbidden" });
  await group.clock.advance(10_100);
  expect(stranger.connectedPeers).toEqual([]);
});
