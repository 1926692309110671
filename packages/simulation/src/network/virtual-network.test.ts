import { NEVER, ratio, SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SessionLink } from "@aspenjs/transport";
import { expect, test } from "vitest";
import { MachineClock } from "../machine/machine-clock.ts";
import { SimulatedProcess } from "../machine/simulated-process.ts";
import { VirtualTime } from "../time/virtual-time.ts";
import type { RouteQuality } from "./network-conditions.ts";
import { VirtualNetwork, type Route } from "./virtual-network.ts";

const QUALITY: RouteQuality = {
  delayUsMin: 1_000,
  delayUsMax: 5_000,
  slow: NEVER,
  slowUsMax: 1,
  loss: NEVER,
  corruption: NEVER,
  bytesPerMs: 0,
};

const NEVER_ABORTED = new AbortController().signal;

async function createPair() {
  const time = new VirtualTime(new SeededRandom(1));
  const network = new VirtualNetwork(time, new SeededRandom(2), QUALITY);
  const createProcess = (name: string, seed: number) =>
    new SimulatedProcess({
      name,
      time,
      machineClock: new MachineClock(0, 0),
      random: new SeededRandom(seed),
      onBug: (error) => {
        throw error;
      },
    });
  const [a, b] = [createProcess("a", 3), createProcess("b", 4)];
  const events: string[] = [];
  const listen = (link: SessionLink, name: string): void => {
    link.attach({
      onData: (bytes) => events.push(`${name} receives ${new TextDecoder().decode(bytes)}`),
      onWritable: () => events.push(`${name} may write`),
      onClosed: () => events.push(`${name} is disconnected`),
    });
  };
  let accepted: SessionLink | undefined;
  await network.createBackend(b, "b").start((link) => {
    accepted = link;
    listen(link, "b");
  });
  const backend = network.createBackend(a, "a");
  const dial = async (): Promise<SessionLink | string> => {
    let outcome: SessionLink | string = "nothing";
    backend.dial(network.addressOf("b"), "b", NEVER_ABORTED).then(
      (link) => {
        outcome = link;
        listen(link, "a");
      },
      (error: unknown) => {
        outcome = String(error);
      },
    );
    await time.pass(50_000);
    return outcome;
  };
  const link = await dial();
  if (typeof link === "string" || accepted === undefined) throw new Error("a and b are not connected");
  const send = (text: string): boolean => link.write(new TextEncoder().encode(text));
  return { time, network, a, b, events, link, accepted, send, dial };
}

test("bytes arrive in order, and none are lost (SN2)", async () => {
  const { time, network, events, send } = await createPair();
  network.conditions.overrideQuality({ ...QUALITY, loss: ratio(1, 2) });
  for (let index = 0; index < 20; index += 1) send(String(index));
  await time.pass(60_000_000);
  expect(events).toEqual(Array.from({ length: 20 }, (_, index) => `b receives ${index}`));
});

test("bytes wait while a route is cut, and arrive when all cuts have ended", async () => {
  const { time, network, events, send } = await createPair();
  send("in transit");
  const heal = network.cut([["a", "b"]]);
  const healAgain = network.cut([["a", "b"]]);
  send("late");
  await time.pass(5_000_000);
  healAgain();
  await time.pass(5_000_000);
  expect(events).toEqual([]);
  heal();
  await time.pass(10_000);
  expect(events).toEqual(["b receives in transit", "b receives late"]);
});

test("severed routes break connections and prevent new ones", async () => {
  const { time, network, events, dial } = await createPair();
  const heal = network.sever([
    ["a", "b"],
    ["b", "a"],
  ]);
  await time.pass(50_000);
  expect(events.toSorted()).toEqual(["a is disconnected", "b is disconnected"]);
  expect(typeof (await dial())).toBe("string");
  heal();
  expect(typeof (await dial())).not.toBe("string");
});

test("a peer notices a killed process at once, and a power cut when it writes after the restart (SN1)", async () => {
  const killed = await createPair();
  killed.b.kill();
  killed.network.noteDeath(killed.b, true);
  await killed.time.pass(50_000);
  expect(killed.events).toEqual(["a is disconnected"]);
  const dark = await createPair();
  dark.b.kill();
  dark.network.noteDeath(dark.b, false);
  await dark.time.pass(60_000_000);
  expect(dark.events).toEqual([]);
  expect(await dark.dial()).toMatch(/no endpoint listens/);
  dark.network.noteRestart("b");
  await dark.time.pass(60_000_000);
  expect(dark.events).toEqual([]);
  dark.send("ping");
  await dark.time.pass(50_000);
  expect(dark.events).toEqual(["a is disconnected"]);
});

test.each<readonly [string, readonly Route[]]>([
  ["there", [["a", "b"]]],
  ["back", [["b", "a"]]],
])("a forgotten connection stays half-open while the way %s is cut", async (_name, routes) => {
  const { time, network, events, b, send } = await createPair();
  b.kill();
  network.noteDeath(b, false);
  const heal = network.cut(routes);
  network.noteRestart("b");
  send("ping");
  await time.pass(60_000_000);
  expect(events).toEqual([]);
  heal();
  await time.pass(50_000);
  expect(events).toEqual(["a is disconnected"]);
});

test("a reset does not wait for slow bytes", async () => {
  const { time, network, events, a, send } = await createPair();
  const heal = network.conditions.overrideQuality({ ...QUALITY, delayUsMin: 40_000_000, delayUsMax: 40_000_000 });
  send("slow");
  heal();
  a.kill();
  network.noteDeath(a, true);
  await time.pass(50_000);
  expect(events).toEqual(["b is disconnected"]);
});

test("a corrupted write ends the connection on both sides, as Noise does", async () => {
  const { time, network, events, send } = await createPair();
  network.conditions.overrideQuality({ ...QUALITY, corruption: ratio(1, 1) });
  send("changed");
  await time.pass(50_000);
  expect(events.toSorted()).toEqual(["a is disconnected", "b is disconnected"]);
});

test("a paused reader receives everything when it resumes, and its writer has to wait (SN1)", async () => {
  const { time, b, events, link, send } = await createPair();
  b.pause();
  send("first");
  expect(link.write(new Uint8Array(300_000))).toBe(false);
  await time.pass(1_000_000);
  expect(events).toEqual([]);
  b.resume();
  await time.pass(50_000);
  expect(events[0]).toBe("b receives first");
  expect(events.at(-1)).toBe("a may write");
});
