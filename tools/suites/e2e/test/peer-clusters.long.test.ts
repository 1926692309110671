/** One cluster imports the keys that another one exports, over links that break, while the exporter is killed. */
import type { AspenClient } from "@aspenjs/client";
import { afterEach, expect, test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import { FlappingProxy } from "../src/flapping-proxy.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const KEYS = 10_000;
const UPDATES = KEYS / 10;
const DELETIONS = KEYS / 20;
const BATCH = 1_000;
/** Changes that are under way at a time. */
const TOGETHER = 10;
const FLAP_MS = 700;
const DEADLINE = { deadlineMs: 60_000 };

const clusters: ProcessCluster[] = [];
const proxies: FlappingProxy[] = [];
afterEach(async () => {
  for (const proxy of proxies.splice(0)) proxy.close();
  await Promise.all(clusters.splice(0).map((cluster) => cluster.close()));
}, 60_000);

const keyOf = (index: number): string => `app/${String(index).padStart(5, "0")}`;

async function put({ store }: AspenClient, prefix: string, value: string, count: number): Promise<void> {
  for (let start = 0; start < count; start += BATCH) {
    const pairs = Array.from({ length: Math.min(BATCH, count - start) }, (_, at) => {
      return { key: `${prefix}${keyOf(start + at)}`, value: Buffer.from(`${value}-${start + at}`) };
    });
    await store.write({ kind: "setMulti", pairs }, DEADLINE);
  }
}

/** All keys and values, without revisions, which differ between clusters. */
async function contentOf(client: AspenClient): Promise<ReadonlyMap<string, string>> {
  const content = new Map<string, string>();
  for await (const { key, value } of client.scanAll({ range: { kind: "prefix", prefix: "" } }, DEADLINE)) {
    content.set(key, Buffer.from(value).toString());
  }
  return content;
}

const belowApp = (content: ReadonlyMap<string, string>) => [...content].filter(([key]) => key.startsWith("app/"));

/** Replaces the ports in a ticket by those of proxies. Both have five digits. */
async function throughProxies(ticket: string, exporter: ProcessCluster): Promise<string> {
  const kind = "aspendoc";
  let bytes = Buffer.from(ticket.slice(kind.length), "base64url").toString("latin1");
  for (const node of exporter.nodes.values()) {
    const port = /tcp\/(\d{5})/.exec(node.address)?.[1] ?? "";
    const proxy = await FlappingProxy.listen(Number(port));
    proxies.push(proxy);
    bytes = bytes.replaceAll(`tcp/${port}`, `tcp/${proxy.port}`);
  }
  return kind + Buffer.from(bytes, "latin1").toString("base64url");
}

test(`${KEYS} keys, ${UPDATES} updates and ${DELETIONS} deletions arrive exactly, and nothing else`, async () => {
  const [exporter, importer] = await Promise.all([ProcessCluster.form(3), ProcessCluster.form(3)]);
  clusters.push(exporter, importer);
  const [here, there] = await Promise.all([exporter.connect(DEADLINE), importer.connect(DEADLINE)]);
  await put(here, "", "first", KEYS);
  await put(here, "private/", "secret", 100);
  await put(there, "other/", "own", 100);
  await here.documents.create("shared", { exportedPrefixes: ["app/"], ...DEADLINE });
  const ticket = await here.documents.open("shared").createTicket({ grants: [{ access: "read", prefix: "" }] });
  await there.documents.create("peer", {
    ticket: await throughProxies(ticket, exporter),
    prefixes: ["app/"],
    ...DEADLINE,
  });
  const isEqual = async (): Promise<boolean> => {
    const [source, target] = await Promise.all([contentOf(here), contentOf(there)]);
    return JSON.stringify(belowApp(source)) === JSON.stringify(belowApp(target));
  };
  // Scans of all keys, five times a second, would take the CPU time that the import needs.
  const hasLastKey = async () => (await there.store.get({ key: keyOf(KEYS - 1) })).entry !== undefined;
  const firstMs = await timeUntil(300_000, "the keys are imported", async () => (await hasLastKey()) && isEqual());

  for (const proxy of proxies) proxy.flap(FLAP_MS);
  let restart: Promise<void> | undefined;
  for (let start = 0; start < UPDATES; start += TOGETHER) {
    if (start === UPDATES / 4 || start === (3 * UPDATES) / 4) {
      await restart;
      const leader = await exporter.leader(here);
      await leader.kill();
      restart = leader.start();
    }
    const changes = Array.from({ length: TOGETHER }, async (_, at) => {
      const index = start + at;
      await here.store.write({ kind: "set", key: keyOf(7 * index), value: Buffer.from(`second-${index}`) }, DEADLINE);
      if (index < DELETIONS) await here.store.write({ kind: "delete", key: keyOf(7 * index + 1) }, DEADLINE);
    });
    await Promise.all(changes);
  }
  await restart;
  for (const proxy of proxies) proxy.settle();
  const quietMs = await timeUntil(60_000, "the changes are imported", isEqual);
  console.log(`${KEYS} keys after ${Math.round(firstMs)} ms; equal after ${Math.round(quietMs)} ms of quiet`);

  const target = await contentOf(there);
  expect(belowApp(target)).toHaveLength(KEYS - DELETIONS);
  const others = [...target].filter(([key]) => !key.startsWith("app/"));
  expect(others).toHaveLength(100);
  expect(others.every(([key, value]) => key.startsWith("other/") && value.startsWith("own"))).toBe(true);
}, 900_000);
