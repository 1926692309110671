/** The built `@aspenjs/discovery`, which contains libp2p, in a project that has only its published dependencies. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type * as Discovery from "@aspenjs/discovery";
import type * as Dht from "@aspenjs/discovery/libp2p";
import { PrivateDocumentGossip } from "@aspenjs/docs-crdt/gossipsub";
import type { FoundPeer } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { buildCode } from "../../../packaging/bundling/build-packages.ts";
import { publishedManifest } from "../../../packaging/bundling/published-manifest.ts";
import { readWorkspace } from "../../../support/helpers/workspace.ts";

const WAIT = { timeout: 60_000, interval: 100 };
const DOCUMENT = "ab".repeat(32);
const project = mkdtempSync(join(tmpdir(), "aspen-discovery-"));
const installed = join(project, "node_modules/@aspenjs/discovery");
const load = createRequire(join(project, "main.js"));
const common = { clusterId: "c1", clock: createSystemClock(), random: createSystemRandom(), logger: SILENT_LOGGER };

beforeAll(async () => {
  const target = readWorkspace().find(({ folder }) => folder === "packages/discovery");
  if (target === undefined) throw new Error("there is no package discovery");
  await buildCode(target, join(installed, "dist"));
  const manifest = publishedManifest(target.manifest);
  writeFileSync(join(installed, "package.json"), JSON.stringify(manifest));
  for (const name of Object.keys(manifest.dependencies ?? {})) {
    const link = join(project, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(realpathSync(join(target.directory, "node_modules", name)), link, "junction");
  }
});

afterAll(() => rmSync(project, { recursive: true }));

test("it installs no libp2p, has its licenses, and loads every entry point", () => {
  const { dependencies, exports } = load("@aspenjs/discovery/package.json") as Record<string, object>;
  expect(Object.keys(dependencies ?? {}).filter((name) => !name.startsWith("@aspenjs/"))).toEqual(["dns-packet"]);
  const licenses = readFileSync(join(installed, "dist/THIRD-PARTY-LICENSES.txt"), "utf8");
  for (const name of ["libp2p", "@libp2p/kad-dht", "@libp2p/mdns"]) expect(licenses).toContain(`\n${name} `);
  for (const entry of Object.keys(exports ?? {})) expect(load(`@aspenjs/discovery${entry.slice(1)}`)).not.toEqual({});
});

async function startNode(entrances: readonly string[]) {
  const { AnnouncementBook } = load("@aspenjs/discovery") as typeof Discovery;
  const { DhtDiscovery } = load("@aspenjs/discovery/libp2p") as typeof Dht;
  const { privateKey, peerId } = await generateIdentity();
  const gossip = new PrivateDocumentGossip(() => true);
  const dht = new DhtDiscovery({
    ...common,
    privateKey,
    entrances,
    networkKey: new Uint8Array(32).fill(7),
    listen: ["/ip4/127.0.0.1/tcp/0"],
    isGossipUsed: true,
    book: new AnnouncementBook(common),
    services: { documents: gossip.service },
  });
  onTestFinished(() => dht.stop());
  const found: FoundPeer[] = [];
  dht.setOwnAddresses(["/ip4/127.0.0.1/tcp/7600"]);
  await dht.start((peer) => found.push(peer));
  return { peerId, dht, gossip, found };
}

test("its DHT finds a peer, and runs a service from another copy of libp2p", async () => {
  const first = await startNode([]);
  const second = await startNode(first.dht.entrances);
  await expect.poll(() => second.found.map(({ peerId }) => peerId), WAIT).toContain(first.peerId);
  const received: [string, string | undefined][] = [];
  for (const { gossip } of [first, second]) {
    gossip.join(DOCUMENT, (message, from) => {
      received.push([Buffer.from(message).toString(), from]);
      return "known";
    });
  }
  const publish = () => {
    first.gossip.publish(DOCUMENT, Buffer.from("oak"));
    return received;
  };
  await expect.poll(publish, WAIT).toContainEqual(["oak", first.peerId]);
});
