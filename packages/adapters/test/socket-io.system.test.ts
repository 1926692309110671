import { once } from "node:events";
import { openMemory } from "@aspenjs/embedded";
import { Server } from "socket.io";
import { io as connect } from "socket.io-client";
import { expect, onTestFinished, test } from "vitest";
import { createAdapter } from "../src/socket-io/index.ts";
import { serve } from "./serve.ts";

/** Two servers with one user each. */
async function twoServers(aspen) {
  const start = async () => {
    const [client, { server, url }, errors, seen] = [await aspen.connect(), await serve(), [], []];
    const io = new Server(server, { adapter: createAdapter(client, { onError: (error) => errors.push(error) }) });
    const user = connect(url, { transports: ["websocket"], reconnection: false });
    user.on("m", (message) => seen.push(message)).on("ask", (answer) => answer("yes"));
    onTestFinished(() => io.close());
    const [socket] = await once(io, "connection");
    return { client, io, socket, errors, seen };
  };
  const servers = await Promise.all([start(), start()]);
  for (const { io } of servers) await expect.poll(() => io.sockets.adapter.serverCount()).toBe(2);
  return servers;
}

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
