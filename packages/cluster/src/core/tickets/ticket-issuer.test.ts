import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { ClusterSecret, decodeClientTicket } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { PeerDirectory } from "../network/peer-directory.ts";
import { Keyring } from "../secrets/keyring.ts";
import { MemorySecretStore } from "../secrets/secret-store.ts";
import { TicketIssuer } from "./ticket-issuer.ts";

test("a ticket names current addresses before recorded ones, and voters before learners", () => {
  const clock = createVirtualClock();
  const random = new SeededRandom(1);
  const { state } = new LoneConsensus(clock);
  const nodes = [
    { nodeId: 1, peerId: "peer-1", addresses: ["/old/1"] },
    { nodeId: 2, peerId: "peer-2", addresses: ["/recorded/2"] },
    { nodeId: 3, peerId: "peer-3", addresses: ["/old/3"] },
  ];
  const directory = new PeerDirectory();
  directory.update({ nodes, voters: [1, 3], outgoingVoters: [], learners: [2] });
  directory.noteDescribed({ peerId: "peer-3", addresses: ["/now/3"] });
  const issuer = new TicketIssuer({
    identity: { nodeId: 1, peerId: "peer-1", storeId: "store", clusterId: "cluster" },
    keyring: new Keyring({ store: new MemorySecretStore(ClusterSecret.generate(random)), state }),
    foundingId: { value: "f1".repeat(16) },
    directory,
    transport: { localPeerId: "peer-1", addresses: ["/now/1"] },
    clock,
    random,
  });
  const text = issuer.issueClientTicket({ access: "read", keyPrefixes: [], ttlMs: undefined });
  const decoded = decodeClientTicket(text);
  const addresses = decoded.kind === "accepted" ? decoded.ticket.addresses : [];
  expect(addresses).toEqual(["/now/1", "/now/3", "/recorded/2", "/old/1", "/old/3"]);
});
