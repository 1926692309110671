import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { mockFunction } from "../../../test/mock-function.ts";
import { ContentFetch } from "./content-fetch.ts";

const FAILURE = new AspenError("unavailable", "no member has it");

function setUp(fetch, view = { leader: 2 }) {
  const clock = createVirtualClock({ startMs: 9_000 });
  const stopping = new AbortController();
  const content = { fetch: mockFunction((options) => fetch(clock, options)) };
  const deps = { content, raft: { view }, clock, logger: SILENT_LOGGER, signal: stopping.signal };
  return { clock, content, stopping, fetching: new ContentFetch(deps) };
}

test.each([[[1_999]], [[2_000, 10]], [[9_000, 5_000, 100]], [[9_000, 5_000, 5_000]], [[3_000, 4_000]]])(
  "passes that take %j ms go on until one is short, or no shorter than the one before",
  async (passesMs) => {
    const left = [...passesMs];
    const { clock, content, fetching } = setUp((timers) => sleep(timers, left.shift() ?? 0));
    for (const mayFail of [false, true]) fetching.start({ mayFail });
    await clock.advance(passesMs.reduce((sum, passMs) => sum + passMs) - 1);
    expect(fetching.state.kind).toBe("fetching");
    await clock.advance(1);
    expect([fetching.state.kind, content.fetch.mock.calls.length]).toEqual(["complete", passesMs.length]);
  },
);

test.each([
  [true, 2, "failing"],
  [false, 2, "fetching"],
  [true, undefined, "fetching"],
])(
  "after ten failed fetches, a node reports failing only if it may fail and has a leader, and keeps trying (row %#)",
  async (mayFail, leader, kind) => {
    const { clock, content, fetching } = setUp(() => Promise.reject(FAILURE), { leader });
    fetching.start({ mayFail });
    // The pauses double from 50 ms up to a second.
    await clock.advance(50 + 100 + 200 + 400 + 800 + 4 * 1_000 - 1);
    expect([content.fetch.mock.calls.length, fetching.state.reason]).toEqual([
      9,
      expect.stringContaining(FAILURE.message),
    ]);
    await clock.advance(1);
    expect(fetching.state.kind).toBe(kind);
    await clock.advance(1_000);
    expect(fetching.state.kind).toBe(kind);
    content.fetch.mockResolvedValue();
    await clock.advance(1_000);
    expect(fetching.state.kind).toBe("complete");
  },
);

test("a fetch reports its progress roughly, and is not complete when the node stops it", async () => {
  const { clock, content, stopping, fetching } = setUp(async (timers, { onLeft, signal }) => {
    onLeft(1_234);
    await sleep(timers, 60_000, signal);
    throw FAILURE;
  });
  fetching.start({ mayFail: false });
  expect(fetching.state.reason).toMatch(/about 1000 large values/);
  stopping.abort();
  await clock.advance(5_000);
  expect([fetching.state.kind, content.fetch.mock.calls.length, clock.pendingTimers]).toEqual(["fetching", 1, 0]);
});

test("a fetch that has found nothing to fetch names neither large values nor documents", () => {
  const { fetching } = setUp((timers) => sleep(timers, 100));
  fetching.start({ mayFail: false });
  expect(fetching.state.reason).not.toMatch(/values|documents/);
});
