import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert/strict";
import type { PeerEvent, PeerGate } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import {
  ECHO,
  PROMPT,
  addressOf,
  echo,
  eventually,
  failsWith,
  isConnected,
  silent,
  startEcho,
  withPair,
  type TransportHarness,
} from "./transport-harness.ts";

export const connectionCases: readonly AcceptanceCase<TransportHarness>[] = [
  {
    name: "`connect` returns the peer's id and uses an open connection again",
    run: (harness) =>
      withPair(harness, {}, async ({ client, server, serverId, clientId }) => {
        const events: PeerEvent[] = [];
        client.onPeerEvent((event) => events.push(event));
        const again = await Promise.all([1, 2, 3].map(() => client.connect(addressOf(server), PROMPT)));
        deepStrictEqual(again, [serverId, serverId, serverId]);
        deepStrictEqual([client.connectedPeers, server.connectedPeers], [[serverId], [clientId]]);
        deepStrictEqual(events, []);
      }),
  },
  {
    name: "`probe` returns the id of the peer at an address and does not change open sessions",
    run: async (harness) => {
      const left = await startEcho(harness, "left");
      const right = await startEcho(harness, "right");
      const address = addressOf(right);
      const events: string[] = [];
      try {
        strictEqual(await left.probe(address, PROMPT), right.localPeerId);
        deepStrictEqual([left.connectedPeers, right.connectedPeers], [[], []]);
        await left.connect(address, PROMPT);
        await eventually(harness.clock, () => isConnected(right, left));
        for (const side of [left, right]) side.onPeerEvent(({ kind }) => events.push(kind));
        const answer = left.request(right.localPeerId, ECHO, new Uint8Array(1_000_000), PROMPT);
        strictEqual(await left.probe(address, PROMPT), right.localPeerId);
        strictEqual(await right.probe(addressOf(left), PROMPT), left.localPeerId);
        strictEqual((await answer).byteLength, 1_000_000);
        deepStrictEqual([isConnected(left, right), isConnected(right, left), events], [true, true, []]);
        await right.stop();
        await rejects(left.probe(address, PROMPT), failsWith("unavailable", "timeout"));
      } finally {
        await Promise.all([left.stop(), right.stop()]);
      }
    },
  },
  {
    name: "`connect` rejects for malformed text, its own address, and an address where no peer listens",
    run: async (harness) => {
      const endpoint = await startEcho(harness, "alone");
      const gone = await startEcho(harness, "gone");
      const goneAddress = addressOf(gone);
      await gone.stop();
      try {
        await rejects(endpoint.connect("not an address", PROMPT), failsWith("invalid_request"));
        await rejects(endpoint.connect(addressOf(endpoint), PROMPT), failsWith("invalid_request"));
        await rejects(endpoint.connect(goneAddress, PROMPT), failsWith("unavailable"));
      } finally {
        await endpoint.stop();
      }
    },
  },
  {
    name: "both sides get an event when the connection opens and when it ends",
    run: async (harness) => {
      const left = await startEcho(harness, "left");
      const right = await startEcho(harness, "right");
      const events: string[] = [];
      left.onPeerEvent((event) => events.push(`left ${event.kind} ${event.peerId === right.localPeerId}`));
      right.onPeerEvent((event) => events.push(`right ${event.kind} ${event.peerId === left.localPeerId}`));
      try {
        await left.connect(addressOf(right), PROMPT);
        await eventually(harness.clock, () => events.length === 2);
        await left.disconnect(right.localPeerId);
        await eventually(harness.clock, () => events.length === 4);
        deepStrictEqual(events.slice(0, 2).toSorted(), ["left connected true", "right connected true"]);
        deepStrictEqual(events.slice(2).toSorted(), ["left disconnected true", "right disconnected true"]);
      } finally {
        await Promise.all([left.stop(), right.stop()]);
      }
    },
  },
  {
    name: "`stop` rejects calls in flight with `shutting_down` on this side and `unavailable` on the other",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: silent }, clientHandlers: { [ECHO]: silent } }, async (pair) => {
        const { client, server, serverId, clientId } = pair;
        const here = Array.from({ length: 100 }, () => client.request(serverId, ECHO, new Uint8Array(99_999), PROMPT));
        const there = Array.from({ length: 100 }, () => server.request(clientId, ECHO, new Uint8Array(300), PROMPT));
        const outcomes = Promise.all([Promise.allSettled(here), Promise.allSettled(there)]);
        await eventually(harness.clock, () => (server.sessionLoad(clientId)?.incomingRequests ?? 0) > 50);
        await client.stop();
        const [hereOutcomes, thereOutcomes] = await outcomes;
        ok(hereOutcomes.every((one) => one.status === "rejected" && failsWith("shutting_down")(one.reason)));
        ok(thereOutcomes.every((one) => one.status === "rejected" && failsWith("unavailable")(one.reason)));
        await rejects(client.request(serverId, ECHO, new Uint8Array(1), PROMPT), failsWith("shutting_down"));
        await rejects(client.connect(addressOf(server), PROMPT), failsWith("shutting_down"));
      }),
  },
  {
    name: "a peer that only one side desires is connected, and not dialled again when it is no longer desired",
    run: async (harness) => {
      for (const [dialler, other] of [
        ["left", "right"],
        ["right", "left"],
      ] as const) {
        const limits = { dialHeadStartMs: 50, redialMinMs: 20 };
        const from = await startEcho(harness, dialler, { limits });
        const to = await startEcho(harness, other, { limits });
        try {
          from.setDesiredPeers([{ peerId: to.localPeerId, addresses: [addressOf(to)] }]);
          await eventually(harness.clock, () => isConnected(from, to) && isConnected(to, from));
          from.setDesiredPeers([]);
          await to.disconnect(from.localPeerId);
          await eventually(harness.clock, () => !isConnected(from, to));
          await sleep(harness.clock, 300);
          ok(!isConnected(from, to), "a peer that is no longer desired is not dialled");
        } finally {
          await Promise.all([from.stop(), to.stop()]);
        }
      }
    },
  },
  {
    name: "a desired peer is connected within a second while other peers have all places (TG7)",
    run: async (harness) => {
      const limits = { connectionsMax: 3, handshakesMax: 4 };
      const server = await startEcho(harness, "server", { limits });
      const member = await startEcho(harness, "member");
      const clients = await Promise.all(["a", "b", "c", "d", "e"].map((name) => startEcho(harness, name)));
      // The server knows no address of the member, so only the member can dial.
      server.setDesiredPeers([{ peerId: member.localPeerId, addresses: [] }]);
      try {
        const address = addressOf(server);
        for (const client of clients.slice(0, 3)) await client.connect(address, PROMPT);
        const startMs = harness.clock.nowMs();
        for (const client of clients.slice(3)) {
          await rejects(client.connect(address, PROMPT), failsWith("resource_exhausted"));
        }
        await member.connect(address, PROMPT);
        await eventually(harness.clock, () => isConnected(server, member));
        ok(harness.clock.nowMs() - startMs < 1_000, "the refusals and the connection take less than a second");
        strictEqual(server.connectedPeers.length, 4);
        // Although all its incoming places are taken, the server can still dial out, as it must when a node joins.
        const [, , , , joining = member] = clients;
        await server.connect(addressOf(joining), PROMPT);
      } finally {
        await Promise.all([server, member, ...clients].map((endpoint) => endpoint.stop()));
      }
    },
  },
  {
    name: "two peers that dial each other at once use one session (TG4)",
    run: async (harness) => {
      for (let round = 0; round < 3; round += 1) {
        const left = await startEcho(harness, "left");
        const right = await startEcho(harness, "right");
        try {
          const answered = await Promise.all([
            left.connect(addressOf(right), PROMPT),
            right.connect(addressOf(left), PROMPT),
          ]);
          deepStrictEqual(answered, [right.localPeerId, left.localPeerId]);
          await sleep(harness.clock, 50);
          const answers = await Promise.all([
            left.request(right.localPeerId, ECHO, new Uint8Array(5), PROMPT),
            right.request(left.localPeerId, ECHO, new Uint8Array(6), PROMPT),
          ]);
          deepStrictEqual(
            answers.map((answer) => answer.byteLength),
            [5, 6],
          );
        } finally {
          await Promise.all([left.stop(), right.stop()]);
        }
      }
    },
  },
  {
    name: "the gate is asked for every frame, so that a changed answer takes effect at once",
    run: (harness) => {
      let isMember = true;
      let messages = 0;
      const gate: PeerGate = { mayConnect: () => true, mayUse: () => isMember };
      const streamEnd = Promise.withResolvers<unknown>();
      const handlers = {
        ...echo,
        onMessage: () => void (messages += 1),
        onStream: async (stream: AsyncIterable<Uint8Array>) => {
          try {
            for await (const chunk of stream) ok(chunk.byteLength > 0);
          } catch (error) {
            streamEnd.resolve(error);
          }
        },
      };
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: handlers }, server: { gate } },
        async ({ client, serverId }) => {
          const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
          await stream.write(new Uint8Array(1));
          client.send(serverId, ECHO, new Uint8Array(1));
          await client.request(serverId, ECHO, new Uint8Array(1), PROMPT);
          isMember = false;
          client.send(serverId, ECHO, new Uint8Array(1));
          const refusal = await client
            .request(serverId, ECHO, new Uint8Array(1), PROMPT)
            .catch((error: unknown) => error);
          ok(refusal instanceof AspenError);
          deepStrictEqual([refusal.code, refusal.message, { ...refusal.details }], ["forbidden", "forbidden", {}]);
          await rejects(client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT), failsWith("forbidden"));
          const unknown = client.request(serverId, "/test/nothing/1", new Uint8Array(1), PROMPT);
          await rejects(unknown, failsWith("forbidden"), "the answer does not tell whether the protocol exists");
          await stream.write(new Uint8Array(1));
          ok(failsWith("forbidden")(await streamEnd.promise));
          strictEqual(messages, 1);
        },
      );
    },
  },
];
