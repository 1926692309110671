import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, test } from "vitest";
import { PeerDirectory } from "../../../core/network/peer-directory.ts";
import { DocumentPeers } from "./document-peers.ts";

test("DP1: a peer whose connection ended with its last response does not count as connected", async () => {
  const clock = createVirtualClock();
  const random = new SeededRandom(1);
  const gate = { mayConnect: () => true, mayUse: () => true };
  const network = createMemoryNetwork({ clock, random });
  const [transport, other] = ["a", "b"].map((name) => network.createTransport(name, { gate }));
  if (transport === undefined || other === undefined) throw new Error("two endpoints");
  await Promise.all([transport.start(), other.start()]);
  const peers = new DocumentPeers({
    transport,
    directory: new PeerDirectory(),
    peers: { listFeatures: () => Promise.resolve([]) },
    clock,
    random,
    logger: SILENT_LOGGER,
    onReader: () => {},
  });
  await clock.settle(transport.connect(network.addressOf("b"), { deadlineMs: 1_000 }));
  peers.noteReader("b", "document");
  expect(peers.outsidersOf("document")).toEqual(["b"]);
  await clock.settle(transport.disconnect("b"));
  peers.noteReader("b", "document");
  expect(peers.outsidersOf("document")).toEqual([]);
  expect(peers.mayAsk("b", "document")).toBe(false);
});
