/** The sources reach libp2p, so these tests use the build. `pnpm check-packages` installs it, and checks its types. */
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as Core from "@aspenjs/client/core";
import * as full from "@aspenjs/client/libp2p";
import { openDefaultNode } from "@aspenjs/cluster/default";
import { ClusterSecret } from "@aspenjs/protocol";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { bundleLightClient } from "../../../../packaging/bundling/light-client.ts";
import { inSpan, recordSpans } from "../tracing/recorder.ts";

const directory = mkdtempSync(join(tmpdir(), "aspen-light-"));
writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
await bundleLightClient(directory);
const light = createRequire(import.meta.url)(join(directory, "index.js")) as typeof full;

const node = await openDefaultNode({
  dataDirectory: join(directory, "node"),
  secret: ClusterSecret.generate(createSystemRandom()),
  listen: ["/ip4/127.0.0.1/tcp/0/ws", "/ip4/127.0.0.1/tcp/0"],
});
await node.start();
await node.controller.init([node.record]);
const ticket = node.issueTicket({ access: "write" });
const webSocket = node.record.addresses.find((address) => address.includes("/ws")) ?? "";

afterAll(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

test("it has the exports of the full client, and the licences of what it contains", () => {
  expect(Object.keys(light).toSorted()).toEqual(Object.keys(full).toSorted());
  expect(readFileSync(join(directory, "THIRD-PARTY-LICENSES.txt"), "utf8")).toMatch(/^@noble\/hashes /m);
});

test("its entry core has a client with namespaces and without primitives", async () => {
  const core = createRequire(import.meta.url)(join(directory, "core.js")) as typeof Core;
  expect(Object.keys(core).toSorted()).toEqual(["AspenError", "connect"]);
  const client = await core.connect(ticket);
  onTestFinished(() => client.close());
  await client.namespace("core").put("a", "b");
  expect(await client.get("core/a")).toBe("b");
  expect(client).not.toHaveProperty("lock");
});

test("it makes spans in the program's SDK", async () => {
  using recorder = recordSpans();
  await using client = light.connectLazily(ticket, { tracing: true });
  await inSpan("request", () => client.get("a"));
  expect(recorder.paths()).toEqual(["request", "request > get"]);
});

test("logs show an error under the name of its class", () => {
  expect(light.AspenError.name).toBe("AspenError");
});

test("its files have names without hashes, which say something in a stack trace", () => {
  expect(readdirSync(directory).filter((name) => /-[A-Z\d]{8}\.js$/.test(name))).toEqual([]);
});

test("each copy of AspenError knows the errors of the other", async () => {
  expect(light.AspenError).not.toBe(full.AspenError);
  await expect(light.connect("no ticket")).rejects.toBeInstanceOf(full.AspenError);
  expect(light.AspenError.isCode(new full.AspenError("conflict", "taken"), "conflict")).toBe(true);
});

test("it skips an address that needs libp2p when the ticket has another", async () => {
  const client = await light.connect(ticket);
  onTestFinished(() => client.close());
  await client.put("a", "b");
  expect(await client.get("a")).toBe("b");
});

test.each([
  ["WebSockets", webSocket],
  ["QUIC", "/ip4/127.0.0.1/udp/7600/quic-v1"],
  ["a relay", `${webSocket.split("/ws")[0]}/p2p/${node.record.peerId}/p2p-circuit/p2p/${node.record.peerId}`],
])("with only %s it fails before the deadline, and names the full package", async (_, endpoint) => {
  await expect(light.connect(ticket, { endpoint, deadlineMs: 600_000 })).rejects.toMatchObject({
    code: "unsupported",
    message: expect.stringMatching(/needs libp2p.*"aspen"/),
  });
});

test("after a failed handshake it tries again, and says what may be wrong", async () => {
  const controller = new AbortController();
  const errors: unknown[] = [];
  const server = createServer((socket) =>
    socket
      .on("error", () => {})
      .end("\u0013/multistream/1.0.0\n")
      .resume(),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const endpoint = `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`;
  const log = (_level: string, _message: string, fields?: Readonly<Record<string, unknown>>): void => {
    if (fields?.["address"] === endpoint && errors.push(fields["error"]) === 2) controller.abort();
  };
  const options = { endpoint, deadlineMs: 600_000, signal: controller.signal };
  await expect(light.connect(ticket, { ...options, logger: { ...SILENT_LOGGER, log } })).rejects.toThrow();
  expect(errors).toHaveLength(2);
  expect(String(errors[0])).toMatch(/TLS handshake failed.*too old/);
});
