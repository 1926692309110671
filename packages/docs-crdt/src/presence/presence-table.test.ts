import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import type { ReportBatch } from "./presence-message.ts";
import { PresenceTable, type Link, type Member } from "./presence-table.ts";

class Replica {
  readonly table = new PresenceTable();
  readonly seen = new Map<number, string>();
  readonly member: Member;
  state: string | undefined;
  removalCount = 0;

  constructor(client: number) {
    const onStates: Member["onStates"] = (states) => {
      for (const { client: other, state } of states) {
        if (state !== undefined) this.seen.set(other, state);
        else if (this.seen.delete(other)) this.removalCount += 1;
      }
    };
    this.member = { key: "text", client, onStates };
    this.table.join(this.member);
  }

  set(state: string | undefined): void {
    this.state = state;
    this.table.setState(this.member, state);
  }
}

/** One side of a connection, which may notice its loss much later than the other side. */
interface End {
  readonly replica: Replica;
  readonly link: Link;
  readonly inbox: ReportBatch[];
  other?: End;
  isCut: boolean;
}

class Network {
  readonly ends = new Set<End>();
  messageCount = 0;

  connect(...replicas: [Replica, Replica]): End {
    const endAt = (replica: Replica): End => ({ replica, link: replica.table.link(() => {}), inbox: [], isCut: false });
    const [left, right] = [endAt(replicas[0]), endAt(replicas[1])];
    [left.other, right.other] = [right, left];
    this.ends.add(left).add(right);
    return left;
  }

  cut(end: End): void {
    for (const each of [end, end.other ?? end]) each.isCut = true;
  }

  get busy(): End[] {
    return [...this.ends].filter(({ isCut, inbox, link }) => isCut || inbox.length > 0 || link.due.size > 0);
  }

  step(end: End, prefersSending: boolean): void {
    const { replica, link, inbox, other } = end;
    if (end.isCut) {
      this.ends.delete(end);
      replica.table.unlink(link);
    } else if (link.due.size > 0 && (prefersSending || inbox.length === 0)) {
      other?.inbox.push(replica.table.take(link, () => true));
      this.messageCount += 1;
    } else {
      for (const batch of inbox.splice(0, 1)) replica.table.receive(link, batch);
    }
  }

  run(random: SeededRandom, stepCount = 20_000): void {
    for (let step = 0; step < stepCount; step += 1) {
      const { busy } = this;
      const end = busy[random.below(Math.max(1, busy.length))];
      if (end === undefined) return;
      this.step(end, random.below(2) === 0);
    }
  }

  reachableFrom(replica: Replica): Set<Replica> {
    const reached = new Set([replica]);
    for (const each of reached) {
      for (const end of this.ends) if (end.replica === each) reached.add(end.other?.replica ?? each);
    }
    return reached;
  }
}

test("DW2, DW3: in any network, messages end, and each replica sees exactly those that it can reach", () => {
  for (let seed = 1; seed <= 300; seed += 1) {
    const random = new SeededRandom(seed);
    const pick = <Item>(items: readonly Item[]) => items[random.below(Math.max(1, items.length))];
    const replicas = Array.from({ length: 3 + random.below(4) }, (_, client) => new Replica(client));
    const network = new Network();
    for (let step = 0; step < 60; step += 1) {
      const [one, other, end, choice] = [pick(replicas), pick(replicas), pick([...network.ends]), random.below(10)];
      if (choice < 3 && one && other && one !== other) network.connect(one, other);
      else if (choice < 6 && end) network.cut(end);
      else one?.set(choice === 9 ? undefined : `${step}`);
      network.run(random, random.below(12));
      if (step % 10 !== 9) continue;
      network.run(random);
      expect(network.busy.length, `seed ${seed}`).toBe(0);
      for (const replica of replicas) {
        const others = [...network.reachableFrom(replica)].filter(
          (each) => each !== replica && each.state !== undefined,
        );
        expect(replica.seen, `seed ${seed}`).toEqual(
          new Map(others.map(({ member, state }) => [member.client, state])),
        );
      }
    }
  }
});

test("DW3: a replica that loses one of two paths removes no participant from the others", () => {
  const random = new SeededRandom(1);
  const [page, node, tab, otherTab] = [new Replica(0), new Replica(1), new Replica(2), new Replica(3)];
  const network = new Network();
  network.connect(page, node);
  network.connect(node, otherTab);
  const lost = network.connect(node, tab);
  page.set("here");
  network.run(random);
  network.connect(tab, otherTab);
  network.run(random);
  network.cut(lost);
  network.run(random);
  expect([tab.seen.get(0), tab.removalCount, node.removalCount, otherTab.removalCount]).toEqual(["here", 1, 0, 0]);
});

const crowd = (first: number, count: number, state: string | undefined): ReportBatch => ({
  isFirst: false,
  reports: Array.from({ length: count }, (_, index) => ({ key: "text", client: first + index, clock: 1, state })),
});

test("DW4: a peer that fills the document with participants does not keep others out", () => {
  const { table, seen } = new Replica(0);
  const [greedy, other] = [table.link(() => {}), table.link(() => {})];
  table.receive(greedy, crowd(10, 2 * limits.presenceStatesMax, "{}"));
  table.receive(other, crowd(1, 3, "{}"));
  table.receive(greedy, crowd(10_000, 100, "{}"));
  expect([seen.size, seen.has(1), seen.has(3)]).toEqual([limits.presenceStatesMax, true, true]);
});

test("DW4: what waits for a peer that takes nothing is bounded, and the peer starts again", () => {
  const { table } = new Replica(0);
  const [busy, stalled] = [table.link(() => {}), table.link(() => {})];
  table.take(stalled, () => true);
  for (let round = 1; round <= 20; round += 1) {
    table.receive(busy, crowd(round * 1_000, 500, "{}"));
    table.receive(busy, crowd(round * 1_000, 500, undefined));
  }
  expect(stalled.due.size).toBeLessThanOrEqual(2 * limits.presenceStatesMax);
  expect(table.take(stalled, () => true).isFirst).toBe(true);
});
