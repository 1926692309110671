import { getEventListeners } from "node:events";
import type { PeerEvent } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import type { Endpoint } from "../endpoint.ts";
import { limits } from "../limits.ts";
import { createMemoryNetwork } from "../memory/memory-network.ts";
import { AddressRace } from "./address-race.ts";

import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { OPEN_GATE, ScriptedLink } from "../../test/scripted-link.ts";

const { addressHeadStartMs, connectTimeoutMs, dialsPerPeerMax } = limits;
const PEER = "peer";
const codeOf = (error: unknown) => (error instanceof AspenError ? error.code : error);

/** A race whose dials the test answers. They ignore their signals, so links can open too late. */
function createRace() {
  const clock = createVirtualClock();
  const dials = new Map<string, PromiseWithResolvers<ScriptedLink> & { readonly signal: AbortSignal }>();
  const sessions = new Map<string, PromiseWithResolvers<string>>();
  const started: string[] = [];
  let isOver = false;
  const race = new AddressRace({
    clock,
    limits,
    dial: (address, signal) => {
      const answer = Promise.withResolvers<ScriptedLink>();
      started.push(`${clock.nowMs()} ${address}`);
      dials.set(address, { ...answer, signal });
      return answer.promise;
    },
    openSession: (address) => {
      const session = Promise.withResolvers<string>();
      sessions.set(address, session);
      return session.promise;
    },
    onOver: () => (isOver = true),
  });
  const dial = (...addresses: readonly string[]) =>
    Promise.all(addresses.map((address) => race.dial(address, undefined).catch(codeOf)));
  const answer = async (address: string) => {
    const link = new ScriptedLink(PEER, true);
    dials.get(address)?.resolve(link);
    await clock.advance(0);
    return link;
  };
  const running = () => [...dials].filter(([, { signal }]) => !signal.aborted).map(([address]) => address);
  return { clock, race, dials, sessions, started, dial, answer, running, isOver: () => isOver };
}

describe("a race of addresses", () => {
  test("gives each address a head start over the next one, and dials a few at a time (TD4)", async () => {
    const { clock, started, dial, running } = createRace();
    const addresses = Array.from({ length: 5 }, (_, index) => `/${index}`);
    void dial(...addresses);
    await clock.advance(connectTimeoutMs - 1);
    expect(started).toEqual(["0 /0", `${addressHeadStartMs} /1`, `${2 * addressHeadStartMs} /2`]);
    expect(running()).toHaveLength(dialsPerPeerMax);
  });

  test("dials the next address at once when one has failed (TD4)", async () => {
    const { clock, dials, started, dial } = createRace();
    void dial("/a", "/b", "/c");
    await clock.advance(10);
    dials.get("/a")?.reject(new Error("refused"));
    await clock.advance(10);
    dials.get("/b")?.reject(new Error("refused"));
    await clock.advance(10);
    expect(started).toEqual(["0 /a", "10 /b", "20 /c"]);
  });

  test("dials the next address at once when one has failed and another one is silent (TD4)", async () => {
    const { clock, dials, started, dial } = createRace();
    void dial("/silent", "/refusing", "/next");
    await clock.advance(addressHeadStartMs + 10);
    dials.get("/refusing")?.reject(new Error("refused"));
    await clock.advance(0);
    expect(started).toEqual(["0 /silent", `${addressHeadStartMs} /refusing`, `${addressHeadStartMs + 10} /next`]);
  });

  test("opens a session on the first link only, and closes a later link (TD5)", async () => {
    const { clock, sessions, dial, answer, running, isOver } = createRace();
    const dialled = dial("/a", "/b", "/c");
    await clock.advance(addressHeadStartMs);
    const winner = await answer("/b");
    expect(running()).toEqual(["/b"]);
    const late = await answer("/a");
    await clock.advance(addressHeadStartMs);
    expect([winner.isClosed, late.isClosed, [...sessions.keys()]]).toEqual([false, true, ["/b"]]);
    sessions.get("/b")?.resolve(PEER);
    expect(await clock.settle(dialled)).toEqual([PEER, PEER, PEER]);
    expect([isOver(), clock.pendingTimers]).toEqual([true, 0]);
  });

  test("closes the second of two links that open in one turn of the event loop (TD5)", async () => {
    const { clock, dials, sessions, dial } = createRace();
    void dial("/a", "/b");
    await clock.advance(addressHeadStartMs);
    const links = ["/a", "/b"].map((address) => {
      const link = new ScriptedLink(PEER, true);
      dials.get(address)?.resolve(link);
      return link;
    });
    await clock.advance(0);
    expect([links.map(({ isClosed }) => isClosed), [...sessions.keys()]]).toEqual([[false, true], ["/a"]]);
  });

  test("dials the other addresses again when no session opens on the first link (TD5)", async () => {
    const { clock, sessions, started, dial, answer } = createRace();
    const dialled = dial("/a", "/b");
    await clock.advance(addressHeadStartMs);
    await answer("/a");
    sessions.get("/a")?.reject(new AspenError("unavailable", "the link broke"));
    await clock.advance(0);
    await answer("/b");
    sessions.get("/b")?.resolve(PEER);
    expect(await clock.settle(dialled)).toEqual(["unavailable", PEER]);
    expect(started).toEqual(["0 /a", `${addressHeadStartMs} /b`, `${addressHeadStartMs} /b`]);
  });

  test("ends when the peer is connected in another way (TD6)", async () => {
    const { clock, race, dial, running, isOver } = createRace();
    const dialled = dial("/a", "/b");
    await clock.advance(addressHeadStartMs);
    race.onConnected(PEER);
    expect([running(), isOver()]).toEqual([[], true]);
    expect(await clock.settle(dialled)).toEqual([PEER, PEER]);
  });

  test("ends a dial when its last caller has cancelled, and no other dial (TD6)", async () => {
    const { clock, race, dial, running } = createRace();
    const controller = new AbortController();
    const given = ["/a", "/b"].map((address) => race.dial(address, controller.signal).catch(codeOf));
    void dial("/b");
    await clock.advance(addressHeadStartMs);
    expect(running()).toEqual(["/a", "/b"]);
    controller.abort(new AspenError("unavailable", "not desired"));
    expect([running(), await given[0]]).toEqual([["/b"], "unavailable"]);
  });
});

/** `left` desires `right`, which has several addresses. */
async function createWorld() {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
  const logged: string[] = [];
  const logger = {
    log: (_level: string, message: string, fields?: Readonly<Record<string, unknown>>) =>
      void logged.push(`${message} ${String(fields?.["address"])}`),
    child: () => logger,
  };
  const events: string[] = [];
  const create = async (peerId: string): Promise<Endpoint> => {
    const endpoint = network.createTransport(peerId, { gate: OPEN_GATE, logger });
    endpoint.onPeerEvent((event: PeerEvent) => events.push(`${peerId} ${event.kind}`));
    await endpoint.start();
    return endpoint;
  };
  const [left, right] = [await create("left"), await create("right")];
  const desire = (...addresses: readonly string[]) => left.setDesiredPeers([{ peerId: "right", addresses }]);
  const connectedAfterMs = async (): Promise<number> => {
    const startMs = clock.nowMs();
    while (left.connectedPeers.length === 0 && clock.nowMs() - startMs < 60_000) await clock.advance(1);
    return clock.nowMs() - startMs;
  };
  const stop = async () => {
    await Promise.all([left.stop(), right.stop()]);
    await clock.advance(0);
  };
  const old = network.addressOf("right", "old");
  network.setSilent(old, true);
  return {
    clock,
    network,
    left,
    right,
    events,
    logged,
    desire,
    connectedAfterMs,
    stop,
    old,
    now: network.addressOf("right"),
  };
}

describe("a desired peer with several addresses", () => {
  test("is connected after the head start of an address that does not answer", async () => {
    const { desire, connectedAfterMs, stop, old, now } = await createWorld();
    desire(old, now);
    const tookMs = await connectedAfterMs();
    expect(tookMs).toBeGreaterThanOrEqual(addressHeadStartMs);
    expect(tookMs).toBeLessThan(addressHeadStartMs + 10);
    await stop();
  });

  test("has one session and one link when two addresses answer", async () => {
    const { clock, network, desire, events, logged, stop, now } = await createWorld();
    // Slow enough that both dials are running, and the peer has accepted both.
    network.setDelay({ kind: "fixed", ms: 2 * addressHeadStartMs }, "right", "left");
    desire(now, network.addressOf("right", "other"));
    await clock.advance(addressHeadStartMs + 1);
    expect(network.connectionCount).toBe(2);
    await clock.advance(10_000);
    expect([network.connectionCount, events.toSorted()]).toEqual([1, ["left connected", "right connected"]]);
    expect(logged.filter((line) => line.startsWith("a dial failed"))).toEqual([]);
    await stop();
  });

  test("is connected at its new address while its old addresses are still being dialled", async () => {
    const { clock, desire, connectedAfterMs, stop, old, now } = await createWorld();
    desire(old);
    await clock.advance(addressHeadStartMs);
    desire(old, now);
    expect(await connectedAfterMs()).toBeLessThan(10);
    await stop();
  });

  test("is no longer dialled when it has connected itself, is not desired, or the endpoint stops", async () => {
    for (const end of ["connected", "undesired", "stopped"] as const) {
      const { clock, network, left, right, events, logged, desire, stop, old } = await createWorld();
      desire(old, network.addressOf("right", "older"));
      network.setSilent(network.addressOf("right", "older"), true);
      await clock.advance(2 * addressHeadStartMs);
      if (end === "connected") await clock.settle(right.connect(network.addressOf("left"), { deadlineMs: 1_000 }));
      else if (end === "undesired") left.setDesiredPeers([]);
      else await left.stop();
      await clock.advance(0);
      // Each side of an open session has one timer, for its ticks.
      expect([end, clock.pendingTimers]).toEqual([end, end === "connected" ? 2 : 0]);
      await clock.advance(2 * connectTimeoutMs);
      expect(events).toHaveLength(end === "connected" ? 2 : 0);
      expect(logged.filter((line) => line.startsWith("a dial failed"))).toEqual([]);
      await stop();
      expect([clock.pendingTimers, network.connectionCount]).toEqual([0, 0]);
    }
  });

  test("has a log line for each address where the dial failed", async () => {
    const { clock, desire, logged, stop, old } = await createWorld();
    desire(old, "/memory/other");
    await clock.advance(connectTimeoutMs);
    expect(logged.toSorted()).toEqual(["a dial failed /memory/other", "a dial failed /memory/right/old"]);
    await stop();
  });
});

test("a dial that has ended leaves no listener on its signal", async () => {
  const { race, dials } = createRace();
  const { signal } = new AbortController();
  const dialled = race.dial("a", signal).catch(codeOf);
  dials.get("a")?.reject(new AspenError("unavailable", "refused"));
  expect([await dialled, getEventListeners(signal, "abort")]).toEqual(["unavailable", []]);
});
