/** A process that cannot list its network interfaces, as in a systemd service without `AF_NETLINK`. */
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import type { Logger } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { InterfaceAddresses } from "@aspenjs/tls/internal/system";
import { ECHO, OPEN_GATE, PROMPT, echo } from "@aspenjs/tls/internal/testing";

const clock = createSystemClock();
const { networkInterfaces } = os;
let logged: string[];
const logger: Logger = {
  log: (level, message) => void (message.includes("network interfaces") && logged.push(level)),
  child: () => logger,
};

function setListing(list: typeof networkInterfaces): void {
  os.networkInterfaces = list;
  syncBuiltinESMExports();
}

const hide = () =>
  setListing(() => {
    throw new Error("uv_interface_addresses returned Unknown system error 97");
  });

beforeEach(() => void (logged = []));
afterEach(() => setListing(networkInterfaces));

test("the last known addresses count while the interfaces cannot be listed, which is logged once", () => {
  const interfaces = new InterfaceAddresses(logger);
  const known = interfaces.all;
  hide();
  expect([interfaces.all, interfaces.all]).toEqual([known, known]);
  expect(logged).toEqual(["warn"]);
  setListing(() => ({}));
  expect([interfaces.all, interfaces.all]).toEqual([[], []]);
  expect(logged).toEqual(["warn", "info"]);
});

test("the endpoints of a process share a recent listing", () => {
  const at = (nowMs: number) => new InterfaceAddresses(logger).recent({ nowMs: () => nowMs }, 500);
  const known = at(-2_000);
  setListing(() => ({}));
  expect([at(-1_501), at(-1_500)]).toEqual([known, []]);
});

test("an endpoint that can never list them listens on all interfaces, reports loopback and answers", async () => {
  hide();
  const limits = { addressPollMs: 20 };
  const listen = ["/ip4/0.0.0.0/tcp/0", "/ip4/0.0.0.0/tcp/0/ws"];
  const server = await createLibp2pTransport({ listen, gate: OPEN_GATE, limits, logger });
  const client = await createLibp2pTransport({ listen: [], gate: OPEN_GATE, limits });
  server.handle(ECHO, echo);
  try {
    await Promise.all([server.start(), client.start()]);
    expect(server.addresses.map((address) => address.replace(/\/p2p.*/, "").replace(/\d{4,}/, "PORT"))).toEqual([
      "/ip4/127.0.0.1/tcp/PORT",
      "/ip4/127.0.0.1/tcp/PORT/ws",
    ]);
    await client.connect(server.addresses[0] ?? "", PROMPT);
    // libp2p reads its addresses one second after it has begun to listen. An error there would end the process.
    await sleep(clock, 1_200);
    expect(await client.request(server.localPeerId, ECHO, new Uint8Array(3), PROMPT)).toHaveLength(3);
    expect(logged).toEqual(["warn"]);
  } finally {
    await Promise.all([server.stop(), client.stop()]);
  }
});
