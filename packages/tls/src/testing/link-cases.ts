import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert/strict";
import type { PeerGate, TransportStream } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { sleep } from "@aspenjs/runtime/internal";
import type { Endpoint } from "../endpoint.ts";
import { limits } from "../limits.ts";
import {
  ECHO,
  MIB,
  PROMPT,
  SMALL_LIMITS,
  addressOf,
  createSignal,
  echo,
  eventually,
  failsWith,
  isConnected,
  patternedBytes,
  silent,
  startEcho,
  withPair,
  type TransportHarness,
} from "./transport-harness.ts";

const CHUNK_BYTES = 65_536;
const WINDOW_BYTES = limits.streamWindowBytes;

/** Cases that depend on the links of a backend: many bytes, a slow peer, a crash, and the handshake. */
export const linkCases: readonly AcceptanceCase<TransportHarness>[] = [
  {
    name: "a crash of the peer rejects all calls in flight with `unavailable`, long before their deadlines (TL3)",
    run: (harness) =>
      withPair(
        harness,
        { serverHandlers: { [ECHO]: { ...silent, onStream: () => new Promise(() => {}) } } },
        async (pair) => {
          const { client, server, serverId } = pair;
          const lost = createSignal();
          client.onPeerEvent((event) => event.kind === "disconnected" && lost.fire());
          const answers = [1, 2, 3].map(() =>
            client.request(serverId, ECHO, new Uint8Array(1), { deadlineMs: 60_000 }),
          );
          const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
          const read = stream[Symbol.asyncIterator]().next();
          const startMs = harness.clock.nowMs();
          const outcomes = Promise.allSettled([...answers, read]);
          await harness.crash(server);
          for (const outcome of await outcomes) {
            ok(outcome.status === "rejected" && failsWith("unavailable")(outcome.reason));
          }
          await lost.promise;
          // The calls failed before the first ping was due, which shows that the broken connection itself was noticed.
          ok(harness.clock.nowMs() - startMs < limits.pingAfterMs);
          strictEqual(client.send(serverId, ECHO, new Uint8Array(1)), "not_connected");
        },
      ),
  },
  {
    name: "desired peers connect, and again after a crash and a restart at the same address",
    run: async (harness) => {
      const left = await startEcho(harness, "left");
      let right = await startEcho(harness, "right");
      const addresses = [addressOf(right)];
      const desired = (endpoint: Endpoint) => [{ peerId: endpoint.localPeerId, addresses: [addressOf(endpoint)] }];
      try {
        left.setDesiredPeers([{ peerId: right.localPeerId, addresses }]);
        right.setDesiredPeers(desired(left));
        await eventually(harness.clock, () => isConnected(left, right) && isConnected(right, left));
        await harness.crash(right);
        await eventually(harness.clock, () => left.connectedPeers.length === 0);
        right = await startEcho(harness, "right");
        const startMs = harness.clock.nowMs();
        right.setDesiredPeers(desired(left));
        await eventually(harness.clock, () => isConnected(left, right) && isConnected(right, left));
        const firstDialMsMax = limits.dialHeadStartMs + limits.connectTimeoutMs;
        ok(harness.clock.nowMs() - startMs < firstDialMsMax, "the first dial finds a restarted peer");
        await left.request(right.localPeerId, ECHO, new Uint8Array(1), PROMPT);
      } finally {
        await Promise.all([left.stop(), right.stop()]);
      }
    },
  },
  {
    name: "a peer that the gate refuses cannot connect, whichever side dials",
    run: async (harness) => {
      const closedGate: PeerGate = { mayConnect: () => false, mayUse: () => true };
      const closed = await startEcho(harness, "closed", { gate: closedGate });
      const open = await startEcho(harness, "open");
      try {
        await rejects(closed.connect(addressOf(open), PROMPT), failsWith("forbidden"));
        await rejects(open.connect(addressOf(closed), PROMPT), failsWith("forbidden", "unavailable"));
        await eventually(harness.clock, () => open.connectedPeers.length === 0 && closed.connectedPeers.length === 0);
      } finally {
        await Promise.all([closed.stop(), open.stop()]);
      }
    },
  },
  {
    name: "`send` returns `overloaded` when the queue is full, and all queued messages arrive",
    run: (harness) => {
      let received = 0;
      return withPair(
        harness,
        { client: { limits: SMALL_LIMITS }, serverHandlers: { [ECHO]: { onMessage: () => void (received += 1) } } },
        async ({ client, serverId }) => {
          const { outgoingBytesMax } = SMALL_LIMITS;
          const outcomes = Array.from({ length: 100 }, () => client.send(serverId, ECHO, new Uint8Array(CHUNK_BYTES)));
          const queued = outcomes.filter((outcome) => outcome === "queued").length;
          ok(queued >= 50 && queued <= outgoingBytesMax / CHUNK_BYTES, `${queued} queued`);
          strictEqual(outcomes.at(-1), "overloaded");
          ok((client.sessionLoad(serverId)?.queuedBytes ?? 0) <= outgoingBytesMax + CHUNK_BYTES);
          await eventually(harness.clock, () => received === queued);
          strictEqual(client.send(serverId, ECHO, new Uint8Array(1)), "queued");
        },
      );
    },
  },
  {
    name: "bodies of all sizes up to the limit arrive unchanged",
    run: (harness) => {
      const { bodyBytesMax } = SMALL_LIMITS;
      const options = {
        client: { limits: SMALL_LIMITS },
        server: { limits: SMALL_LIMITS },
        serverHandlers: { [ECHO]: echo },
      };
      return withPair(harness, options, async ({ client, serverId }) => {
        for (const byteLength of [0, 1, 65_535, 65_536, 65_537, 131_072, MIB + 1, bodyBytesMax]) {
          const body = patternedBytes(byteLength, byteLength);
          const answer = await client.request(serverId, ECHO, body, PROMPT);
          strictEqual(Buffer.compare(answer, body), 0, `${byteLength} bytes`);
        }
        const tooLarge = client.request(serverId, ECHO, new Uint8Array(bodyBytesMax + 1), PROMPT);
        await rejects(tooLarge, failsWith("invalid_request"));
        const load = client.sessionLoad(serverId);
        deepStrictEqual([load?.incomingBytes, load?.outgoingRequests], [0, 0]);
        await eventually(harness.clock, () => client.sessionLoad(serverId)?.queuedBytes === 0);
      });
    },
  },
  {
    name: "both sides hold at most one window of a stream with a slow reader (TS1)",
    run: (harness) => {
      const chunkCount = 80;
      let receivedBytes = 0;
      const filled = createSignal();
      const done = createSignal();
      const onStream = async (stream: TransportStream): Promise<void> => {
        await filled.promise;
        for await (const chunk of stream) {
          receivedBytes += chunk.byteLength;
          await sleep(harness.clock, 1);
        }
        done.fire();
      };
      return withPair(harness, { serverHandlers: { [ECHO]: { onStream } } }, async ({ client, server, ...ids }) => {
        const stream = await client.openStream(ids.serverId, ECHO, new Uint8Array(0), PROMPT);
        let queuedBytesMax = 0;
        let heldBytesMax = 0;
        const sampleHeldBytes = (): number => {
          const heldBytes = server.sessionLoad(ids.clientId)?.streamBytes ?? 0;
          heldBytesMax = Math.max(heldBytesMax, heldBytes);
          return heldBytes;
        };
        const writing = async (): Promise<void> => {
          for (let index = 0; index < chunkCount; index += 1) {
            await stream.write(patternedBytes(CHUNK_BYTES, index));
            queuedBytesMax = Math.max(queuedBytesMax, client.sessionLoad(ids.serverId)?.queuedBytes ?? 0);
            sampleHeldBytes();
          }
          await stream.end();
        };
        // The reader begins when the window is nearly full, so that it is the slower side on every machine.
        const isNearlyFull = (): boolean => sampleHeldBytes() >= WINDOW_BYTES - 2 * CHUNK_BYTES;
        const filling = eventually(harness.clock, isNearlyFull).then(filled.fire);
        await Promise.all([filling, writing(), done.promise]);
        strictEqual(receivedBytes, chunkCount * CHUNK_BYTES);
        ok(queuedBytesMax <= WINDOW_BYTES + CHUNK_BYTES, `${queuedBytesMax} bytes queued`);
        ok(heldBytesMax <= WINDOW_BYTES, `${heldBytesMax} bytes held`);
      });
    },
  },
];
