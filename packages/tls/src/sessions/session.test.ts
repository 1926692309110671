import type { IncomingRequest, TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { frame, helloFrame } from "../testing/frames.ts";
import { DECIDER_ID, REMOTE_ID, ScriptedLink, openScript, startScript, type Script } from "../../test/scripted-link.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import { decodeWireError } from "../frames/wire-error.ts";
import { limits } from "../limits.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const PROMPT = { deadlineMs: 1_000 };
const NAME = frame(FRAME_KINDS.name, 0, utf8("/p"));

function goodbyeOf(script: Script): string | undefined {
  const last = script.link.takeFrames().at(-1);
  return last?.kind === "goodbye" ? decodeWireError(last.body)?.code : undefined;
}

describe("the handshake", () => {
  test("the side with the lower id sends accept, and the other one waits for it (TG1, TG2)", async () => {
    const decider = startScript({ peerId: REMOTE_ID });
    decider.link.feed(helloFrame());
    expect([decider.session.kind, decider.events]).toEqual(["open", [`connected ${REMOTE_ID}`]]);

    const nonDecider = startScript({ peerId: DECIDER_ID });
    nonDecider.link.feed(helloFrame());
    expect([nonDecider.session.kind, nonDecider.events]).toEqual(["greeted", []]);
    nonDecider.link.feed(frame(FRAME_KINDS.accept, 0));
    expect([nonDecider.session.kind, nonDecider.events]).toEqual(["open", [`connected ${DECIDER_ID}`]]);
  });

  test("another protocol version is answered with both versions, and the link closes", async () => {
    const script = startScript();
    script.link.feed(helloFrame(2));
    const last = script.link.takeFrames().at(-1);
    const error = decodeWireError(last?.body ?? new Uint8Array(0));
    expect([last?.kind, error?.code, { ...error?.details }]).toEqual([
      "goodbye",
      "unsupported",
      { version: 1, offered: 2 },
    ]);
    expect(script.link.isClosed).toBe(true);
    await script.clock.advance(60_000);
    expect(script.clock.pendingTimers).toBe(0);
  });

  test.each([
    ["traffic before the hello", NAME],
    ["an accept from the side that is not the decider", frame(FRAME_KINDS.accept, 0)],
    ["a ping before the hello", frame(FRAME_KINDS.ping, 1)],
    ["a malformed hello", frame(FRAME_KINDS.hello, 1, utf8("xx"))],
    ["an oversized hello", frame(FRAME_KINDS.hello, 1, new Uint8Array(5_000))],
    ["an HTTP request", utf8("GET / HTTP/1.1\r\n".repeat(9))],
  ])("%s ends the session with a goodbye", (_name, bytes) => {
    const script = startScript();
    script.link.feed(bytes);
    expect([script.session.kind, goodbyeOf(script), script.link.isClosed]).toEqual(["ended", "invalid_request", true]);
  });

  test("a silent link is closed after the handshake timeout (TG6)", async () => {
    const script = startScript();
    await script.clock.advance(4_999);
    expect(script.session.kind).toBe("greeting");
    await script.clock.advance(1);
    expect([script.session.kind, goodbyeOf(script)]).toEqual(["ended", "timeout"]);
  });

  test("a peer that the gate refuses gets `forbidden`, and the refusal is logged", () => {
    const script = startScript({ gate: { mayConnect: () => false, mayUse: () => true } });
    expect([goodbyeOf(script), script.logged.includes("refused")]).toEqual(["forbidden", true]);
  });

  test("a peer that the gate refuses gets no hello, after which it might take the session for open", () => {
    const script = startScript({ gate: { mayConnect: () => false, mayUse: () => true } });
    expect(script.link.takeFrames().map(({ kind }) => kind)).toEqual(["goodbye"]);
  });

  test("the number of handshakes with one peer is limited (TG6)", () => {
    const script = startScript({ limits: { handshakesPerPeerMax: 2, dialsPerPeerMax: 1 } });
    const adopt = () => script.sessions.adopt(new ScriptedLink(REMOTE_ID, false)) !== undefined;
    expect([adopt(), adopt()]).toEqual([true, false]);
  });

  test("when all places are taken, a new connection replaces the oldest incoming handshake (TG6)", () => {
    const script = startScript({ isDialer: true, limits: { handshakesMax: 3 } });
    const links = ["w", "x", "y", "z"].map((peerId) => new ScriptedLink(peerId, false));
    for (const link of links) expect(script.sessions.adopt(link)).toBeDefined();
    expect(links.map(({ isClosed }) => isClosed)).toEqual([true, true, false, false]);
    expect(script.session.kind).toBe("greeting");
  });

  test("an incoming connection does not replace a handshake that this side dialled (TG6)", () => {
    const script = startScript({ isDialer: true, limits: { handshakesMax: 1 } });
    expect(script.sessions.adopt(new ScriptedLink("w", false))).toBeUndefined();
    expect(script.session.kind).toBe("greeting");
  });
});

describe("two sessions with one peer", () => {
  const secondLink = (script: Script, isDialer: boolean, instance?: Uint8Array): ScriptedLink => {
    const link = new ScriptedLink(script.link.peerId, isDialer);
    script.sessions.adopt(link);
    link.feed(helloFrame(1, instance));
    return link;
  };

  test("the decider keeps the open session when two dials cross (TG4)", async () => {
    const script = await openScript({ isDialer: true });
    await script.clock.advance(1_000);
    const link = secondLink(script, false);
    expect(decodeWireError(link.takeFrames().at(-1)?.body ?? utf8(""))?.code).toBe("conflict");
    expect([script.session.kind, link.isClosed]).toEqual(["open", true]);
  });

  test.each([
    ["the peer has restarted", 100, false, Uint8Array.of(9, 9, 9, 9, 9, 9, 9, 9)],
    ["the old session is older than a crossing dial", 2_001, false, undefined],
    ["the same side has dialled again", 100, true, undefined],
  ])(
    "the new session replaces the old one, with both events, when %s (TG5)",
    async (_name, afterMs, isDialer, instance) => {
      const script = await openScript({ isDialer: true });
      await script.clock.advance(afterMs);
      const lost = script.session.traffic.request("/p", utf8(""), PROMPT).catch((error: unknown) => error);
      secondLink(script, isDialer, instance);
      expect([script.session.kind, goodbyeOf(script)]).toEqual(["ended", "conflict"]);
      expect(script.events).toEqual([`connected ${REMOTE_ID}`, `disconnected ${REMOTE_ID}`, `connected ${REMOTE_ID}`]);
      expect(await lost).toMatchObject({ code: "unavailable" });
    },
  );

  test("the other side uses the session that the decider accepts (TG3)", async () => {
    const script = await openScript({ peerId: DECIDER_ID, isDialer: true });
    const link = secondLink(script, false);
    expect(script.session.kind).toBe("open");
    link.feed(frame(FRAME_KINDS.accept, 0));
    expect([script.session.kind, script.sessions.connectedPeers]).toEqual(["ended", [DECIDER_ID]]);
  });
});

describe("an open session", () => {
  const onRequest = (request: IncomingRequest) => Promise.resolve(request.body);
  const onStream = (stream: TransportStream) => stream.end();
  const handlers = { "/p": { onRequest, onStream, onMessage: () => {} } };
  const huge = new Uint8Array(1_048_000);

  test.each([
    ["a second hello", [helloFrame()]],
    ["a response to no request (TC2)", [frame(FRAME_KINDS.response, 1)]],
    ["an error for no request (TC2)", [frame(FRAME_KINDS.error, 1, utf8("x"))]],
    ["a cancel of no request", [frame(FRAME_KINDS.cancel, 5)]],
    ["a request of a protocol without a name", [frame(FRAME_KINDS.request, 1, utf8(""), 3, 5)]],
    ["a request without a header", [NAME, frame(FRAME_KINDS.request, 1)]],
    ["names out of order", [frame(FRAME_KINDS.name, 1, utf8("/p"))]],
    ["a name that is not UTF-8", [frame(FRAME_KINDS.name, 0, Uint8Array.of(0xff))]],
    ["an empty name", [frame(FRAME_KINDS.name, 0)]],
    ["too many names", Array.from({ length: 65 }, (_, id) => frame(FRAME_KINDS.name, id, utf8(`/${id}`)))],
    ["a stream with an id of this side", [NAME, frame(FRAME_KINDS.open, 1, utf8(""), 0, 100)]],
    ["a repeated stream id", [NAME, ...[1, 2].map(() => frame(FRAME_KINDS.open, 2, utf8(""), 0, 100))]],
    ["a chunk of an unknown stream", [frame(FRAME_KINDS.chunk, 2)]],
    ["a malformed abort", [frame(FRAME_KINDS.abort, 2, utf8("x"))]],
    ["malformed credit", [frame(FRAME_KINDS.credit, 2, Uint8Array.of(0x80))]],
    ["a ping with a body", [frame(FRAME_KINDS.ping, 1, utf8("x"))]],
    ["an end with a body", [NAME, frame(FRAME_KINDS.open, 2, utf8(""), 0, 100), frame(FRAME_KINDS.end, 2, utf8("x"))]],
    [
      "an oversized message (TM2)",
      [NAME, ...Array.from({ length: 11 }, () => frame(FRAME_KINDS.messagePart, 0, huge))],
    ],
    [
      "more chunks than the window allows (TS1)",
      [
        NAME,
        frame(FRAME_KINDS.open, 2, utf8(""), 0, 9),
        ...Array.from({ length: 40 }, () => frame(FRAME_KINDS.chunkPart, 2, huge.subarray(0, 65_536))),
      ],
    ],
  ])("%s ends the session with a goodbye, and later frames are ignored (TF3)", async (_name, frames) => {
    let requests = 0;
    const counting = {
      "/p": { ...handlers["/p"], onRequest: (request: IncomingRequest) => ((requests += 1), onRequest(request)) },
    };
    const script = await openScript({ handlers: counting });
    script.link.feed(Buffer.concat([...frames, frame(FRAME_KINDS.request, 1, utf8("a"), 0, 1_000)]));
    expect([script.session.kind, requests, script.link.isClosed]).toEqual(["ended", 0, true]);
    expect(goodbyeOf(script)).toBe("invalid_request");
    expect(script.events.at(-1)).toBe(`disconnected ${REMOTE_ID}`);
  });

  test("an incomplete frame ends the session, even if single bytes still arrive (TL1)", async () => {
    const script = await openScript({ handlers });
    script.link.feed(Uint8Array.of(0xf0, 0x0f, 0x07));
    for (let second = 0; second < 12; second += 1) {
      script.link.feed(Uint8Array.of(0));
      await script.clock.advance(1_000);
    }
    expect([script.session.kind, goodbyeOf(script)]).toEqual(["ended", "timeout"]);
  });

  test("a message without its next fragment ends the session (TM2)", async () => {
    const script = await openScript({ handlers });
    script.link.feed(Buffer.concat([NAME, frame(FRAME_KINDS.messagePart, 0, utf8("abc"))]));
    await script.clock.advance(9_000);
    expect(script.session.kind).toBe("open");
    await script.clock.advance(3_000);
    expect([script.session.kind, goodbyeOf(script)]).toEqual(["ended", "timeout"]);
  });

  test("a silent peer gets a ping, and the session ends if it does not answer (TL2)", async () => {
    const script = await openScript();
    await script.clock.advance(limits.silenceMaxMs - limits.sessionTickMs);
    expect(script.link.takeFrames().some(({ kind }) => kind === "ping")).toBe(true);
    script.link.feed(frame(FRAME_KINDS.pong, 1));
    await script.clock.advance(limits.silenceMaxMs - limits.sessionTickMs);
    expect(script.session.kind).toBe("open");
    await script.clock.advance(3 * limits.sessionTickMs);
    expect([script.session.kind, goodbyeOf(script)]).toEqual(["ended", "unavailable"]);
  });

  test("after a relaxing ping, an idle session sends its own after 32 s, and ends 8 s later (TL7)", async () => {
    const script = await openScript();
    script.link.feed(frame(FRAME_KINDS.ping, 0));
    await script.clock.advance(32_000);
    expect(script.link.takeFrames().map(({ kind }) => kind)).toEqual(["pong"]);
    await script.clock.advance(8_000);
    expect(script.link.takeFrames().map(({ kind }) => kind)).toContain("ping");
    expect(script.session.kind).toBe("open");
    await script.clock.advance(1_000);
    expect(script.session.kind).toBe("ended");
  });

  test("with a request pending, a relaxed session detects a silent peer as fast as a normal session (TL7)", async () => {
    const script = await openScript();
    script.link.feed(frame(FRAME_KINDS.ping, 0));
    await script.clock.advance(10_000);
    const answer = script.session.traffic.request("/test/1", utf8("x"), { deadlineMs: 1_500 }).catch(() => "failed");
    await script.clock.advance(10_000);
    expect([await answer, script.session.kind]).toEqual(["failed", "ended"]);
  });

  test("an endpoint asks for fewer pings from its 257th session on, and once (TL7)", async () => {
    const script = await openScript();
    const relaxingPingsAfter = async (sessionCount: number) => {
      while (script.sessions.openCount < sessionCount) {
        const link = new ScriptedLink(`${script.link.peerId}${script.sessions.openCount}`, true);
        const session = script.sessions.adopt(link);
        link.feed(helloFrame());
        if (session?.isDecider === false) link.feed(frame(FRAME_KINDS.accept, 0));
      }
      await script.clock.advance(2 * limits.sessionTickMs);
      return script.link.takeFrames().filter(({ kind, id }) => kind === "ping" && id === 0).length;
    };
    expect([await relaxingPingsAfter(256), await relaxingPingsAfter(257)]).toEqual([0, 1]);
  });

  test("a peer that sends pings and reads no answers loses its session, with bounded memory (TQ4)", async () => {
    const limits = { bodyBytesMax: 100_000, outgoingBytesMax: 500_000, controlBytesMax: 100_000 };
    const script = await openScript({ handlers, limits });
    script.link.isWritable = false;
    script.link.feed(NAME);
    const flood = Buffer.concat(Array.from({ length: 10_000 }, () => frame(FRAME_KINDS.ping, 1)));
    let rounds = 0;
    while (script.session.kind === "open" && rounds < 1_000) {
      script.link.feed(flood);
      rounds += 1;
      await script.clock.advance(0);
    }
    expect(script.session.kind).toBe("ended");
    expect(goodbyeOf(script)).toBe("resource_exhausted");
  });

  test("a broken link rejects all calls in flight in the same instant (TL3)", async () => {
    const script = await openScript();
    const errors: unknown[] = [];
    script.session.traffic.request("/p", utf8(""), PROMPT).catch((error: unknown) => errors.push(error));
    script.session.traffic.openStream("/p", utf8(""), PROMPT).catch((error: unknown) => errors.push(error));
    script.link.lose();
    expect([script.events.at(-1), script.clock.pendingTimers]).toEqual([`disconnected ${REMOTE_ID}`, 0]);
    await Promise.resolve();
    await Promise.resolve();
    expect(errors.map((error) => error instanceof AspenError && error.code)).toEqual(["unavailable", "unavailable"]);
    await script.clock.advance(60_000);
    expect(script.clock.pendingTimers).toBe(0);
  });

  test("a response to a cancelled request is ignored (TC2)", async () => {
    const script = await openScript();
    const answer = script.session.traffic.request("/p", utf8(""), { deadlineMs: 5 }).catch(() => "cancelled");
    await script.clock.advance(10);
    script.link.feed(frame(FRAME_KINDS.response, 1, utf8("late")));
    expect([await answer, script.session.kind]).toEqual(["cancelled", "open"]);
  });

  test("the unsent rest of a cancelled request leaves the queue (TC3)", async () => {
    const script = await openScript();
    const controller = new AbortController();
    const options = { ...PROMPT, signal: controller.signal };
    const answer = script.session.traffic.request("/p", new Uint8Array(5_000_000), options).catch(() => "cancelled");
    script.clock.runNext();
    controller.abort();
    expect([await answer, script.session.traffic.load.queuedBytes < 100]).toEqual(["cancelled", true]);
    script.link.takeHex();
    await script.clock.advance(1);
    expect(script.link.takeFrames().map(({ kind }) => kind)).toEqual(["cancel"]);
  });

  test("the remaining fragments of a refused request are ignored (TC9)", async () => {
    const script = await openScript({ handlers, limits: { incomingBytesMax: 10_485_760, bodyBytesMax: 10_485_760 } });
    const parts = Array.from({ length: 9 }, () => frame(FRAME_KINDS.requestPart, 1, huge));
    script.link.feed(Buffer.concat([NAME, frame(FRAME_KINDS.requestPart, 1, utf8("a"), 0, 60_000), ...parts]));
    script.link.feed(frame(FRAME_KINDS.requestPart, 2, huge, 0, 60_000));
    script.link.feed(frame(FRAME_KINDS.request, 2, huge));
    script.link.feed(frame(FRAME_KINDS.cancel, 1));
    script.link.feed(frame(FRAME_KINDS.request, 1, huge));
    expect([script.session.kind, script.session.traffic.load.incomingBytes]).toEqual(["open", 0]);
  });

  test("too much credit ends the session before its sum is inexact", async () => {
    const script = await openScript({ handlers: { "/p": { onStream: () => new Promise<void>(() => {}) } } });
    script.link.feed(Buffer.concat([NAME, frame(FRAME_KINDS.open, 2, utf8(""), 0, 100)]));
    for (let index = 0; index < 20 && script.session.kind === "open"; index += 1) {
      script.link.feed(frame(FRAME_KINDS.credit, 2, undefined, 2 ** 49 - 1));
    }
    expect(script.session.kind).toBe("ended");
  });

  test("a flood of refused frames is logged once", async () => {
    const script = await openScript({ gate: { mayConnect: () => true, mayUse: () => false }, handlers });
    script.link.feed(NAME);
    for (let index = 0; index < 1_000; index += 1) script.link.feed(frame(FRAME_KINDS.message, 0));
    expect(script.logged.filter((line) => line === "refused")).toHaveLength(1);
  });
});
