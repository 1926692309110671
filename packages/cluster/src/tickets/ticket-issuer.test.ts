import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { ClusterSecret, decodeClientTicket } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../test/lone-consensus.ts";
import { Keyring } from "../secrets/keyring.ts";
import { MemorySecretStore } from "../secrets/secret-store.ts";
import { TicketIssuer } from "./ticket-issuer.ts";

test("a ticket names the current address of its node, before other addresses that the cluster has recorded", () => {
  const clock = createVirtualClock();
  const random = new SeededRandom(1);
  const { state } = new LoneConsensus(clock);
  const members = [
    { nodeId: 1, peerId: "peer-1", addresses: ["/old/1"] },
    { nodeId: 2, peerId: "peer-2", addresses: ["/recorded/2"] },
  ];
  const issuer = new TicketIssuer({
    identity: { nodeId: 1, peerId: "peer-1", storeId: "store", clusterId: "cluster" },
    keyring: new Keyring({ store: new MemorySecretStore(ClusterSecret.generate(random)), state }),
    directory: { members },
    transport: { addresses: ["/now/1"] },
    clock,
    random,
  });
  const text = issuer.issueClientTicket({ access: "read", keyPrefixes: [], ttlMs: undefined });
  const decoded = decodeClientTicket(text);
  const addresses = decoded.kind === "accepted" ? decoded.ticket.addresses : [];
  expect(addresses).toEqual(["/now/1", "/recorded/2", "/old/1"]);
});
