/** Nodes that also listen for pages, as the clients on Node.js see them. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type AddressInfo, type Server } from "node:net";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { decodeClientTicket } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { P256_IDENTITY } from "../../../support/helpers/certificates.ts";
import { buildPrograms } from "../../../support/test-runner/bundle-programs.ts";
import { freePort } from "../../../support/helpers/free-ports.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const PRINT_LOADED = fileURLToPath(new URL("programs/print-loaded-modules.ts", import.meta.url));
/** Only the code of libp2p has this text. The names of its files would not do, because the build chooses them. */
const LIBP2P_GREETING = "/multistream/1.0.0";
const WAIT = { timeout: 60_000, interval: 100 };
const ANY_WEB_SOCKET = ["--listen", "/ip4/127.0.0.1/tcp/0/ws"];

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function addressesOf(ticket: string): readonly string[] {
  const decoded = decodeClientTicket(ticket);
  return decoded.kind === "accepted" ? decoded.ticket.addresses : [];
}

/** Ends TLS, and accepts connections also while its node is down. */
function createProxy(nodePort: number): Server {
  return createTlsServer(P256_IDENTITY, (outer) => {
    const inner = connect(nodePort, "127.0.0.1").on("error", () => outer.end("HTTP/1.1 502 Bad Gateway\r\n\r\n"));
    outer.on("error", () => {}).on("close", () => inner.destroy());
    outer.pipe(inner).pipe(outer);
  });
}

describe("nodes behind proxies with TLS", () => {
  const proxies: Server[] = [];
  let cluster: ProcessCluster;
  let ticket: string;

  beforeAll(async () => {
    cluster = await ProcessCluster.create();
    for (const nodeId of [1, 2, 3]) {
      const tcpPort = await freePort();
      const webSocketPort = await freePort();
      const proxy = createProxy(webSocketPort);
      proxies.push(proxy);
      const tcp = `/ip4/127.0.0.1/tcp/${tcpPort}`;
      const announce = ["--announce", `/dns4/localhost/tcp/${await listen(proxy)}/tls/ws`, tcp];
      await cluster.startNode(nodeId, ["--listen", tcp, `/ip4/127.0.0.1/tcp/${webSocketPort}/ws`, ...announce]);
    }
    const client = await cluster.connect({ endpoint: cluster.node(1).address, deadlineMs: 60_000 });
    await client.cluster.init([1, 2].map((nodeId) => cluster.node(nodeId).record));
    const admin = await cluster.connect({ deadlineMs: 60_000, ticket: cluster.ticket([cluster.node(1).address]) });
    await admin.cluster.addLearner(cluster.node(3).record);
    await vi.waitUntil(async () => {
      ticket = await admin.issueTicket({ access: "admin" });
      return addressesOf(ticket).length === 6;
    }, WAIT);
  }, 180_000);

  afterAll(async () => {
    await cluster?.close();
    for (const proxy of proxies) proxy.close();
  }, 60_000);

  /** The certificate of the proxies is signed by no authority. */
  async function aspen(withTicket: string, ...words: readonly string[]) {
    const main = join(await buildPrograms(), "node_modules/@aspenjs/cli/dist/main.cjs");
    const env = { ASPEN_TICKET: withTicket, XDG_CACHE_HOME: cluster.directory, NODE_TLS_REJECT_UNAUTHORIZED: "0" };
    const command = ["--no-warnings", "--require", PRINT_LOADED, main, ...words];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, command, { env });
    const { files } = JSON.parse(stderr.slice(stderr.indexOf('{"builtin"'))) as { readonly files: readonly string[] };
    return { stdout, hasLoadedLibp2p: files.some((path) => readFileSync(path, "utf8").includes(LIBP2P_GREETING)) };
  }

  test("a ticket names the proxy of every member last, and works with these addresses alone", async () => {
    const secure = addressesOf(ticket).slice(3);
    expect(secure).toEqual([1, 2, 3].map((nodeId) => cluster.node(nodeId).record.addresses[1]));
    expect(secure.join()).toMatch(/^(\/dns4\/localhost\/tcp\/\d+\/tls\/ws\/p2p\/\w+,?){3}$/);
    expect(await aspen(cluster.ticket(secure), "kv", "put", "a", "1")).toMatchObject({ hasLoadedLibp2p: true });
  });

  test("TD7: commands do not load libp2p, even while a node is down", async () => {
    await cluster.node(3).kill();
    const withDownNode = cluster.ticket([cluster.node(1).address, ...cluster.node(3).record.addresses]);
    for (const used of [ticket, ticket, ticket, withDownNode]) {
      expect(await aspen(used, "kv", "get", "a", "-o", "raw")).toEqual({ stdout: "1", hasLoadedLibp2p: false });
    }
    const status = await aspen(ticket, "cluster", "status");
    expect(status).toEqual({ stdout: expect.stringContaining("leader"), hasLoadedLibp2p: false });
  });
});

test("300 clients connect over WebSockets from one address at once, up to clients-max", async () => {
  const cluster = await ProcessCluster.create();
  onTestFinished(() => cluster.close());
  const node = await cluster.startNode(1, [...ANY_WEB_SOCKET, "--clients-max", "320"]);
  const founder = await cluster.connect({ deadlineMs: 60_000 });
  await founder.cluster.init([node.record]);
  const ticket = await founder.issueTicket({ access: "read", ttlMs: 600_000 });
  const options = { ticket, endpoint: node.record.addresses[1] ?? "", deadlineMs: 120_000 };
  const outcomes = await Promise.allSettled(Array.from({ length: 300 }, () => cluster.connect(options)));
  const refusals = outcomes.flatMap((outcome): unknown[] => (outcome.status === "rejected" ? [outcome.reason] : []));
  // One ticket gets nine tenths of the places.
  expect(refusals.map((error) => (error instanceof AspenError ? error.details["setting"] : error))).toEqual(
    Array.from({ length: 12 }, () => "clients-max"),
  );
});
