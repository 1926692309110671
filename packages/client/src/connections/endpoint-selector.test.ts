import type { NodeRecord } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { limits } from "../limits.ts";
import { EndpointSelector, type Endpoint } from "./endpoint-selector.ts";

/** Keeps every order as it is. */
const unshuffled: Random = { below: (bound) => bound - 1, bytes: (byteLength) => new Uint8Array(byteLength) };
const NONE: ReadonlySet<string> = new Set();

const record = (nodeId: number): NodeRecord => ({ nodeId, peerId: `p${nodeId}`, addresses: [`/n${nodeId}`] });
const book = (isPinned = false): EndpointSelector =>
  new EndpointSelector({ addresses: ["/s1", "/s2"], isPinned, random: unshuffled });

/** Every endpoint in the order in which a call would ask them. */
function round(of: EndpointSelector, nowMs = 0): string[] {
  const tried = new Set<string>();
  for (let next = of.choose(tried, nowMs); next !== undefined; next = of.choose(tried, nowMs)) tried.add(next.key);
  return [...tried];
}

function endpoint(of: EndpointSelector, nodeId: number): Endpoint {
  const found = of.nodeEndpoint(nodeId);
  if (found === undefined) throw new Error(`node ${nodeId} is not known`);
  return found;
}

describe("EndpointSelector", () => {
  test("CE8: leaves out the addresses of members that cannot be dialed", () => {
    const canDial = (address: string): boolean => address.endsWith("/ws");
    const some = new EndpointSelector({ addresses: ["/s1/ws"], isPinned: false, random: unshuffled, canDial });
    some.learnNodes([{ ...record(1), addresses: ["/n1", "/n1/ws"] }, record(2)]);
    expect(some.members.map(({ addresses }) => addresses)).toEqual([["/n1/ws"], []]);
  });

  test("CE1: offers every endpoint once, then nothing", () => {
    const some = book();
    expect(round(some)).toEqual(["/s1", "/s2"]);
    some.learnNodes([record(1), record(2)]);
    expect(round(some)).toEqual(["node 1", "node 2", "/s1", "/s2"]);
    expect(some.hasUntried(new Set(["node 1", "node 2", "/s1"]), 0)).toBe(true);
    expect(some.hasUntried(new Set(["node 1", "node 2", "/s1", "/s2"]), 0)).toBe(false);
  });

  test("the addresses of the ticket are offered in random order, each once", () => {
    const orders = [0, 1].map((drawn) => {
      const random = { ...unshuffled, below: () => drawn };
      return round(new EndpointSelector({ addresses: ["/a", "/b", "/a"], isPinned: false, random }));
    });
    expect(orders).toEqual([
      ["/b", "/a"],
      ["/a", "/b"],
    ]);
  });

  test("an address of the ticket that belongs to a member is not offered twice", () => {
    const some = book();
    const seed = some.choose(NONE, 0);
    if (seed !== undefined) some.markConnected(seed, 2);
    expect(seed === undefined ? undefined : some.nodeIdOf(seed)).toBe(2);
    some.learnNodes([record(1), record(2)]);
    expect(round(some)).toEqual(["node 2", "node 1", "/s2"]);
  });

  test("CE2: the leader comes first, then connected nodes, other nodes, and unreachable ones", () => {
    const some = book();
    some.learnNodes([1, 2, 3, 4].map(record));
    some.markConnected(endpoint(some, 3), 3);
    some.markUnreachable(endpoint(some, 1), 0);
    some.learnLeader(4);
    expect(round(some, 50)).toEqual(["node 4", "node 3", "node 2", "/s1", "/s2", "node 1"]);
    some.forgetLeader(4);
    expect(some.leader).toBeUndefined();
    expect(round(some, 50)[0]).toBe("node 3");
  });

  test("an unreachable leader is forgotten and offered last", () => {
    const some = book();
    some.learnNodes([1, 2].map(record));
    some.learnLeader(1);
    some.markUnreachable(endpoint(some, 1), 0);
    expect(some.leader).toBeUndefined();
    // Another node has not noticed the failure and still names it.
    some.learnLeader(1);
    expect(round(some, 50)[0]).toBe("node 2");
    expect(round(some, 100)[0]).toBe("node 1");
  });

  test("the cool-down doubles with every failure, is bounded, and ends with a connection", () => {
    const some = book();
    some.learnNodes([record(1)]);
    const node = endpoint(some, 1);
    const coolDownMs = (): number => {
      let nowMs = 0;
      while (some.isCoolingDown(node, nowMs)) nowMs += 50;
      return nowMs;
    };
    const lengths = Array.from({ length: 8 }, () => {
      some.markUnreachable(node, 0);
      return coolDownMs();
    });
    expect(lengths).toEqual([100, 200, 400, 800, 1_600, 2_000, 2_000, limits.coolDownMsMax]);
    some.markConnected(node, 1);
    expect(coolDownMs()).toBe(0);
  });

  test("a node whose connection broke is offered last for a while", () => {
    const some = book();
    some.learnNodes([1, 2].map(record));
    some.learnLeader(1);
    some.markConnected(endpoint(some, 1), 1);
    some.markDisconnected(1, 0);
    expect(some.leader).toBeUndefined();
    expect(round(some, 0)).toEqual(["node 2", "/s1", "/s2", "node 1"]);
  });

  test("the latest members replace the former ones, and an empty list is ignored", () => {
    const some = book();
    some.learnNodes([1, 2].map(record));
    some.learnLeader(2);
    some.learnNodes([]);
    expect(round(some)).toContain("node 2");
    some.learnNodes([1, 3].map(record));
    expect(round(some)).toEqual(["node 1", "node 3", "/s1", "/s2"]);
    expect(some.leader).toBeUndefined();
    some.learnNodes([record(1), { ...record(3), addresses: ["/moved"] }]);
    expect(endpoint(some, 3).addresses).toEqual(["/moved"]);
  });

  test("CE3: an unresponsive node is skipped for a while, unless there is no other", () => {
    const some = book();
    some.learnNodes([
      { ...record(1), addresses: ["/s1"] },
      { ...record(2), addresses: ["/s2"] },
    ]);
    some.learnLeader(1);
    some.markUnresponsive(endpoint(some, 1), 1_000);
    expect(some.leader).toBeUndefined();
    expect(round(some, 1_001)).toEqual(["node 2"]);
    expect(some.isCoolingDown(endpoint(some, 1), 1_001)).toBe(true);
    some.markUnresponsive(endpoint(some, 2), 1_002);
    expect(round(some, 1_003)).toEqual(["node 1", "node 2"]);
    expect(round(some, 1_001 + limits.silenceCoolDownMs)).toEqual(["node 1"]);
  });

  test("CE2: without a known leader, calls do not return first to the connected node that was silent last", () => {
    const some = book();
    some.learnNodes([1, 2, 3].map(record));
    for (const nodeId of [1, 2, 3]) some.markConnected(endpoint(some, nodeId), nodeId);
    some.markUnresponsive(endpoint(some, 2), 0);
    some.markUnresponsive(endpoint(some, 1), 1_000);
    const laterMs = 1_000 + limits.silenceCoolDownMs;
    expect(round(some, laterMs)).toEqual(["node 3", "node 2", "node 1", "/s1", "/s2"]);
    some.learnLeader(1);
    expect(round(some, laterMs)[0]).toBe("node 1");
  });

  test("CE5: the nearest node comes before the leader, until it was tried or does not respond", () => {
    const some = new EndpointSelector({
      addresses: ["/s1", "/s2"],
      nearest: "/s2",
      isPinned: false,
      random: unshuffled,
    });
    const seed = some.nearest(NONE, 0);
    expect(seed?.key).toBe("/s2");
    if (seed !== undefined) some.markConnected(seed, 2);
    some.learnNodes([1, 2].map(record));
    some.learnLeader(1);
    expect(some.nearest(NONE, 0)?.key).toBe("node 2");
    expect(some.choose(NONE, 0)?.key).toBe("node 1");
    expect(some.nearest(new Set(["node 2"]), 0)).toBeUndefined();
    some.markUnresponsive(endpoint(some, 2), 0);
    expect(some.nearest(NONE, 0)).toBeUndefined();
    expect(some.nearest(NONE, limits.silenceCoolDownMs)?.key).toBe("node 2");
    expect(book().nearest(NONE, 0)).toBeUndefined();
  });

  test("CE6: the node that answered last about a document comes before the leader, until it does not respond", () => {
    const some = book();
    some.learnNodes([1, 2].map(record));
    some.learnLeader(1);
    expect(some.documentNode(NONE, 0)).toBeUndefined();
    some.noteDocumentNode(2);
    expect(some.documentNode(NONE, 0)?.key).toBe("node 2");
    expect(some.documentNode(new Set(["node 2"]), 0)).toBeUndefined();
    some.markUnresponsive(endpoint(some, 2), 0);
    expect(some.documentNode(NONE, 0)).toBeUndefined();
  });

  test("CE4: a pinned address stays the only endpoint", () => {
    const some = new EndpointSelector({ addresses: ["/only"], isPinned: true, random: unshuffled });
    some.learnNodes([1, 2].map(record));
    some.learnLeader(2);
    expect(round(some)).toEqual(["/only"]);
    expect(some.leader).toBeUndefined();
  });
});
