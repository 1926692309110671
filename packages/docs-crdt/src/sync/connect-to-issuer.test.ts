import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { createMemoryDocument } from "../memory/create-memory-document.ts";
import { connectToIssuer } from "./connect-to-issuer.ts";
import { DocumentServer } from "./document-server.ts";
import { decodePeerMessage } from "./peer-message.ts";

/** The server of a peer that has this replica. */
function serverOf(localPeerId: string, document) {
  const server = new DocumentServer({
    localPeerId,
    documentFor: () => document,
    clock: createSystemClock(),
    onProof() {},
  });
  return (body: Uint8Array, peerId = "page") => server.respond({ peerId, body });
}

/** A replica whose ticket names the peer `old`, at an address where the peer `new` responds. */
async function dial(issuer, respond: (body: Uint8Array) => Promise<Uint8Array>) {
  const copy = createMemoryDocument({ ticket: issuer.createTicket() });
  await copy.put("private", "value");
  const sent: Uint8Array[] = [];
  const transport = {
    localPeerId: "page",
    connectedPeers: [] as string[],
    async connect(address: string) {
      if (!address.endsWith("/p2p/new")) {
        throw new AspenError("unavailable", "other", { details: { answeredBy: "new" } });
      }
      transport.connectedPeers = ["new"];
      return "new";
    },
    disconnect: async () => void (transport.connectedPeers = []),
    request: (_peerId, _protocol, body) => (sent.push(body), respond(body)),
  };
  const peer = { peerId: "old", addresses: ["/ip4/127.0.0.1/tcp/1"] };
  const outcome = await connectToIssuer(transport, (use) => use(copy.replica), peer, 1_000).catch((error) => error);
  return { outcome, sent: sent.map(decodePeerMessage), connected: transport.connectedPeers };
}

test("DY9: a peer with the document's key takes the place of the ticket's peer", async () => {
  const issuer = createMemoryDocument();
  expect(await dial(issuer, serverOf("new", issuer))).toMatchObject({ outcome: "new", connected: ["new"] });
});

test.each([
  ["has another ticket", (issuer) => serverOf("new", createMemoryDocument({ ticket: issuer.createTicket() }))],
  ["relays the request to the issuer", (issuer) => (body) => serverOf("issuer", issuer)(body, "new")],
  ["says that the ticket was revoked", () => () => Promise.reject(new AspenError("forbidden", "revoked"))],
  ["sends other bytes", () => async () => Uint8Array.of(1, 2, 3)],
])("DY9: a peer that %s gets no entries, and is disconnected", async (_, impostorOf) => {
  const issuer = createMemoryDocument();
  const { outcome, sent, connected } = await dial(issuer, impostorOf(issuer));
  expect(outcome).toMatchObject({ code: "unavailable", details: { answeredBy: "new", reason: "unproven" } });
  expect(sent.map(({ message }) => message)).toEqual([{ entries: [], parts: [] }]);
  expect(connected).toEqual([]);
});
