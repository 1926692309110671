import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { expect, onTestFinished, test } from "vitest";
import { startServer } from "./socket-io-server.ts";

const PATIENT = { timeout: 120_000 };
const numbers = (count) => [...Array(count).keys()];

/** Two clients of one node, of which the second uses a socket, as in another process. */
async function twoClients() {
  const directory = await mkdtemp(join(tmpdir(), "aspen-subscribers-"));
  // Both servers and their sockets share this thread, so on a busy machine a burst can hold up a call for many seconds.
  const options = { directory, shared: true, callDeadlineMs: PATIENT.timeout };
  const clients = [await open(options), await open(options)];
  onTestFinished(async () => {
    for (const client of clients.toReversed()) await client.close();
    await rm(directory, { recursive: true });
  });
  return clients;
}

/** @returns a function that resolves when a new job has run, with the errors of the worker so far */
function startWorker(client) {
  const [queue, errors] = [client.queue("mail"), []];
  queue.work(() => {}, { onError: (error) => errors.push(error) });
  return async () => {
    await queue.add(1);
    await queue.untilEmpty();
    return errors;
  };
}

/**
 * One connection with a socket in each namespace. It speaks the protocol itself, because socket.io-client shows every packet to
 * every socket of a connection. @returns for each namespace, the first arguments of its events
 */
async function connectToAll(url, names) {
  const connection = new WebSocket(`${url.replace("http", "ws")}/socket.io/?EIO=4&transport=websocket`);
  const seen = new Map();
  connection.addEventListener("message", ({ data }) => {
    const [, type, name, rest] = /^(\d+)([^,]*),?(.*)$/.exec(data);
    if (type === "0") for (const each of names) connection.send(`40${each},`);
    else if (type === "2") connection.send("3");
    else if (type === "40") seen.set(name, []);
    else if (type === "42") seen.get(name).push(JSON.parse(rest)[1]);
  });
  await expect.poll(() => seen.size, PATIENT).toBe(names.length);
  return names.map((name) => seen.get(name));
}

test("20,000 subscribers of one topic get a burst whole and in order, next to a worker", async () => {
  const [publisher, client] = await twoClients();
  const runJob = startWorker(client);
  const subscriptions = await Promise.all(numbers(20_000).map(() => client.topic("news").subscribe()));
  let finishedCount = 0;
  const reads = subscriptions.map(async (subscription) => {
    let next = 0;
    for await (const { number } of subscription) if (number !== next || (next += 1) === 200) break;
    finishedCount += 1;
    return next;
  });
  await Promise.all(numbers(200).map((number) => publisher.topic("news").publish({ number })));
  await runJob();
  expect(finishedCount, "the job has not waited for the burst").toBe(0);
  expect(new Set(await Promise.all(reads))).toEqual(new Set([200]));
  expect(await runJob()).toEqual([]);
});

test("10,000 namespaces on two servers get a burst whole and in order, next to a worker", async () => {
  const clients = await twoClients();
  const runJob = startWorker(clients[1]);
  const servers = [await startServer(clients[0]), await startServer(clients[1])];
  const names = numbers(10_000).map((number) => `/team-${number}`);
  const sides = [];
  for (const { io, url } of servers) {
    for (const name of names) io.of(name);
    sides.push(await connectToAll(url, names));
  }
  for (const [turn, { io }] of servers.entries()) {
    for (const number of numbers(5)) for (const name of names) io.of(name).emit("m", `${name} ${turn * 5 + number}`);
    await runJob();
    await expect.poll(() => sides.flat().every(({ length }) => length >= turn * 5 + 5), PATIENT).toBe(true);
  }
  const expected = names.map((name) => numbers(10).map((number) => `${name} ${number}`));
  expect(sides).toEqual([expected, expected]);
  expect(await servers[0].io.of(names.at(-1)).timeout(60_000).fetchSockets()).toHaveLength(2);
  expect([...(await runJob()), ...servers.flatMap(({ errors }) => errors)]).toEqual([]);
});
