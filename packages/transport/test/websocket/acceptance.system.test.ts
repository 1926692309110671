/** The transport of a page, on the WebSocket of Node.js, against the listener of a node. */
import { describe, expect, onTestFinished, test } from "vitest";
import { generateIdentity } from "@aspenjs/tls/internal/system";
import {
  linkCases,
  messageCases,
  requestCases,
  streamCases,
  addressOf,
  OPEN_GATE,
  PROMPT,
  startEcho,
  type TransportHarness,
} from "@aspenjs/tls/internal/testing";
import { createPageTransport } from "../../src/websocket/create-page-transport.ts";
import { createLinkHarness } from "../libp2p/link-kinds.ts";

/** In these cases both endpoints listen. */
const NOT_FOR_PAGES = /^desired peers connect|whichever side dials/;

function createHarness(): TransportHarness {
  const nodes = createLinkHarness((port) => `/ip4/127.0.0.1/tcp/${port}/ws`);
  return {
    ...nodes,
    create: (name, options) =>
      name === "client" || name === "lonely"
        ? createPageTransport({ gate: OPEN_GATE, ...options })
        : nodes.create(name, options),
  };
}

describe("a page dials a node", () => {
  const cases = [...linkCases, ...requestCases, ...messageCases, ...streamCases];
  for (const { name, run } of cases.filter((each) => !NOT_FOR_PAGES.test(each.name))) {
    test(name, () => run(createHarness()));
  }
});

test("TW1: a page has the identity of its key, and connects only to the expected peer and past its gate", async () => {
  const [{ privateKey, peerId }, stranger] = [await generateIdentity(), await generateIdentity()];
  const asked: string[] = [];
  const gate = { ...OPEN_GATE, mayConnect: (id: string) => asked.push(id) > 0 };
  const node = await startEcho(createHarness(), "node", { gate });
  const page = await createPageTransport({ gate: OPEN_GATE, privateKey });
  const closed = await createPageTransport({ gate: { ...OPEN_GATE, mayConnect: () => false } });
  onTestFinished(async () => void (await Promise.all([page.stop(), closed.stop(), node.stop()])));
  await Promise.all([page.start(), closed.start()]);

  const wrong = addressOf(node).replace(node.localPeerId, stranger.peerId);
  await expect(page.connect(wrong, PROMPT)).rejects.toThrow("another identity");
  await expect(closed.connect(addressOf(node), PROMPT)).rejects.toMatchObject({ code: "forbidden" });
  expect(asked).toEqual([]);
  expect(await page.connect(addressOf(node), PROMPT)).toBe(node.localPeerId);
  expect([...new Set(asked)]).toEqual([peerId]);

  for (const damaged of [privateKey.subarray(1), privateKey.with(67, (privateKey[67] ?? 0) ^ 1)]) {
    const created = createPageTransport({ gate: OPEN_GATE, privateKey: damaged });
    await expect(created).rejects.toMatchObject({ code: "corrupt" });
  }
});
