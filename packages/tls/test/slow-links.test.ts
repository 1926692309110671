/** Traffic concurrent with large streams, over a simulated link with a rate, a delay and a large buffer. */
import type { TransportStream } from "@aspenjs/ports";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { connectSlowly, type LinkSpeed, type SlowPair } from "./slow-link.ts";

const MBIT_BYTES_PER_MS = 125;
const PROTOCOL = "/test/slow/1";
const UPWARD = 0;
const DOWNWARD = 1;
const UNREAD = 2;
const CHUNK = new Uint8Array(16_384);
const LONG = { deadlineMs: 600_000 };

const rate = (mbit: number, delayMs: number): LinkSpeed => ({ bytesPerMs: mbit * MBIT_BYTES_PER_MS, delayMs });

async function writeAlways(stream: TransportStream): Promise<void> {
  for (;;) await stream.write(CHUNK);
}

/** Streams that never end, in both directions, and how much of them has arrived. */
class EndlessStreams {
  readonly clock: VirtualClock = createVirtualClock();
  readonly arrivedBytes: number[] = [];
  readonly #pair: Promise<SlowPair>;

  constructor(speed: LinkSpeed) {
    const onStream = (stream: TransportStream): Promise<void> => {
      const [direction = UPWARD, index = 0] = stream.header;
      if (direction === UNREAD) return new Promise(() => {});
      return direction === UPWARD ? this.#read(stream, index) : writeAlways(stream);
    };
    const handlers = { onStream, onRequest: ({ body }: { readonly body: Uint8Array }) => Promise.resolve(body) };
    this.#pair = connectSlowly(this.clock, speed, { [PROTOCOL]: handlers });
  }

  async start(direction: number, indexes: readonly number[]): Promise<void> {
    const { client } = await this.#pair;
    for (const index of indexes) {
      this.arrivedBytes[index] = 0;
      const opening = client.openStream("server", PROTOCOL, Uint8Array.of(direction, index), LONG);
      const stream = await this.clock.settle(opening);
      const running = direction === DOWNWARD ? this.#read(stream, index) : writeAlways(stream);
      running.catch(() => {});
    }
  }

  async setSpeed(speed: LinkSpeed): Promise<void> {
    (await this.#pair).setSpeed(speed);
  }

  /** Bytes for each ms that have arrived of each stream. */
  async ratesDuring(ms: number): Promise<number[]> {
    const before = [...this.arrivedBytes];
    await this.clock.advance(ms);
    return this.arrivedBytes.map((bytes, index) => (bytes - (before[index] ?? 0)) / ms);
  }

  /** The longest time of a small request. */
  async slowestRequest(count: number): Promise<number> {
    const { client } = await this.#pair;
    let slowestMs = 0;
    for (let index = 0; index < count; index += 1) {
      const startMs = this.clock.nowMs();
      await this.clock.settle(client.request("server", PROTOCOL, new Uint8Array(300), LONG));
      slowestMs = Math.max(slowestMs, this.clock.nowMs() - startMs);
      await this.clock.advance(7);
    }
    return slowestMs;
  }

  async #read(stream: TransportStream, index: number): Promise<void> {
    for await (const chunk of stream) this.arrivedBytes[index] = (this.arrivedBytes[index] ?? 0) + chunk.byteLength;
  }
}

const total = (numbers: readonly number[]) => numbers.reduce((sum, number) => sum + number, 0);

describe("a slow link", () => {
  test.each([
    [40, 0.2],
    [40, 50],
    [4, 20],
  ])("at %i Mbit/s and %f ms: small requests pass four streams, which use the link (TQ6)", async (mbit, delayMs) => {
    const speed = rate(mbit, delayMs);
    const streams = new EndlessStreams(speed);
    await streams.start(UPWARD, [0, 1, 2, 3]);
    await streams.clock.advance(3_000);
    expect(await streams.slowestRequest(15)).toBeLessThan(100 + 2 * delayMs);
    const rates = await streams.ratesDuring(2_000);
    expect(total(rates)).toBeGreaterThan(0.9 * speed.bytesPerMs);
    expect(Math.min(...rates)).toBeGreaterThan(0.6 * Math.max(...rates));
  });

  test("a stream that is not read delays no other one, not even when it was first (TQ7)", async () => {
    const speed = rate(40, 0.2);
    const streams = new EndlessStreams(speed);
    await streams.start(UNREAD, [1, 2, 3]);
    await streams.clock.advance(2_000);
    await streams.start(UPWARD, [0]);
    expect(total(await streams.ratesDuring(1_000))).toBeGreaterThan(0.9 * speed.bytesPerMs);
  });

  test("40 streams leave room in the queue for requests (TS5)", async () => {
    const streams = new EndlessStreams(rate(40, 0.2));
    await streams.start(
      UPWARD,
      Array.from({ length: 40 }, (_, index) => index),
    );
    await streams.clock.advance(1_000);
    expect(await streams.slowestRequest(5)).toBeLessThan(100);
    expect(Math.min(...(await streams.ratesDuring(2_000)))).toBeGreaterThan(0);
  });

  test("streams in both directions leave each other a share, and pass small requests", async () => {
    const speed = rate(40, 0.2);
    const streams = new EndlessStreams(speed);
    await streams.start(UPWARD, [0, 1]);
    await streams.clock.advance(1_000);
    await streams.start(DOWNWARD, [2, 3]);
    await streams.clock.advance(1_000);
    expect(await streams.slowestRequest(10)).toBeLessThan(200);
    const [first = 0, second = 0, third = 0, fourth = 0] = await streams.ratesDuring(1_000);
    expect(Math.min(first + second, third + fourth)).toBeGreaterThan(0.4 * speed.bytesPerMs);
  });

  test("that was fast before: requests are prompt again after what was under way has arrived", async () => {
    const streams = new EndlessStreams(rate(400, 0.2));
    await streams.start(UPWARD, [0, 1, 2, 3]);
    await streams.clock.advance(300);
    await streams.setSpeed(rate(40, 0.2));
    await streams.clock.advance(3_000);
    expect(await streams.slowestRequest(15)).toBeLessThan(100);
  });
});

test("a long fast link carries all windows in each round trip", async () => {
  const streams = new EndlessStreams(rate(1_000, 50));
  await streams.start(UPWARD, [0, 1, 2, 3]);
  await streams.clock.advance(700);
  const windowsPerMs = (4 * 1_048_576) / 100;
  expect(total(await streams.ratesDuring(500))).toBeGreaterThan(0.75 * windowsPerMs);
});
