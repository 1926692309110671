import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { frame, helloFrame } from "./testing/frames.ts";
import { DECIDER_ID, LOCAL_ID, OPEN_GATE, ScriptedLink } from "../test/scripted-link.ts";
import { CallingEndpoint } from "./calling-endpoint.ts";
import { Endpoint } from "./endpoint.ts";
import { FRAME_KINDS } from "./frames/frame-kind.ts";
import { decodeWireError } from "./frames/wire-error.ts";
import { limits } from "./limits.ts";

const PROMPT = { deadlineMs: 4_000 };
const BODY = Uint8Array.of(7);

test.each([
  ["an endpoint that only calls", CallingEndpoint],
  ["an endpoint without handlers", Endpoint],
])("%s refuses each call of its peer once, and keeps the session", async (_name, Kind) => {
  const clock = createVirtualClock();
  const link = new ScriptedLink(DECIDER_ID, true);
  const backend = {
    localPeerId: LOCAL_ID,
    addresses: [],
    start: () => Promise.resolve(),
    stop: () => Promise.resolve(),
    peerIdOf: () => undefined,
    dial: () => Promise.resolve(link),
  };
  const endpoint = new Kind(backend, { gate: OPEN_GATE, clock, random: new SeededRandom(1), limits });
  await endpoint.start();
  const connected = endpoint.connect("/node", PROMPT);
  await clock.advance(0);
  link.feed(helloFrame());
  link.feed(frame(FRAME_KINDS.accept, 0));
  await clock.settle(connected);
  await clock.advance(1);
  link.takeFrames();

  link.feed(frame(FRAME_KINDS.name, 0, new TextEncoder().encode("/example")));
  link.feed(frame(FRAME_KINDS.messagePart, 0, BODY));
  link.feed(frame(FRAME_KINDS.message, 0, BODY));
  link.feed(frame(FRAME_KINDS.request, 1, BODY, 0, 1_000));
  link.feed(frame(FRAME_KINDS.requestPart, 2, BODY, 0, 1_000));
  link.feed(frame(FRAME_KINDS.request, 2, BODY));
  link.feed(frame(FRAME_KINDS.cancel, 2));
  link.feed(frame(FRAME_KINDS.open, 2, BODY, 0, 1_000));
  link.feed(frame(FRAME_KINDS.end, 2));
  await clock.advance(1);
  expect(link.takeFrames().map(({ kind, id, body }) => [kind, id, decodeWireError(body)?.code])).toEqual([
    ["error", 1, "unsupported"],
    ["error", 2, "unsupported"],
    ["abort", 2, "unsupported"],
  ]);

  const answer = endpoint.request(DECIDER_ID, "/example", BODY, PROMPT);
  link.feed(frame(FRAME_KINDS.response, 1, BODY));
  expect([...(await answer)]).toEqual([7]);
  const unanswered = endpoint.request(DECIDER_ID, "/example", BODY, PROMPT).catch((error: unknown) => error);
  await endpoint.stop();
  expect(await unanswered).toMatchObject({ code: "shutting_down" });
});
