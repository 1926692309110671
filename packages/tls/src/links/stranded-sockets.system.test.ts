import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { StrandedSockets } from "./stranded-sockets.ts";
import { limits } from "../limits.ts";

const { addressPollMs, addressAbsencesMax } = limits;
let server: Server;
let clock: VirtualClock;
/** The addresses of this machine, as the test pretends. */
let addresses: readonly string[];
let strandedSockets: StrandedSockets;

beforeEach(async () => {
  server = createServer((socket) => socket.on("error", () => {})).listen(0, "127.0.0.1");
  await once(server, "listening");
  clock = createVirtualClock();
  addresses = ["127.0.0.1", "10.0.0.7"];
  strandedSockets = new StrandedSockets({ clock, limits, logger: SILENT_LOGGER, addresses: () => addresses });
});

afterEach(() => server.close());

async function openWatched(): Promise<Socket> {
  const { port } = server.address() as AddressInfo;
  const socket = connect({ port, host: "127.0.0.1" });
  socket.on("error", () => {});
  await once(socket, "connect");
  strandedSockets.watch(socket);
  return socket;
}

test("a connection is closed when several checks in a row miss its local address (TL4)", async () => {
  const socket = await openWatched();
  addresses = ["10.0.0.7"];
  await clock.advance(addressPollMs * (addressAbsencesMax - 1));
  expect(socket.destroyed).toBe(false);
  await clock.advance(addressPollMs);
  expect(socket.destroyed).toBe(true);
});

test("a connection from an address that no interface ever had stays open (TL4)", async () => {
  addresses = ["10.0.0.7"];
  const socket = await openWatched();
  await clock.advance(addressPollMs * 10);
  expect(socket.destroyed).toBe(false);
  socket.destroy();
});

test("a connection stays open when its address is repeatedly missing for a short time (TL4)", async () => {
  const socket = await openWatched();
  for (let round = 0; round < 5; round += 1) {
    addresses = [];
    await clock.advance(addressPollMs * (addressAbsencesMax - 1));
    addresses = ["127.0.0.1"];
    await clock.advance(addressPollMs);
  }
  expect(socket.destroyed).toBe(false);
  socket.destroy();
});

test("there are no checks without an open connection", async () => {
  const socket = await openWatched();
  expect(clock.pendingTimers).toBe(1);
  socket.destroy();
  await once(socket, "close");
  expect(clock.pendingTimers).toBe(0);
});
