/** CY3, CY4: when a process with a lazy client exits by itself, and what it leaves behind. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const SCRIPT = join(import.meta.dirname, "programs", "lazy-script.ts");
const HOLDERS = ["watch", "log", "topic", "lock", "lease", "registration", "worker"];
const PATIENT = { callDeadlineMs: 60_000 };

function start(scenario: string, options: object) {
  const command = ["--conditions=@aspenjs/source", SCRIPT, scenario, JSON.stringify(options)];
  const running = promisify(execFile)(process.execPath, command, { timeout: 100_000 });
  onTestFinished(() => void running.child.kill("SIGKILL"));
  const lines = running.then(({ stdout }) => stdout.split("\n").slice(0, -1));
  return { lines, child: running.child };
}

const run = (scenario: string, options: object): Promise<string[]> => start(scenario, options).lines;

/** @returns a function that lets the process run out of work, and waits until it has exited */
async function serve(options: object): Promise<() => Promise<unknown>> {
  const { child, lines } = start("serve", options);
  await Promise.race([once(child.stdout ?? child, "data"), lines]);
  return () => {
    child.stdin?.end();
    return lines;
  };
}

test("a script leaves its writes durable and the directory free, and a module alone creates nothing", async () => {
  const directory = join(await scratchDirectory(), "data");
  await run("nothing", { directory });
  expect(existsSync(directory)).toBe(false);
  expect(await run("count", { directory, ...PATIENT })).toEqual(["1"]);
  // Only an orderly stop removes this file.
  expect(existsSync(join(directory, "node.address"))).toBe(false);
  await run("unawaited", { directory, ...PATIENT });
  const aspen = await openForTest({ directory });
  expect(await aspen.counter("runs").get()).toBe(1);
  expect(await aspen.namespace("users").json().get("ada")).toEqual({ age: 36 });
});

const PLACES = {
  "its own node": async () => ({ directory: await scratchDirectory(), ...PATIENT }),
  "the node of another process": async () => {
    const options = { directory: await scratchDirectory(), shared: true, ...PATIENT };
    await openForTest(options);
    return options;
  },
  TLS: () => ticketFor("127.0.0.1:0"),
  libp2p: () => ticketFor("/ip4/127.0.0.1/tcp/0/ws"),
};

async function ticketFor(listen: string): Promise<object> {
  const node = await openForTest({ directory: await scratchDirectory(), listen });
  return { ticket: await node.issueTicket({ access: "admin" }), deadlineMs: 60_000 };
}

test.each(Object.entries(PLACES))("over %s, a script runs for as long as it has work", async (_, prepare) => {
  const options = await prepare();
  expect(await run("holders", options)).toEqual(HOLDERS);
  expect(await run("everything", options)).toEqual(["3000000", "1"]);
  expect(await run("afterTheEnd", options)).toEqual(["2", "3", "4"]);
});

test("a schedule and a half-read download let a script end, and the download can continue", async () => {
  expect(await run("leftovers", await PLACES["its own node"]())).toEqual(["20000000"]);
});

test("calls from a timer in the background do not restart the node for ever", async () => {
  const directory = await scratchDirectory();
  await run("heartbeat", { directory, ...PATIENT });
  expect(await (await openForTest({ directory })).get("alive")).toBe("yes");
});

test("a start that no call waits for any more does not keep the process alive", async () => {
  const [port] = await freePorts(1);
  const directory = await scratchDirectory();
  const peers = [`127.0.0.1:${port}`];
  const [line] = await run("giveUp", { directory, listen: "127.0.0.1:0", peers, secret: SECRET });
  expect(line).toContain("the deadline of 1500 ms passed; the client has not started yet");
  expect(existsSync(join(directory, "node.address"))).toBe(false);
});

test("the owner of a shared directory exits, and another process takes over", async () => {
  const options = { directory: await scratchDirectory(), shared: true, ...PATIENT };
  const end = await serve(options);
  const guest = await openForTest(options);
  const hold = await guest.lock("one");
  await end();
  await guest.put("a", "b");
  expect(await guest.inspectLock("one")).toMatchObject({ holders: [{ token: hold.token }] });
});

test("a voter that runs out of work hands its vote over", async () => {
  const root = await scratchDirectory();
  const peers = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const instance = (index: number) => ({
    directory: join(root, String(index)),
    secret: SECRET,
    voters: 3,
    ...PATIENT,
    listen: peers[index],
    peers: peers.slice(0, 3),
  });
  const [end, first, second] = await Promise.all([
    serve(instance(0)),
    openForTest(instance(1)),
    openForTest(instance(2)),
  ]);
  const spare = await openForTest(instance(3));
  const voters = async () => new Set((await first.cluster.currentState()).membership.voters);
  expect(await voters()).not.toContain(spare.nodeId);
  await end();
  expect(await voters()).toEqual(new Set([first.nodeId, second.nodeId, spare.nodeId]));
});
