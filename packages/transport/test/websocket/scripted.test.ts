/** The backend of a page against a scripted node, with virtual time and the page's events. */
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { joinBytes } from "@aspenjs/runtime/internal";
import { describe, expect, test } from "vitest";
import { CLOSE_TIMEOUT_MS } from "@aspenjs/tls/internal";
import { ORIGIN_REFUSED_CODE } from "../../src/origins/allowed-origins.ts";
import { OFFLINE_PAUSE_MS, PAUSE_MS_MAX } from "../../src/websocket/dial-pauses.ts";
import type { PageScope } from "../../src/websocket/page-events.ts";
import { WebSocketBackend } from "../../src/websocket/web-socket-backend.ts";
import { BUFFERED_BYTES_FATAL, BUFFERED_BYTES_MAX, type Socket } from "../../src/websocket/web-socket-link.ts";
import { FIRST_WINDOW_BYTES, RECEIVE_WINDOW_BYTES } from "../../src/websocket/yamux-stream.ts";
import {
  ACK,
  credentialsOf,
  DATA,
  dataFrame,
  FIN,
  GO_AWAY,
  header,
  NODE,
  PAGE,
  PING,
  RESET,
  ScriptedSocket,
  SYN,
  WINDOW_UPDATE,
  type SentFrame,
} from "./scripted-node.ts";

const ADDRESS = `/dns4/node.example.org/tcp/443/tls/ws/p2p/${NODE.peerId}`;
const CHECK_MS = 1_600;

function createPage(beforeOpen = (): void => undefined) {
  const virtual = createVirtualClock();
  const device = { sleptMs: 0, timerMsMin: 0 };
  const clock = {
    ...virtual,
    wallMs: () => virtual.wallMs() + device.sleptMs,
    setTimer: (delayMs: number, callback: () => void) =>
      virtual.setTimer(Math.max(delayMs, device.timerMsMin), callback),
  };
  const window = new EventTarget();
  const document = Object.assign(new EventTarget(), { visibilityState: "visible" });
  const navigator = { onLine: true, connection: new EventTarget() };
  const scope = Object.assign(window, { origin: "https://app.example.org", document, navigator }) as PageScope;
  const sockets: ScriptedSocket[] = [];
  const backend = new WebSocketBackend({
    credentials: PAGE,
    gate: { mayConnect: () => true },
    clock,
    random: new SeededRandom(3),
    scope,
    openSocket: () => {
      beforeOpen();
      sockets.push(new ScriptedSocket());
      return sockets.at(-1) as unknown as Socket;
    },
  });
  void backend.start();
  const dial = (signal = new AbortController().signal) => {
    const count = sockets.length;
    const link = backend.dial(ADDRESS, NODE.peerId, signal);
    return { link, socket: sockets[count] as ScriptedSocket };
  };
  const connect = async (early?: Uint8Array) => {
    const { link: opening, socket } = dial();
    socket.accept(early);
    const link = await opening;
    const seen = { data: [] as number[], writable: 0, closed: 0 };
    link.attach({
      onData: (bytes) => seen.data.push(...bytes),
      onWritable: () => (seen.writable += 1),
      onClosed: () => (seen.closed += 1),
    });
    await virtual.advance(0);
    return { link, socket, seen };
  };
  /** Dials, and fails if a socket was opened. */
  const fail = async (): Promise<unknown> => {
    const { link, socket } = dial();
    (socket as ScriptedSocket | undefined)?.end();
    return link.catch((error: unknown) => error);
  };
  const emit = (type: string, source: EventTarget = window): void =>
    void source.dispatchEvent(Object.assign(new Event(type), { persisted: true }));
  return { clock: virtual, device, window, document, navigator, sockets, backend, dial, connect, fail, emit };
}

const dataBytes = (frames: readonly SentFrame[]): number =>
  frames.reduce((sum, { type, length }) => sum + (type === DATA ? length : 0), 0);

describe("the handshake", () => {
  const other = credentialsOf(9);

  test.each([
    ["another identity", other, "another identity answers at wss://node.example.org"],
    ["the expected node's proof for another Noise key", { ...other, payload: NODE.payload }, "has not proved"],
    ["no proof", { ...NODE, payload: new Uint8Array(0) }, "has not proved"],
  ])("TW1: a server with %s gets nothing after the first message", async (_, credentials, message) => {
    const { link, socket } = createPage().dial();
    socket.authenticate(credentials);
    await expect(link).rejects.toThrow(message);
    expect([socket.sent.length, socket.isClosed]).toEqual([0, true]);
  });

  test.each(["hello", Uint8Array.of(3, 0x6e, 0x61, 0x0a)])("a server that answers %j is refused", async (answer) => {
    const { link, socket } = createPage().dial();
    socket.open();
    socket.receive(answer);
    await expect(link).rejects.toThrow("not an Aspen node");
  });

  test("a refused origin is named, with the setting that allows it", async () => {
    const { link, socket } = createPage().dial();
    socket.open();
    socket.end(ORIGIN_REFUSED_CODE);
    const message = expect.stringMatching(/https:\/\/app\.example\.org.*allowed-origins/) as string;
    await expect(link).rejects.toMatchObject({ code: "forbidden", message });
  });

  test("a dial that was given up closes its socket, which cannot open a link later", async () => {
    const page = createPage();
    const controller = new AbortController();
    const { link, socket } = page.dial(controller.signal);
    const reason = new AspenError("timeout", "too late");
    controller.abort(reason);
    await expect(link).rejects.toBe(reason);
    expect([socket.isClosed, page.clock.pendingTimers]).toEqual([true, 0]);
  });
});

describe("an open link", () => {
  test("TW3: passes on data in order, from the handshake's last record on and in pieces of any length", async () => {
    const { socket, seen } = await createPage().connect(Uint8Array.of(1));
    const frames = joinBytes([dataFrame(Uint8Array.of(2, 3)), header(PING, SYN, 77), dataFrame(Uint8Array.of(4), FIN)]);
    const records = joinBytes([...frames].map((byte) => socket.seal(Uint8Array.of(byte))));
    for (const byte of records) socket.receive(Uint8Array.of(byte));
    expect(seen).toEqual({ data: [1, 2, 3, 4], writable: 0, closed: 1 });
    expect(socket.takeFrames()).toEqual([{ type: PING, flags: ACK, length: 77 }]);
  });

  test("TW2: ends at a record that was changed or left out, and passes on nothing of it", async () => {
    for (const spoil of [(first: Uint8Array) => first.with(15, (first[15] ?? 0) ^ 1), () => new Uint8Array(0)]) {
      const { socket, seen } = await createPage().connect();
      const first = spoil(socket.seal(dataFrame(Uint8Array.of(1, 2))));
      socket.receive(joinBytes([first, socket.seal(dataFrame(Uint8Array.of(3)))]));
      expect([seen.data, seen.closed, socket.isClosed]).toEqual([[], 1, true]);
    }
  });

  test.each([
    ["a frame above the window (TW3)", header(DATA, 0, RECEIVE_WINDOW_BYTES + 1)],
    ["another stream", header(WINDOW_UPDATE, SYN, 0, 2)],
    ["an unknown type", header(4, 0, 0)],
    ["another version", header(DATA, 0, 0).with(0, 1)],
    ["a reset", header(WINDOW_UPDATE, RESET, 0)],
    ["the end of the connection", header(GO_AWAY, 0, 0)],
  ])("ends at %s", async (_, frame) => {
    const { socket, seen } = await createPage().connect();
    socket.receive(socket.seal(joinBytes([frame, dataFrame(Uint8Array.of(1))])));
    socket.end();
    expect(seen).toEqual({ data: [], writable: 0, closed: 1 });
  });

  test("TW4: sends no more than the peer's window, and the rest before it closes", async () => {
    const { link, socket, seen } = await createPage().connect();
    expect(link.write(new Uint8Array(FIRST_WINDOW_BYTES))).toBe(false);
    const missingBytes = FIRST_WINDOW_BYTES - dataBytes(socket.takeFrames());
    expect(missingBytes, "the proposal of the protocol has used some").toBe(38);
    socket.receive(socket.seal(header(WINDOW_UPDATE, 0, 30)));
    expect([dataBytes(socket.takeFrames()), seen.writable]).toEqual([30, 0]);
    socket.receive(socket.seal(header(WINDOW_UPDATE, 0, 8)));
    expect([dataBytes(socket.takeFrames()), seen.writable]).toEqual([8, 1]);
    link.write(new Uint8Array(5));
    link.close();
    expect(socket.isClosed).toBe(false);
    socket.receive(socket.seal(header(WINDOW_UPDATE, 0, 5)));
    expect(socket.takeFrames().map(({ flags, length }) => [flags, length])).toEqual([
      [0, 5],
      [FIN, 0],
    ]);
    expect(socket.isClosed).toBe(true);
  });

  test("closes in time although the peer grants no window", async () => {
    const page = createPage();
    const { link, socket } = await page.connect();
    link.write(new Uint8Array(FIRST_WINDOW_BYTES));
    link.close();
    await page.clock.advance(CLOSE_TIMEOUT_MS);
    expect([socket.isClosed, page.clock.pendingTimers]).toEqual([true, 0]);
  });

  test("TW4: the writer waits while the socket's buffer is full, and a peer that only pings loses the link", async () => {
    const page = createPage();
    const { link, socket, seen } = await page.connect();
    socket.bufferedAmount = BUFFERED_BYTES_MAX;
    expect(link.write(Uint8Array.of(1))).toBe(false);
    await page.clock.advance(500);
    expect(seen.writable).toBe(0);
    socket.bufferedAmount = 0;
    await page.clock.advance(500);
    expect(seen.writable).toBe(1);
    socket.bufferedAmount = BUFFERED_BYTES_FATAL + 1;
    socket.receive(socket.seal(header(PING, SYN, 1)));
    expect(seen.closed).toBe(1);
  });
});

describe("sleep and changes of the network", () => {
  type Page = ReturnType<typeof createPage>;

  test.each<[string, (page: Page) => unknown]>([
    ["online", (page) => page.emit("online")],
    ["offline", (page) => page.emit("offline")],
    ["a change of the connection", (page) => page.emit("change", page.navigator.connection)],
    ["visibilitychange", (page) => page.emit("visibilitychange", page.document)],
    ["resume", (page) => page.emit("resume", page.document)],
    [
      "a sleep without any event",
      (page) => {
        page.device.sleptMs += 60_000;
        return page.clock.advance(1_000);
      },
    ],
  ])("TW5: after %s, a silent link ends and one that answers stays", async (_, wake) => {
    const page = createPage();
    const [dead, alive] = [await page.connect(), await page.connect()];
    await wake(page);
    expect(alive.socket.takeFrames()).toEqual([{ type: PING, flags: SYN, length: 0 }]);
    alive.socket.receive(alive.socket.seal(header(PING, ACK, 0)));
    await page.clock.advance(CHECK_MS);
    expect([dead.seen.closed, dead.socket.isClosed, alive.seen.closed]).toEqual([1, true, 0]);
  });

  test("TW5: timers that run once a minute do not end a link that answers", async () => {
    const page = createPage();
    page.device.timerMsMin = 60_000;
    const { socket, seen } = await page.connect();
    for (let minute = 0; minute < 10; minute += 1) {
      await page.clock.advance(60_000);
      for (const { length } of socket.takeFrames()) socket.receive(socket.seal(header(PING, ACK, length)));
    }
    expect(seen.closed).toBe(0);
  });

  test("TW7: an address that fails gets fewer sockets, and one at once when the page is visible again", async () => {
    const page = createPage();
    for (let turn = 0; turn < 100; turn += 1) {
      expect(await page.fail()).toMatchObject({ code: "unavailable" });
      await page.clock.advance(PAUSE_MS_MAX / 10);
    }
    expect(page.sockets.length).toBeGreaterThanOrEqual(10);
    expect(page.sockets.length).toBeLessThan(20);
    await page.fail();
    page.emit("visibilitychange", page.document);
    await page.connect();
  });

  test("TW7: offline, dials are rare; `online` ends the pause, and the dials on the old network", async () => {
    const page = createPage();
    page.navigator.onLine = false;
    await page.fail();
    await page.clock.advance(OFFLINE_PAUSE_MS / 2);
    expect([await page.fail(), page.sockets.length]).toMatchObject([{ message: "the device is offline" }, 1]);
    await page.clock.advance(OFFLINE_PAUSE_MS / 2);
    const hanging = page.dial();
    page.navigator.onLine = true;
    page.emit("online");
    await expect(hanging.link).rejects.toThrow("the network has changed");
    await page.connect();
  });

  test("TW8: a page in the back/forward cache has no socket, and dials again when it is shown", async () => {
    const page = createPage();
    const { socket, seen } = await page.connect();
    page.emit("pagehide");
    await page.fail();
    expect([socket.isClosed, seen.closed, page.sockets.length]).toEqual([true, 1, 1]);
    page.emit("pageshow");
    await page.connect();
  });

  test("`stop` leaves no socket and no timer", async () => {
    const page = createPage();
    await page.connect();
    const { link } = page.dial();
    page.emit("resume", page.document);
    await page.backend.stop();
    await expect(link).rejects.toMatchObject({ code: "shutting_down" });
    expect([page.sockets.map(({ isClosed }) => isClosed), page.clock.pendingTimers]).toEqual([[true, true], 0]);
  });
});

test.each([
  ["/dns4/node.example.org/tcp/7601/ws", "SecurityError", "proxy with TLS"],
  ["/dns4/node.example.org/tcp/443/tls/ws", "SecurityError", "Content-Security-Policy"],
  ["/ip4/127.0.0.1/tcp/25/ws", "SecurityError", "block its port"],
  ["/dns4/node.example.org/tcp/7601/ws", "SyntaxError", "(SyntaxError: no): check the address"],
])("the advice for %s fits a %s of the constructor", async (address, name, advice) => {
  const cause = new DOMException("no", name);
  const { backend, window } = createPage(() => {
    throw cause;
  });
  // A sandboxed frame has this origin, also in a page from HTTPS.
  Object.assign(window, { origin: "null" });
  const error = await backend.dial(address, undefined, new AbortController().signal).catch((thrown) => thrown);
  expect(error).toMatchObject({ code: "unsupported", message: expect.stringContaining(advice), cause });
  expect(error.message.includes("proxy")).toBe(advice.includes("proxy"));
});
