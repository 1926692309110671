import { expect, test } from "vitest";
import { List, ListCluster } from "./clusters/list-cluster.ts";

const thrice = (items: number[]) => [items, items, items];

/** Runs `work` while one of three nodes is down, so that it later gets the entries that the leader has kept in memory. */
async function listsAfter(cluster: ListCluster, work: (raft) => Promise<unknown>): Promise<number[][]> {
  await cluster.form(1, 2, 3);
  const follower = await cluster.follower();
  await cluster.kill(follower);
  await work((await cluster.leader()).raft);
  await cluster.start(follower);
  await cluster.clock.settle(
    cluster.node(follower).transport.connect((await cluster.leader()).transport.addresses[0], { deadlineMs: 5_000 }),
  );
  return await cluster.settledLists();
}

test("the replicas stay equal when the caller reuses the buffer of its commands (RS10)", async () => {
  const cluster = new ListCluster(1);
  const scratch = Buffer.alloc(1);
  const lists = await listsAfter(cluster, async (raft) => {
    for (const item of [1, 2, 100]) {
      const command = item === 2 ? { byteLength: 1, seal: () => scratch.fill(item) } : scratch.fill(item);
      await cluster.clock.settle(raft.propose(command));
    }
  });
  expect(lists).toEqual(thrice([1, 2, 100]));
});

test("the replicas stay equal when the state machine changes its commands", async () => {
  const cluster = new ListCluster(1);
  cluster.createList = () =>
    new (class extends List {
      override apply(command: Uint8Array) {
        const length = super.apply(command);
        command.fill(0);
        return length;
      }
    })();
  expect(await listsAfter(cluster, () => cluster.add(1, 2, 100))).toEqual(thrice([1, 2, 100]));
});

test("the replicas stay equal when the caller changes the entries that it has read", async () => {
  const cluster = new ListCluster(1);
  const lists = await listsAfter(cluster, async (raft) => {
    await cluster.add(1, 2, 100);
    for (const { payload } of raft.readCommitted(1, Infinity).entries) payload.command?.fill(0);
  });
  expect(lists).toEqual(thrice([1, 2, 100]));
});

test("the membership stays when the listener, the state machine or the caller changes theirs", async () => {
  const cluster = new ListCluster(1);
  cluster.listener = { onMembershipChanged: ({ membership }) => void membership.voters.splice(1) };
  await cluster.form(1, 2, 3);
  await cluster.settledLists();
  for (const { raft, machine } of cluster.nodes.values()) {
    machine.appliedState.membership.membership.voters.splice(1);
    raft.view.membership.membership.voters.splice(1);
    expect(raft.view.membership.membership.voters).toEqual([1, 2, 3]);
    expect(raft.readCommitted(1, 1).entries[0].payload.membership.voters).toEqual([1, 2, 3]);
  }
});

test("a seal that fails refuses only its own command", async () => {
  const cluster = new ListCluster(1);
  await cluster.form(1);
  const { raft, failures } = await cluster.leader();
  const seals = [() => Uint8Array.of(1), () => JSON.parse("{"), () => "text", () => new Uint8Array(9 * 2 ** 20)];
  const proposed = [...seals, () => Uint8Array.of(2)].map((seal) => raft.propose({ byteLength: 0.1, seal }));
  const outcomes = await cluster.clock.settle(Promise.all(proposed.map((result) => result.catch(({ code }) => code))));
  expect(outcomes).toEqual([1, "invalid_request", "invalid_request", "value_too_large", 2]);
  expect([raft.metrics().proposalsInFlight, failures]).toEqual([0, []]);
});

test("a change whose joint membership no node could read is refused", async () => {
  const cluster = new ListCluster(1);
  await cluster.form(1);
  const { raft } = await cluster.leader();
  const others = cluster.membership(Array.from({ length: 128 }, (_, position) => position + 2));
  await expect(cluster.clock.settle(raft.changeMembership(others))).rejects.toMatchObject({ code: "invalid_request" });
  await cluster.add(1);
});
