import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert/strict";
import type { IncomingRequest } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import {
  ECHO,
  MIB,
  PROMPT,
  createSignal,
  echo,
  eventually,
  failsWith,
  patternedBytes,
  withPair,
  type TransportHarness,
} from "./transport-harness.ts";

/** Never answers, and calls `onCancelled` when the request's signal aborts. */
const untilCancelled = (onCancelled: (request: IncomingRequest) => void) => ({
  onRequest: (request: IncomingRequest) =>
    new Promise<Uint8Array>(() => {
      request.signal.addEventListener("abort", () => onCancelled(request));
    }),
});

export const requestCases: readonly AcceptanceCase<TransportHarness>[] = [
  {
    name: "requests are answered in both directions",
    run: (harness) =>
      withPair(
        harness,
        { serverHandlers: { [ECHO]: echo }, clientHandlers: { [ECHO]: echo } },
        async ({ client, server, serverId, clientId }) => {
          const there = await client.request(serverId, ECHO, patternedBytes(300), PROMPT);
          deepStrictEqual([...there], [...patternedBytes(300)]);
          const back = await server.request(clientId, ECHO, patternedBytes(301, 2), PROMPT);
          deepStrictEqual([...back], [...patternedBytes(301, 2)]);
        },
      ),
  },
  {
    name: "the handler gets the caller's peer id from the transport",
    run: (harness) => {
      const asker = {
        onRequest: (request: IncomingRequest) => Promise.resolve(new TextEncoder().encode(request.peerId)),
      };
      return withPair(harness, { serverHandlers: { [ECHO]: asker } }, async ({ client, serverId, clientId }) => {
        const answer = await client.request(serverId, ECHO, new Uint8Array(0), PROMPT);
        strictEqual(new TextDecoder().decode(answer), clientId);
      });
    },
  },
  {
    name: "an `AspenError` of a handler arrives with its code, retryability, message and details (TC8)",
    run: (harness) => {
      const details = { size: 2_048, key: "k", isFinal: true, ratio: 1.5, ["__proto__"]: "x" };
      const error = new AspenError("not_leader", "ask another", { retryable: false, details });
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: { onRequest: () => Promise.reject(error) } } },
        async ({ client, serverId }) => {
          const caught = await client
            .request(serverId, ECHO, new Uint8Array(1), PROMPT)
            .catch((reason: unknown) => reason);
          ok(caught instanceof AspenError);
          strictEqual(caught.code, "not_leader");
          strictEqual(caught.retryable, false);
          strictEqual(caught.message, "ask another");
          deepStrictEqual(Object.entries(caught.details), Object.entries({ ...details, ratio: "1.5" }));
        },
      );
    },
  },
  {
    name: "any other error of a handler arrives as `internal` without details (TC8)",
    run: (harness) => {
      const lines: string[] = [];
      const logger = { log: (_level: string, message: string) => void lines.push(message), child: () => logger };
      const handlers = {
        [ECHO]: { onRequest: () => Promise.reject(new Error("secret path /etc")) },
        "/test/throws/1": {
          onRequest: () => {
            throw new Error("secret path /etc");
          },
        },
      };
      return withPair(harness, { serverHandlers: handlers, server: { logger } }, async ({ client, serverId }) => {
        for (const protocol of Object.keys(handlers)) {
          const caught = await client.request(serverId, protocol, new Uint8Array(1), PROMPT).catch((e: unknown) => e);
          ok(caught instanceof AspenError);
          strictEqual(caught.code, "internal");
          ok(!caught.message.includes("secret"));
        }
        strictEqual(lines.filter((line) => line === "a handler failed").length, 2);
      });
    },
  },
  {
    name: "a request without a response rejects with `timeout` at its deadline, and its handler's signal aborts",
    run: (harness) => {
      const cancelled = createSignal();
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: untilCancelled(cancelled.fire) } },
        async ({ client, serverId }) => {
          const startMs = harness.clock.nowMs();
          await rejects(client.request(serverId, ECHO, new Uint8Array(1), { deadlineMs: 150 }), failsWith("timeout"));
          ok(harness.clock.nowMs() - startMs >= 145);
          await cancelled.promise;
          strictEqual(client.sessionLoad(serverId)?.outgoingRequests, 0);
        },
      );
    },
  },
  {
    name: "a cancelled request rejects at once, and its handler's signal aborts (TC3)",
    run: (harness) => {
      const cancelled = createSignal();
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: untilCancelled(cancelled.fire) } },
        async ({ client, serverId }) => {
          const controller = new AbortController();
          const answer = client.request(serverId, ECHO, new Uint8Array(1), { ...PROMPT, signal: controller.signal });
          harness.clock.setTimer(20, () => controller.abort(new AspenError("shutting_down", "enough")));
          await rejects(answer, failsWith("shutting_down"));
          await cancelled.promise;
          await rejects(
            client.request(serverId, ECHO, new Uint8Array(1), { ...PROMPT, signal: controller.signal }),
            failsWith("shutting_down"),
          );
        },
      );
    },
  },
  {
    name: "a response above the limit becomes an error and does not end the session",
    run: (harness) => {
      const huge = { onRequest: () => Promise.resolve(new Uint8Array(10 * MIB + 1)) };
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: echo, "/test/huge/1": huge } },
        async ({ client, serverId }) => {
          await rejects(
            client.request(serverId, "/test/huge/1", new Uint8Array(1), PROMPT),
            failsWith("invalid_request"),
          );
          strictEqual((await client.request(serverId, ECHO, new Uint8Array(3), PROMPT)).byteLength, 3);
        },
      );
    },
  },
  {
    name: "a thousand concurrent requests each get their own response",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: echo } }, async ({ client, serverId }) => {
        const bodies = Array.from({ length: 1_000 }, (_, index) => patternedBytes(300, index));
        const answers = await Promise.all(bodies.map((body) => client.request(serverId, ECHO, body, PROMPT)));
        answers.forEach((answer, index) => strictEqual(Buffer.compare(answer, bodies[index] ?? answer), 0));
      }),
  },
  {
    name: "a small request does not wait for a large one before it",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: echo } }, async ({ client, serverId }) => {
        const finished: string[] = [];
        const big = client.request(serverId, ECHO, new Uint8Array(4 * MIB), PROMPT).then(() => finished.push("big"));
        const small = client.request(serverId, ECHO, new Uint8Array(10), PROMPT).then(() => finished.push("small"));
        await Promise.all([big, small]);
        deepStrictEqual(finished, ["small", "big"]);
      }),
  },
  {
    name: "a protocol without a handler of the requested kind is `unsupported`",
    run: (harness) =>
      withPair(
        harness,
        { serverHandlers: { [ECHO]: echo, "/test/messages/1": { onMessage: () => {} } } },
        async ({ client, serverId }) => {
          for (const protocol of ["/test/nothing/1", "/test/messages/1"]) {
            await rejects(client.request(serverId, protocol, new Uint8Array(1), PROMPT), failsWith("unsupported"));
          }
          await rejects(client.openStream(serverId, ECHO, new Uint8Array(1), PROMPT), failsWith("unsupported"));
          strictEqual(client.send(serverId, ECHO, new Uint8Array(1)), "queued");
          strictEqual((await client.request(serverId, ECHO, new Uint8Array(3), PROMPT)).byteLength, 3);
        },
      ),
  },
  {
    name: "requests above the limit of concurrent requests are refused with `resource_exhausted` (TC6)",
    run: (harness) => {
      const release = createSignal();
      const slow = { onRequest: (request: IncomingRequest) => release.promise.then(() => request.body) };
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: slow }, server: { limits: { incomingRequestsMax: 5 } } },
        async ({ client, serverId }) => {
          const answers = Array.from({ length: 8 }, () => client.request(serverId, ECHO, new Uint8Array(1), PROMPT));
          const refused = await Promise.all(answers.slice(5).map((answer) => answer.catch((error: unknown) => error)));
          ok(refused.every(failsWith("resource_exhausted")));
          release.fire();
          await Promise.all(answers.slice(0, 5));
          await client.request(serverId, ECHO, new Uint8Array(1), PROMPT);
        },
      );
    },
  },
  {
    name: "bodies above the memory limit of the receiver are refused with `resource_exhausted` (TC7)",
    run: (harness) => {
      const release = createSignal();
      const slow = { onRequest: (request: IncomingRequest) => release.promise.then(() => request.body) };
      const limits = { incomingBytesMax: 3 * MIB, bodyBytesMax: 2 * MIB };
      return withPair(
        harness,
        { serverHandlers: { [ECHO]: slow }, server: { limits } },
        async ({ client, server, serverId, clientId }) => {
          const first = client.request(serverId, ECHO, new Uint8Array(2 * MIB), PROMPT);
          await eventually(harness.clock, () => (server.sessionLoad(clientId)?.incomingBytes ?? 0) === 2 * MIB);
          const second = client.request(serverId, ECHO, new Uint8Array(2 * MIB), PROMPT);
          await rejects(second, failsWith("resource_exhausted"));
          release.fire();
          strictEqual((await first).byteLength, 2 * MIB);
          strictEqual(server.sessionLoad(clientId)?.incomingBytes, 0);
        },
      );
    },
  },
  {
    name: "a request that does not fit into the queue rejects at once with `resource_exhausted`, and others succeed",
    run: (harness) => {
      const limits = { bodyBytesMax: 2 * MIB, outgoingBytesMax: 3 * MIB };
      return withPair(harness, { client: { limits }, serverHandlers: { [ECHO]: echo } }, async (pair) => {
        const { client, serverId } = pair;
        const sizes = [2 * MIB, 2 * MIB, MIB / 2];
        const answers = sizes.map((byteLength) => client.request(serverId, ECHO, new Uint8Array(byteLength), PROMPT));
        const outcomes = Promise.allSettled(answers);
        strictEqual(client.send(serverId, ECHO, new Uint8Array(MIB)), "overloaded");
        const [first, second, third] = await outcomes;
        deepStrictEqual([first?.status, third?.status], ["fulfilled", "fulfilled"]);
        ok(second?.status === "rejected" && failsWith("resource_exhausted")(second.reason));
      });
    },
  },
  {
    name: "calls to a peer without a session are `unavailable`",
    run: async (harness) => {
      const lonely = await harness.create("lonely");
      await lonely.start();
      try {
        await rejects(lonely.request("unknown", ECHO, new Uint8Array(1), PROMPT), failsWith("unavailable"));
        await rejects(lonely.openStream("unknown", ECHO, new Uint8Array(1), PROMPT), failsWith("unavailable"));
        strictEqual(lonely.send("unknown", ECHO, new Uint8Array(1)), "not_connected");
      } finally {
        await lonely.stop();
      }
      await sleep(harness.clock, 1);
    },
  },
];
