import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { KeyValueEntry } from "@aspenjs/embedded";
import { connectClient } from "@aspenjs/client";
import { openDefaultNode, readOrCreateSecretFile } from "@aspenjs/cluster/default";
import { examineDataDirectory } from "@aspenjs/data-directory/fs";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterEach, beforeEach, expect, test } from "vitest";

const archiveOf = (release: string): string =>
  fileURLToPath(new URL(`../releases/${release}/data-directory.tar.gz`, import.meta.url));
const NODE_ID = 5_069_233_101_406_359;
const REVISION = 47;
const LEASE_ID = 49;

const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** What the release had written into it. */
const EXPECTED = new Map<string, Uint8Array>([
  ...Array.from({ length: 40 }, (_, item): [string, Uint8Array] => {
    return [`key/${String(item).padStart(2, "0")}`, text(item === 0 ? "second value" : `value ${item}`)];
  }).filter(([key]) => key !== "key/01"),
  ["binary", Uint8Array.from({ length: 256 }, (_, item) => item)],
  ["grüße/日本語/🌲", text("Text außerhalb von ASCII")],
  ["leased", text("until the lease ends")],
  ["after-snapshot", text("yes")],
]);

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "aspen-release-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

test.each([
  { release: "0.1.0", version: 1 },
  { release: "next", version: 2 },
])(
  "$release: a node starts on its data directory, has all of its data, and writes more (format $version)",
  async (row) => {
    execFileSync("tar", ["-xzf", archiveOf(row.release), "-C", directory]);
    const dataDirectory = join(directory, "node");
    expect((await examineDataDirectory({ directory: dataDirectory })).version).toBe(row.version);
    expect((await examineDataDirectory({ directory: dataDirectory })).findings).toEqual([]);
    const random = createSystemRandom();
    const secret = await readOrCreateSecretFile(join(directory, "cluster.secret"), random);
    const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
    await node.start();
    expect(node.identity.nodeId).toBe(NODE_ID);
    const transport = await createLibp2pTransport({ listen: [], gate: { mayConnect: () => true, mayUse: () => true } });
    await transport.start();
    const ticket = node.issueTicket({ access: "admin" });
    const client = await connectClient({ ticket, transport, clock: createSystemClock(), random });
    const { store } = client;
    const { entries } = await store.scan({ range: { kind: "prefix", prefix: "" }, limit: 1_000 });
    const bytesOf = ({ key, value }: KeyValueEntry): [string, Uint8Array] => [key, new Uint8Array(value)];
    expect(new Map(entries.map(bytesOf))).toEqual(EXPECTED);
    expect(entries.find(({ key }) => key === "leased")?.leaseId).toBe(LEASE_ID);
    expect((await store.getLease({ leaseId: LEASE_ID })).lease).toMatchObject({ leaseId: LEASE_ID });
    expect((await store.write({ kind: "set", key: "new", value: text("one") })).revision).toBeGreaterThan(REVISION);
    await client.close();
    await transport.stop();
    await node.stop();
    expect(await examineDataDirectory({ directory: dataDirectory })).toMatchObject({ version: 6, findings: [] });
    expect(readFileSync(join(dataDirectory, "state/state.sqlite")).readInt32BE(60), "the format of the state").toBe(7);
  },
);
