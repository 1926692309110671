import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { CommandMachine } from "../src/machine/command-machine.ts";
import { COMPACTING, List, ListCluster } from "./clusters/list-cluster.ts";

const upTo = (last: number) => Array.from({ length: last }, (_, position) => position + 1);
const fail = () => JSON.parse("{");

test("a follower behind the log gets a snapshot, and loads it again after a restart", async () => {
  const cluster = new ListCluster(1, COMPACTING);
  await cluster.form(1, 2, 3);
  await cluster.settledLists();
  const follower = await cluster.follower();
  await cluster.kill(follower);
  await cluster.clock.advance(5_000);
  await cluster.add(...upTo(20));
  for (let starts = 0; starts < 2; starts += 1) {
    await cluster.start(follower);
    expect(await cluster.settledLists()).toEqual([upTo(20), upTo(20), upTo(20)]);
    expect(cluster.lists.get(follower).loads).toBe(1);
    await cluster.kill(follower);
  }
});

test.each([1, 2, 3, 4])(
  "each acknowledged command is applied once through random kills, with seed %i",
  async (seed) => {
    const cluster = new ListCluster(seed, COMPACTING);
    const random = new SeededRandom(seed);
    await cluster.form(1, 2, 3);
    await cluster.settledLists();
    const acknowledged: number[] = [];
    let item = 0;
    let down: number | undefined;
    for (let round = 0; round < 20; round += 1) {
      const { raft } = await cluster.leader();
      for (const added of upTo(8).map(() => (item += 1))) {
        const isLost = (error) => expect(["shutting_down", "unavailable", "not_leader"]).toContain(error.code);
        void raft.propose(Uint8Array.of(added)).then(() => acknowledged.push(added), isLost);
        await cluster.clock.advance(random.below(20));
      }
      expect([...cluster.nodes.values()].flatMap(({ failures }) => failures)).toEqual([]);
      if (down !== undefined) await cluster.start(down);
      await cluster.clock.advance(random.below(2) * random.below(3_000));
      await cluster.kill((down = 1 + random.below(3)));
    }
    await cluster.start(down);
    const [first, ...others] = await cluster.settledLists();
    expect(others).toEqual([first, first]);
    expect(acknowledged.length).toBeGreaterThan(20);
    expect(first.filter((each) => acknowledged.includes(each))).toEqual(acknowledged.toSorted((a, b) => a - b));
  },
);

test.each([
  ["a node stops when apply throws, and a corrected one continues (RS9)", { apply: fail }, /^apply has failed for log/],
  ["a node stops when apply returns a promise", { apply: () => Promise.reject(new Error()) }, /must be synchronous/],
  ["a node stops when save throws, and keeps its log", { save: fail }, /^save has failed/],
  ["a node stops when save returns text", { save: () => "[]" }, /must return a Uint8Array/],
])("%s", async (_name, flaw, message) => {
  const cluster = new ListCluster(1);
  cluster.createList = () => Object.assign(new List(), flaw);
  await cluster.form(1);
  const { raft, machine, failures } = await cluster.leader();
  const work = raft.propose(Uint8Array.of(7)).then(() => raft.takeSnapshot());
  await expect(cluster.clock.settle(work)).rejects.toThrow();
  expect(failures).toMatchObject([{ kind: "storage", fault: { message: expect.stringMatching(message) } }]);
  expect([(await machine.flush()).kind, cluster.snapshots.size]).toEqual(["fault", 0]);

  await cluster.kill(1);
  cluster.createList = () => new List();
  await cluster.start(1);
  expect(await cluster.settledLists()).toEqual([[7]]);
});

async function machineWith(items: number[], list = new List()) {
  const written: Uint8Array[] = [];
  const machine = new CommandMachine(list, async (bytes) => void written.push(bytes), undefined);
  const command = (item: number) => ({ kind: "command", command: Uint8Array.of(item) });
  await machine.apply(items.map((item, position) => ({ term: 1, index: position + 1, payload: command(item) })));
  return { machine, list, written };
}

async function sinkWith(machine: CommandMachine<number>, items: number[], change = (_bytes: Uint8Array) => {}) {
  const sender = await machineWith(items);
  const sink = await machine.receiveSnapshot((await sender.machine.takeSnapshot()).meta);
  change(sender.written[0]);
  await sink.write(sender.written[0]);
  return sink;
}

test("a damaged snapshot, or one older than the state, is rejected and changes nothing", async () => {
  const { machine, list, written } = await machineWith([1, 2]);
  const damaged = await sinkWith(machine, [1, 2, 3], (bytes) => (bytes[bytes.length - 1] ^= 1));
  expect((await damaged.install()).kind).toBe("rejected");
  expect((await (await sinkWith(machine, [1])).install()).kind).toBe("rejected");
  expect([list.items, written, machine.fault]).toEqual([[1, 2], [], undefined]);
});

test("a machine whose load fails halfway applies and saves nothing more", async () => {
  const list = Object.assign(new List(), { load: () => fail(list.items.push(99)) });
  const { machine, written } = await machineWith([1], list);
  expect(await (await sinkWith(machine, [1, 2, 3])).install()).toMatchObject({ kind: "fault" });
  const entry = { term: 1, index: 2, payload: { kind: "command", command: Uint8Array.of(2) } };
  expect([(await machine.apply([entry])).kind, (await machine.flush()).kind]).toEqual(["fault", "fault"]);
  expect(list.items).toEqual([1, 99]);

  const restarted = new List();
  expect(new CommandMachine(restarted, fail, written.at(-1)).fault).toBeUndefined();
  expect(restarted.items).toEqual([1, 2, 3]);
});

test("a snapshot of the old state does not overwrite the one that repairs it", async () => {
  const { machine, written } = await machineWith([1, 66]);
  const sink = await sinkWith(machine, [1, 2]);
  await Promise.all([sink.install(), machine.takeSnapshot()]);
  const restarted = new List();
  expect(new CommandMachine(restarted, fail, written.at(-1)).fault).toBeUndefined();
  expect(restarted.items).toEqual([1, 2]);
});
