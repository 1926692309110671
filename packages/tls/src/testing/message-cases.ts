import { deepStrictEqual, strictEqual } from "node:assert/strict";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { ECHO, MIB, PROMPT, eventually, patternedBytes, withPair, type TransportHarness } from "./transport-harness.ts";

export const messageCases: readonly AcceptanceCase<TransportHarness>[] = [
  {
    name: "large and small messages arrive in the order in which they were sent (TM1)",
    run: (harness) => {
      const sizes = [10, 3 * MIB, 20, 70_000, 30, 65_536, 40];
      const received: number[] = [];
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: { onMessage: (_peerId, body) => void received.push(body.byteLength) } } },
        async ({ client, serverId }) => {
          for (const byteLength of sizes) {
            strictEqual(client.send(serverId, ECHO, patternedBytes(byteLength)), "queued");
          }
          await eventually(harness.clock, () => received.length === sizes.length);
          deepStrictEqual(received, sizes);
        },
      );
    },
  },
  {
    name: "bulk messages arrive in the order in which they were sent, alongside the others of their protocol (TM4)",
    run: (harness) => {
      const received: number[] = [];
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: { onMessage: (_peerId, body) => void received.push(body.byteLength) } } },
        async ({ client, serverId }) => {
          const sizes = [3 * MIB, 20, 70_000, 30];
          if (client.sendBulk === undefined) return;
          for (const byteLength of sizes) {
            const body = patternedBytes(byteLength);
            strictEqual(client.sendBulk(serverId, ECHO, [body.subarray(0, 9), body.subarray(9)]), "queued");
            strictEqual(client.send(serverId, ECHO, patternedBytes(1)), "queued");
          }
          await eventually(harness.clock, () => received.length === 2 * sizes.length);
          deepStrictEqual(
            received.filter((byteLength) => byteLength > 1),
            sizes,
          );
        },
      );
    },
  },
  {
    name: "the sender may reuse the bytes of a message as soon as `send` returns",
    run: (harness) => {
      const received: Uint8Array[] = [];
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: { onMessage: (_peerId, body) => void received.push(body) } } },
        async ({ client, serverId }) => {
          for (const body of [patternedBytes(100), patternedBytes(200_000), Buffer.from(patternedBytes(200_000))]) {
            client.send(serverId, ECHO, body);
            body.fill(0);
          }
          await eventually(harness.clock, () => received.length === 3);
          for (const body of received) strictEqual(Buffer.compare(body, patternedBytes(body.byteLength)), 0);
        },
      );
    },
  },
  {
    name: "a message handler that throws does not end the session",
    run: (harness) => {
      let received = 0;
      const onMessage = (): void => {
        received += 1;
        throw new Error("a bug");
      };
      return withPair(
        harness,
        {
          serverHandlers: {
            [ECHO]: { onMessage, onRequest: (request) => Promise.resolve(request.body) },
          },
        },
        async ({ client, serverId }) => {
          client.send(serverId, ECHO, new Uint8Array(1));
          client.send(serverId, ECHO, new Uint8Array(1));
          await client.request(serverId, ECHO, new Uint8Array(1), PROMPT);
          strictEqual(received, 2);
        },
      );
    },
  },
];
