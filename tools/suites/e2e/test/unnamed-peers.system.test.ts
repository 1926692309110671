/** A peer at an address of a ticket that the ticket does not name: a member is accepted, and an impostor gains nothing. */
import { join } from "node:path";
import { connect, open } from "@aspenjs/embedded";
import {
  clientTicketBytes,
  ClusterSecret,
  decodeClientTicket,
  encodeClientTicket,
  PROTOCOL_IDS,
} from "@aspenjs/protocol";
import { readSignedTicket } from "@aspenjs/protocol/internal";
import { createLibp2pTransport, generateIdentity } from "@aspenjs/transport/libp2p";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder } from "../../../../apps/node/test/node-program.ts";
import { connectToDirectory } from "../../../../packages/client/src/system/connect-to-directory.ts";
import { createPageTransport } from "../../../../packages/transport/src/websocket/create-page-transport.ts";

vi.setConfig({ testTimeout: 240_000 });
const PATIENT = { timeout: 60_000, interval: 200 };
const SECRET = "5e".repeat(32);
const SLOW = { deadlineMs: 60_000 };
const GATE = { mayConnect: () => true, mayUse: () => true };

function claimsOf(ticket: string) {
  const decoded = decodeClientTicket(ticket);
  if (decoded.kind === "refused") throw new Error(decoded.reason);
  return decoded.ticket;
}

/** Signs the ticket again with other addresses. */
function withAddresses(ticket: string, addresses: readonly string[]): string {
  return encodeClientTicket({ ...claimsOf(ticket), addresses }, ClusterSecret.parse(SECRET).ticketKey());
}

async function readWith(ticket: string, options: Parameters<typeof connect>[1] = {}): Promise<unknown> {
  await using client = await connect(ticket, { ...SLOW, ...options });
  return await client.get("shop/greeting");
}

async function startLoneNode(secret: string, listen = ["127.0.0.1:0"]) {
  const { root } = await createProgramFolder();
  const lines: string[] = [];
  const logger = { log: (_level: string, message: string) => void lines.push(message), child: () => logger };
  const directory = join(root, "data");
  const aspen = await open({ directory, listen, secret, logger, ...SLOW });
  onTestFinished(() => aspen.close());
  await aspen.put("shop/greeting", "hello");
  const ticket = await aspen.issueTicket({ access: "admin" });
  return { lines, ticket, directory, address: claimsOf(ticket).addresses[0] ?? "" };
}

test("a member that the ticket does not name is accepted over TCP, WebSockets and QUIC", async () => {
  const listen = ["tcp/0", "tcp/0/ws", "udp/0/quic-v1"].map((rest) => `/ip4/127.0.0.1/${rest}`);
  const { ticket } = await startLoneNode(SECRET, listen);
  const { peerId: gone } = await generateIdentity();
  const addresses = claimsOf(ticket).addresses.map((address) => address.replace(/[^/]+$/, gone));
  expect(addresses).toHaveLength(3);
  for (const address of addresses) expect(await readWith(withAddresses(ticket, [address])), address).toBe("hello");
  expect(await readWith(withAddresses(ticket, addresses), { transport: createPageTransport })).toBe("hello");
});

const UNPROVEN = { code: "unavailable", cause: { details: { reason: "unproven" } } };

test("an impostor that relays everything to a member gets only the claims of the ticket", async () => {
  const member = await startLoneNode(SECRET);
  const impostor = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate: GATE });
  const received: { protocol: string; body: Buffer }[] = [];
  let relayedCount = 0;
  for (const protocol of [PROTOCOL_IDS.admission, PROTOCOL_IDS.client]) {
    impostor.handle(protocol, {
      onRequest: async ({ body }) => {
        received.push({ protocol, body: Buffer.from(body) });
        const response = await impostor.request(await impostor.connect(member.address, SLOW), protocol, body, SLOW);
        received.push({ protocol, body: Buffer.from(response) });
        relayedCount += 1;
        return response;
      },
    });
  }
  await impostor.start();
  onTestFinished(() => impostor.stop());
  const { peerId: gone } = await generateIdentity();
  const ticket = withAddresses(
    member.ticket,
    impostor.addresses.map((address) => address.replace(/[^/]+$/, gone)),
  );

  await vi.waitFor(async () => {
    await expect(readWith(ticket, { deadlineMs: 1_000 })).rejects.toMatchObject(UNPROVEN);
    expect(relayedCount).toBeGreaterThan(0);
  }, PATIENT);
  expect(received.filter(({ protocol }) => protocol !== PROTOCOL_IDS.admission)).toEqual([]);
  const binary = clientTicketBytes(ticket);
  const signed = binary.kind === "bytes" ? readSignedTicket(binary.bytes) : binary;
  if (signed.kind === "refused") throw new Error(signed.reason);
  expect(received.filter(({ body }) => body.includes(Buffer.from(signed.ticket.signature)))).toEqual([]);
});

test("a node of another cluster at the address of a member, or at an endpoint, is not sent the ticket", async () => {
  const [own, other] = await Promise.all([startLoneNode(SECRET), startLoneNode("6f".repeat(32))]);
  const ticket = withAddresses(own.ticket, [other.address.replace(/[^/]+$/, own.address.split("/").at(-1) ?? "")]);
  await vi.waitFor(() => expect(readWith(ticket, { deadlineMs: 1_000 })).rejects.toMatchObject(UNPROVEN), PATIENT);
  const SEEN = "a client's ticket was refused";
  expect(other.lines).not.toContain(SEEN);

  const bare = other.address.replace(/\/p2p\/[^/]+$/, "");
  const refusal = { code: "unauthorized", message: expect.stringContaining("it was not sent the ticket") };
  for (const endpoint of [other.address, bare]) {
    await expect(readWith(own.ticket, { endpoint })).rejects.toMatchObject(refusal);
  }
  await expect(readWith(withAddresses(own.ticket, [bare]))).rejects.toMatchObject(refusal);
  expect(await readWith(own.ticket, { nearest: bare })).toBe("hello");
  const throughNode = connectToDirectory(own.directory, { endpoint: other.address, deadlineMs: 1_000 });
  await expect(throughNode).rejects.toMatchObject({ code: "unavailable" });
  expect(other.lines).not.toContain(SEEN);

  // This shows that the node logs a ticket that it is sent.
  await expect(readWith(withAddresses(own.ticket, [other.address]))).rejects.toMatchObject({ code: "unauthorized" });
  await expect.poll(() => other.lines, PATIENT).toContain(SEEN);
});
