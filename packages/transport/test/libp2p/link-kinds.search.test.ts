/** Runs acceptance cases over kinds of links that the seed selects. */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { transportCases, OPEN_GATE } from "@aspenjs/tls/internal/testing";
import { LINK_KINDS, createLinkHarness, createRelayHarness } from "./link-kinds.ts";

test("every acceptance case passes over every kind of link", async () => {
  const relay = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate: OPEN_GATE, isRelay: true });
  await relay.start();
  const harnesses = [
    ...Object.values(LINK_KINDS).map((addressAt) => () => createLinkHarness(addressAt)),
    () => createRelayHarness(relay),
  ];
  await searchSeeds(async (seed) => {
    const random = new SeededRandom(seed);
    const { name, run } = random.pick(transportCases);
    const createHarness = random.pick(harnesses);
    await run(createHarness()).catch((cause: unknown) => {
      throw new Error(`${name}, over kind ${harnesses.indexOf(createHarness)} of links`, { cause });
    });
  });
  await relay.stop();
});
