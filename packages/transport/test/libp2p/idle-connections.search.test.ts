/** Opens far more connections than an endpoint has places for, which send nothing or the first byte of a handshake. */
import { connect, type Socket } from "node:net";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { limits } from "@aspenjs/tls/internal";
import { waitingSocketsMaxOf } from "@aspenjs/tls/internal/system";
import { OPEN_GATE, PROMPT, addressOf, eventually } from "@aspenjs/tls/internal/testing";

const CONNECTIONS = 10_000;
const BATCH = 250;
/** Nothing, the head of a TLS record, and the length that begins libp2p's handshake. */
const FIRST_BYTES = [[], [0x16, 3, 1], [19]];

test("idle connections do not keep an honest peer out (TL5)", async () => {
  await searchSeeds(async (seed) => {
    const random = new SeededRandom(seed);
    const listen = ["/ip4/127.0.0.1/tcp/0"];
    // The idle connections would stay for longer than the test runs.
    const endpoint = await createLibp2pTransport({ listen, gate: OPEN_GATE, limits: { handshakeTimeoutMs: 120_000 } });
    const honest = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
    await Promise.all([endpoint.start(), honest.start()]);
    const port = Number(addressOf(endpoint).split("/")[4]);
    const sockets = new Set<Socket>();
    for (let count = 0; count < CONNECTIONS; count += BATCH) {
      const batch = Array.from({ length: BATCH }, () => connect(port, "127.0.0.1"));
      for (const socket of batch) {
        sockets.add(socket.once("close", () => sockets.delete(socket)));
        socket.on("error", () => {}).resume();
        socket.write(Uint8Array.from(random.pick(FIRST_BYTES)));
      }
      await eventually(createSystemClock(), () => batch.every(({ connecting }) => !connecting));
      // If the kernel's queue overflowed, some would stay open on this side without ever reaching the endpoint.
      await eventually(createSystemClock(), () => sockets.size <= limits.handshakesMax + waitingSocketsMaxOf(limits));
    }
    expect(await honest.connect(addressOf(endpoint), PROMPT)).toBe(endpoint.localPeerId);
    for (const socket of sockets) socket.destroy();
    await Promise.all([honest.stop(), endpoint.stop()]);
  });
});
