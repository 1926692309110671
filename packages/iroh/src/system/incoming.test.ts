import { SILENT_LOGGER } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { limits } from "../limits.ts";
import { acceptAll } from "./incoming.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Stands in for a sender's attempt to connect. Its `outcome` says what the endpoint has done with it. */
function senderOf(isValidated: boolean) {
  const connection = {
    setMaxConcurrentBiStreams() {},
    setMaxConcurrentUniStreams() {},
    setReceiveWindow() {},
    close: () => (sender.outcome = "closed"),
  };
  const sender = {
    outcome: "waiting",
    remoteAddr: async () => ({ kind: "ip", addr: "127.0.0.1:7700" }),
    remoteAddrValidated: async () => isValidated,
    refuse: async () => (sender.outcome = "refused"),
    retry: async () => (sender.outcome = "retried"),
    async accept() {
      sender.outcome = "accepted";
      return { connect: async () => connection };
    },
  };
  return sender;
}

/** Lets the senders arrive one after the other, and returns their outcomes. */
async function outcomesOf(senders: ReturnType<typeof senderOf>[], greet: () => Promise<void>): Promise<string[]> {
  const arrivals = senders.values();
  const allArrived = Promise.withResolvers<void>();
  async function acceptNext() {
    await vi.advanceTimersByTimeAsync(0);
    const { done, value = null } = arrivals.next();
    if (done === true) allArrived.resolve();
    return value;
  }
  acceptAll({ acceptNext } as never, SILENT_LOGGER, greet);
  await allArrived.promise;
  return senders.map(({ outcome }) => outcome);
}

const neverGreeted = (): Promise<void> => new Promise(() => {});
const validatedSenders = (count: number) => Array.from({ length: count }, () => senderOf(true));

test("a sender must prove its address only while half of the allowed handshakes run", async () => {
  const senders = [senderOf(false), ...validatedSenders(limits.handshakesMax / 2), senderOf(false), senderOf(true)];
  const outcomes = await outcomesOf(senders, neverGreeted);
  expect([outcomes[0], ...outcomes.slice(-2)]).toEqual(["accepted", "retried", "accepted"]);
});

test("senders are refused while too many handshakes run, but not when the handshakes have ended", async () => {
  const count = 2 * limits.handshakesMax;
  expect((await outcomesOf(validatedSenders(count), neverGreeted)).at(-1)).toBe("refused");
  expect(await outcomesOf(validatedSenders(count), async () => {})).not.toContain("refused");
});

test("a connection is closed if its handshake does not end in time", async () => {
  const slow = senderOf(true);
  const quick = senderOf(true);
  await outcomesOf([slow], neverGreeted);
  await outcomesOf([quick], async () => {});
  await vi.advanceTimersByTimeAsync(limits.handshakeTimeoutMs);
  expect([slow.outcome, quick.outcome]).toEqual(["closed", "accepted"]);
});

test("the endpoint closes after the accept that is under way, and refuses later senders", async () => {
  const [accepting, arrival] = [Promise.withResolvers(), Promise.withResolvers()];
  const [early, late] = [senderOf(true), senderOf(true)];
  const arrivals = [{ ...early, accept: () => accepting.promise }, arrival.promise, null];
  const endpoint = { acceptNext: async () => arrivals.shift(), close: vi.fn<() => void>() };
  const close = acceptAll(endpoint as never, SILENT_LOGGER, neverGreeted);
  await vi.advanceTimersByTimeAsync(0);
  const closed = close();
  arrival.resolve(late);
  await vi.advanceTimersByTimeAsync(0);
  expect(late.outcome).toBe("refused");
  expect(endpoint.close).not.toHaveBeenCalled();
  accepting.resolve(early.accept());
  await closed;
  expect(endpoint.close).toHaveBeenCalledOnce();
});
