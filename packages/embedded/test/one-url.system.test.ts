import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import { connect as connectTcp, type AddressInfo } from "node:net";
import { connectClient } from "@aspenjs/client";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createClientTransport } from "@aspenjs/transport/client";
import { expect, onTestFinished, test } from "vitest";
import { connect, syncDocument } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

type Instance = Awaited<ReturnType<typeof openForTest>>;
const ports = { clock: createSystemClock(), random: createSystemRandom() };
const gate = { mayConnect: () => true, mayUse: () => true };
const PATIENT = { deadlineMs: 20_000 };

async function serve(choose: () => Instance | undefined): Promise<string> {
  const server = createServer().on("upgrade", (request, socket, head) => {
    const instance = request.url === "/app/aspen" ? choose() : undefined;
    if (instance === undefined) socket.destroy();
    // Twice, as after a module was loaded again.
    else for (const each of [instance, instance]) each.handleUpgrade(request, socket, head);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  // Ends only if `close` of each instance has ended its sockets.
  onTestFinished(() => server[Symbol.asyncDispose]());
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}/app/aspen`;
}

async function writeAsPage(instance: Instance, value: string): Promise<void> {
  const refusalOf = (address: string) =>
    address.includes("/ws/") ? undefined : new AspenError("unsupported", "not for a page");
  const transport = Object.assign(await createClientTransport({ gate }), { refusalOf });
  await transport.start();
  const ticket = await instance.issueTicket({ access: "write" });
  await using page = await connectClient({ ...ports, ...PATIENT, ticket, transport, ownsTransport: true });
  await page.put("key", value);
  expect(await page.get("key")).toBe(value);
}

async function peersOf(instance: Instance) {
  return decodeDocumentTicket(await instance.documents.open("notes").createTicket()).peers;
}

test("TO2: every node is reached at one URL, whichever instance the balancer sticks to", async () => {
  let chosen: Instance | undefined;
  const announce = await serve(() => chosen);
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const start = async (listen: string) =>
    openForTest({ directory: await scratchDirectory(), listen, peers, announce, secret: SECRET });
  const instances = await Promise.all(peers.map(start));
  for (chosen of instances) await writeAsPage(chosen, String(chosen.nodeId).padEnd(900_000));

  const program = await createClientTransport({ gate });
  await program.start();
  onTestFinished(() => program.stop());
  await instances[0].documents.create("notes");
  for (const { peerId, addresses } of await peersOf(instances[0])) {
    expect(addresses).toEqual([expect.stringMatching(/tcp\/\d+$/), expect.stringMatching(/app%2Faspen$/)]);
    expect(await program.connect(`${addresses[1]}/p2p/${peerId}`, PATIENT)).toBe(peerId);
  }
}, 120_000);

test("a lone node needs no port, also for a caller that only shares it, survives resets, and checks origins", async () => {
  const announce = await serve(() => guest);
  const options = { directory: await scratchDirectory(), shared: true };
  await openForTest({ ...options, announce, allowedOrigins: [] });
  const guest = await openForTest(options);
  for (let count = 0; count < 10; count += 1) {
    const socket = connectTcp(Number(new URL(announce).port), "127.0.0.1");
    const request = "GET /app/aspen HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n";
    socket.write(request, () => socket.resetAndDestroy());
    await once(socket, "close");
  }
  await writeAsPage(guest, "value");
  const foreign = new WebSocket(announce, { headers: { origin: "https://other.test" } });
  expect(await once(foreign, "close")).toMatchObject([{ code: 4_403 }]);
});

test("without a URL, or with wrong arguments, handleUpgrade says what to do", async () => {
  const url = await serve(() => instance);
  const instance = await openForTest({ directory: await scratchDirectory() });
  const warned = once(process, "warning");
  const request = get(url.replace("ws", "http"), { headers: { connection: "upgrade", upgrade: "websocket" } });
  const [response] = (await once(request, "response")) as IncomingMessage[];
  expect(response.resume().statusCode).toBe(503);
  expect(String(await warned)).toContain("announce:");
  expect(instance.handleUpgrade).toThrow('server.on("upgrade"');
});

test("tickets name no address that a node announced before its restart", async () => {
  const options = { directory: await scratchDirectory(), listen: "127.0.0.1:0" };
  const [former, present] = (await freePorts(2)).map((port) => `/ip4/127.0.0.1/tcp/${port}`);
  const first = await openForTest({ ...options, announce: [former, `${former}/ws`] });
  await first.documents.create("notes");
  await first.close();
  const announce = [present, `${present}/ws`];
  expect(await peersOf(await openForTest({ ...options, announce }))).toMatchObject([{ addresses: announce }]);
});

test("clients and replicas ask their functions again when no node of their tickets is behind the URL any more", async () => {
  const announce = await serve(() => instance);
  const start = async () => openForTest({ directory: await scratchDirectory(), announce, secret: SECRET });
  const [former, instance] = await Promise.all([start(), start()]);
  const outdated = [await former.issueTicket({ access: "write" })];
  const notes = createMemoryDocument({ ticket: await (await former.documents.ensure("notes")).createTicket() });
  await former.close();
  await using client = await connect(() => outdated.pop() ?? instance.issueTicket({ access: "write" }), PATIENT);
  await client.put("key", "value");
  expect(await instance.get("key")).toBe("value");
  await using sync = await syncDocument(notes, {
    ticket: async () => (await instance.documents.ensure("notes")).createTicket(),
  });
  await expect(sync.whenSynced()).rejects.toHaveProperty("details.reason", "deleted");
});
