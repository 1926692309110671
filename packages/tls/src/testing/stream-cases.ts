import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert/strict";
import type { TransportStream } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import {
  ECHO,
  MIB,
  PROMPT,
  createSignal,
  eventually,
  failsWith,
  patternedBytes,
  withPair,
  type TransportHarness,
} from "./transport-harness.ts";

const CHUNK_BYTES = 65_536;
const WINDOW_BYTES = MIB + 1_024;

async function readAll(stream: TransportStream): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return chunks;
}

/** Sends back every chunk, then ends. */
const echoChunks = {
  onStream: async (stream: TransportStream) => {
    for await (const chunk of stream) await stream.write(chunk);
    await stream.end();
  },
};

export const streamCases: readonly AcceptanceCase<TransportHarness>[] = [
  {
    name: "a stream carries its header and its chunks in order, in both directions, and ends (TS3)",
    run: (harness) => {
      const headers: number[] = [];
      const onStream = (stream: TransportStream): Promise<void> => {
        headers.push(...stream.header);
        return echoChunks.onStream(stream);
      };
      return withPair(harness, { serverHandlers: { [ECHO]: { onStream } } }, async ({ client, server, ...ids }) => {
        const stream = await client.openStream(ids.serverId, ECHO, new Uint8Array([7, 8]), PROMPT);
        const reading = readAll(stream);
        const sizes = [1, 0, CHUNK_BYTES, CHUNK_BYTES + 1, MIB, 5];
        for (const byteLength of sizes) await stream.write(patternedBytes(byteLength, byteLength));
        await stream.end();
        const chunks = await reading;
        deepStrictEqual(headers, [7, 8]);
        deepStrictEqual(
          chunks.map((chunk) => chunk.byteLength),
          sizes,
        );
        for (const chunk of chunks) {
          strictEqual(Buffer.compare(chunk, patternedBytes(chunk.byteLength, chunk.byteLength)), 0);
        }
        await eventually(harness.clock, () => server.sessionLoad(ids.clientId)?.streams === 0);
        strictEqual(client.sessionLoad(ids.serverId)?.streams, 0);
      });
    },
  },
  {
    name: "a reader that stops reading stops its writer after one window, and no other traffic (TS2)",
    run: (harness) => {
      const release = createSignal();
      const onStream = async (stream: TransportStream): Promise<void> => {
        await release.promise;
        await readAll(stream);
      };
      const handlers = { onStream, onRequest: () => Promise.resolve(new Uint8Array(1)) };
      return withPair(harness, { serverHandlers: { [ECHO]: handlers } }, async ({ client, serverId }) => {
        const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
        let written = 0;
        const writing = (async () => {
          for (let index = 0; index < 40; index += 1) {
            await stream.write(new Uint8Array(CHUNK_BYTES));
            written += 1;
          }
        })();
        await client.request(serverId, ECHO, new Uint8Array(1), PROMPT);
        const windowChunks = Math.floor(WINDOW_BYTES / (CHUNK_BYTES + 64));
        await eventually(harness.clock, () => written >= windowChunks);
        await sleep(harness.clock, 50);
        strictEqual(written, windowChunks);
        release.fire();
        await writing;
        await stream.end();
      });
    },
  },
  {
    name: "an abort by the opener rejects the handler's reads and writes with its code (TS7)",
    run: (harness) => {
      const outcome = Promise.withResolvers<unknown>();
      const onStream = async (stream: TransportStream): Promise<void> => {
        const reading = await readAll(stream).catch((error: unknown) => error);
        const writing = await stream.write(new Uint8Array(1)).catch((error: unknown) => error);
        outcome.resolve([reading, writing]);
      };
      return withPair(harness, { serverHandlers: { [ECHO]: { onStream } } }, async ({ client, server, ...ids }) => {
        const stream = await client.openStream(ids.serverId, ECHO, new Uint8Array(0), PROMPT);
        await stream.write(new Uint8Array(10));
        stream.abort(new AspenError("compacted", "start again"));
        await rejects(stream.write(new Uint8Array(1)), failsWith("compacted"));
        await rejects(readAll(stream), failsWith("compacted"));
        const errors = await outcome.promise;
        ok(Array.isArray(errors) && errors.every(failsWith("compacted")));
        await eventually(harness.clock, () => server.sessionLoad(ids.clientId)?.streams === 0);
      });
    },
  },
  {
    name: "an abort by the handler, or an error of it, rejects the opener's reads and writes with its code",
    run: (harness) => {
      const handlers = {
        "/test/abort/1": {
          onStream: (stream: TransportStream) => {
            stream.abort(new AspenError("lagged", "too slow"));
            return Promise.resolve();
          },
        },
        "/test/fail/1": { onStream: () => Promise.reject(new AspenError("lagged", "too slow")) },
      };
      return withPair(harness, { serverHandlers: handlers }, async ({ client, serverId }) => {
        for (const protocol of Object.keys(handlers)) {
          const stream = await client.openStream(serverId, protocol, new Uint8Array(0), PROMPT);
          await rejects(readAll(stream), failsWith("lagged"));
          await rejects(stream.write(new Uint8Array(1)), failsWith("lagged"));
        }
        strictEqual(client.sessionLoad(serverId)?.streams, 0);
      });
    },
  },
  {
    name: "the opener can finish its direction after the handler has returned",
    run: (harness) => {
      const onStream = (stream: TransportStream): Promise<void> => stream.write(new Uint8Array([9]));
      return withPair(harness, { serverHandlers: { [ECHO]: { onStream } } }, async ({ client, server, ...ids }) => {
        const stream = await client.openStream(ids.serverId, ECHO, new Uint8Array(0), PROMPT);
        for (let index = 0; index < 40; index += 1) await stream.write(new Uint8Array(CHUNK_BYTES));
        await stream.end();
        deepStrictEqual(
          (await readAll(stream)).map((chunk) => [...chunk]),
          [[9]],
        );
        await eventually(harness.clock, () => server.sessionLoad(ids.clientId)?.streams === 0);
      });
    },
  },
  {
    name: "leaving the read loop early rejects the writes of the other side",
    run: (harness) => {
      const outcome = Promise.withResolvers<unknown>();
      const onStream = async (stream: TransportStream): Promise<void> => {
        try {
          for (;;) await stream.write(new Uint8Array(CHUNK_BYTES));
        } catch (error) {
          outcome.resolve(error);
        }
      };
      return withPair(harness, { serverHandlers: { [ECHO]: { onStream } } }, async ({ client, serverId }) => {
        const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
        for await (const chunk of stream) {
          strictEqual(chunk.byteLength, CHUNK_BYTES);
          break;
        }
        ok(failsWith("unavailable")(await outcome.promise));
      });
    },
  },
  {
    name: "streams above the limit are refused with `resource_exhausted` until another one has ended (TS6)",
    run: (harness) =>
      withPair(
        harness,
        { serverHandlers: { [ECHO]: echoChunks }, server: { limits: { streamsMax: 2 } } },
        async ({ client, server, ...ids }) => {
          const open = () => client.openStream(ids.serverId, ECHO, new Uint8Array(0), PROMPT);
          const [first, second] = await Promise.all([open(), open()]);
          await rejects(open(), failsWith("resource_exhausted"));
          await first.end();
          await readAll(first);
          await eventually(harness.clock, () => server.sessionLoad(ids.clientId)?.streams === 1);
          const third = await open();
          for (const stream of [second, third]) {
            await stream.end();
            await readAll(stream);
          }
        },
      ),
  },
  {
    name: "twenty concurrent streams do not mix their chunks",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: echoChunks } }, async ({ client, serverId }) => {
        await Promise.all(
          Array.from({ length: 20 }, async (_, seed) => {
            const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
            const reading = readAll(stream);
            for (let index = 0; index < 20; index += 1) await stream.write(patternedBytes(10_000 + index, seed));
            await stream.end();
            const chunks = await reading;
            chunks.forEach((chunk, index) =>
              strictEqual(Buffer.compare(chunk, patternedBytes(10_000 + index, seed)), 0),
            );
            strictEqual(chunks.length, 20);
          }),
        );
      }),
  },
  {
    name: "the writer may reuse the bytes of a chunk as soon as `write` has resolved",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: echoChunks } }, async ({ client, serverId }) => {
        const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
        const reading = readAll(stream);
        // The test uses a `Buffer`, because its `slice` shares memory, and so exposes a writer that only seems to copy.
        const buffer = Buffer.alloc(100_000);
        for (let seed = 0; seed < 20; seed += 1) {
          buffer.set(patternedBytes(buffer.byteLength, seed));
          await stream.write(buffer);
        }
        await stream.end();
        const chunks = await reading;
        strictEqual(chunks.length, 20);
        chunks.forEach((chunk, seed) => strictEqual(Buffer.compare(chunk, patternedBytes(100_000, seed)), 0));
      }),
  },
  {
    name: "a chunk above the limit and a write after the end are refused (TS4)",
    run: (harness) =>
      withPair(harness, { serverHandlers: { [ECHO]: echoChunks } }, async ({ client, serverId }) => {
        const stream = await client.openStream(serverId, ECHO, new Uint8Array(0), PROMPT);
        await rejects(stream.write(new Uint8Array(MIB + 1)), failsWith("invalid_request"));
        await stream.end();
        await rejects(stream.write(new Uint8Array(1)), failsWith("unavailable"));
        await stream.end();
        deepStrictEqual(await readAll(stream), []);
      }),
  },
];
