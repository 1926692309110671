import { setImmediate } from "node:timers/promises";
import { CacheReader } from "@aspenjs/state-machine/internal/cache";
import { expect, onTestFinished, test, vi } from "vitest";
import { CachedReads } from "./cached-reads.ts";

/** The cache knows every key, and the test answers the requests to the node. */
function createReads() {
  const time = { nowMs: 0 };
  const [deferred, requests]: [(() => void)[], PromiseWithResolvers<object>[]] = [[], []];
  const cache = new CachedReads({ nowMs: () => time.nowMs, defer: (callback) => void deferred.push(callback) });
  const read = vi.spyOn(CacheReader.prototype, "read").mockReturnValue({ appliedIndex: 1, revision: 1, entries: [] });
  const wait = vi.spyOn(CacheReader.prototype, "waitUntilReadable").mockReturnValue(true);
  onTestFinished(() => [read, wait].forEach((spy) => spy.mockRestore()));
  cache.add({ kind: "header", memory: new SharedArrayBuffer(72), pieceBytes: 1_024, secret: [0, 0] });
  const get = () => {
    const found = cache.read(["a"], "linearizable", { revision: 0, logTimeMs: 0 }, false);
    if (found !== undefined) return Promise.resolve(cache.pause()).then(() => found);
    requests.push(Promise.withResolvers());
    cache.noteRequest(requests.at(-1).promise);
    return requests.at(-1).promise;
  };
  const turn = (): void => deferred.splice(0).forEach((callback) => callback());
  /** @returns `hit`, `asked`, or `waits` */
  const getAt = async (nowMs: number, isNewTurn = true): Promise<string> => {
    if (isNewTurn) turn();
    time.nowMs = nowMs;
    const requestCount = requests.length;
    const answer = get();
    const outcome = await Promise.race([answer.then(() => "hit", String), setImmediate("waits")]);
    return requests.length > requestCount ? "asked" : outcome;
  };
  const answerLast = (): Promise<void> => (requests.at(-1)?.resolve({}), setImmediate());
  return { time, get, requests, turn, getAt, answerLast };
}

test("ECR2: an answer counts for 100 ms from its question, and one read asks again after half of that", async () => {
  const { time, getAt, answerLast } = createReads();
  expect(await getAt(0)).toBe("asked");
  time.nowMs = 40;
  await answerLast();
  const outcomes = [];
  for (const nowMs of [49, 50, 51, 99, 100, 101]) outcomes.push(await getAt(nowMs));
  expect(outcomes).toEqual(["hit", "asked", "hit", "hit", "asked", "asked"]);
});

test("ECR2: a refusal of the node does not count", async () => {
  const { requests, getAt } = createReads();
  await getAt(0);
  requests[0]?.reject(new Error("refused"));
  await setImmediate();
  expect(await getAt(1)).toBe("asked");
});

test("ECR3: once cache hits have used up their time slice, further hits wait for the next turn of the event loop", async () => {
  const { get, turn, getAt, answerLast } = createReads();
  await getAt(0);
  await answerLast();
  expect([await getAt(1), await getAt(1.2, false), await getAt(1.3, false)]).toEqual(["hit", "hit", "waits"]);
  const waiting = get();
  turn();
  expect(await waiting).toEqual({ appliedIndex: 1, revision: 1, entries: [] });
  expect(await getAt(1.4, false)).toBe("hit");
});
