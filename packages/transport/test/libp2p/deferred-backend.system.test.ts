import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Endpoint } from "@aspenjs/tls/internal";
import { createClientTransport } from "../../src/client/create-client-transport.ts";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { DeferredBackend } from "../../src/client/deferred-backend.ts";
import { OPEN_GATE, PROMPT } from "@aspenjs/tls/internal/testing";

let server: Endpoint;

beforeAll(async () => {
  server = await createLibp2pTransport({
    listen: ["/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws"],
    gate: OPEN_GATE,
  });
  await server.start();
});

afterAll(() => server.stop());

/** Dials from a process of its own. @returns the number of modules of libp2p that it has loaded */
async function modulesToDial(address = ""): Promise<number> {
  const program = fileURLToPath(new URL("../programs/dial.ts", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, ["--conditions=@aspenjs/source", program, address]);
  return Number(stdout);
}

test("a client loads libp2p for addresses that need it, and for no others", async () => {
  const [direct, webSocket] = server.addresses;
  const [forDirect, forWebSocket] = await Promise.all([modulesToDial(direct), modulesToDial(webSocket)]);
  expect(forDirect).toBe(0);
  expect(forWebSocket).toBeGreaterThan(100);
});

test.each([
  ["here", "invalid_request"],
  ["/ip4/127.0.0.1/udp/1", "unavailable"],
])("a client that dials %s gets %s", async (address, code) => {
  const client = await createClientTransport({ gate: OPEN_GATE });
  await client.start();
  await expect(client.connect(address, PROMPT)).rejects.toMatchObject({ code });
  await client.stop();
});

test("a backend that cannot be loaded refuses the dial and can be stopped", async () => {
  const backend = new DeferredBackend("peer-1", () => Promise.reject(new Error("the file is missing")));
  const dialled = backend.dial("/ip4/127.0.0.1/tcp/1/ws", undefined, new AbortController().signal);
  await expect(dialled).rejects.toMatchObject({ code: "unavailable", cause: new Error("the file is missing") });
  await backend.stop();
});
