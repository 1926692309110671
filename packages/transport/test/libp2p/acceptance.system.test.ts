/**
 * All acceptance cases over TCP, and over the other kinds of links those cases that depend on the link. The search in
 * `link-kinds.search.test.ts` runs all cases over all kinds.
 */
import { afterAll, beforeAll, describe, test } from "vitest";
import type { Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { linkCases, transportCases, OPEN_GATE } from "@aspenjs/tls/internal/testing";
import { LINK_KINDS, createLinkHarness, createRelayHarness } from "./link-kinds.ts";

describe.each(Object.entries(LINK_KINDS))("the libp2p transport over %s", (kind, addressAt) => {
  for (const { name, run } of kind === "TCP" ? transportCases : linkCases) {
    test(name, () => run(createLinkHarness(addressAt)));
  }
});

describe("the libp2p transport through a relay", () => {
  let relay: Endpoint;

  beforeAll(async () => {
    relay = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate: OPEN_GATE, isRelay: true });
    await relay.start();
  });

  afterAll(() => relay.stop());

  for (const { name, run } of linkCases) test(name, () => run(createRelayHarness(relay)));
});
