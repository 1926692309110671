/**
 * Types a trace of https://github.com/josephg/editing-traces into a shared text, and prints what that costs next to plain Yjs.
 * Each edit is stored and synchronized with a second replica before the next one. Both replicas are in memory.
 *
 *     node --conditions=@aspenjs/source tools/bench/packages/docs-crdt/editing-trace.bench.ts automerge-paper.json.gz [EDITS]
 */
import { equal } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { applyUpdate, Doc, encodeStateAsUpdate } from "yjs";
import { synchronize } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";

interface Trace {
  readonly txns: readonly { readonly patches: readonly [position: number, deleted: number, inserted: string][] }[];
}

const [path, editsMax = "Infinity"] = process.argv.slice(2);
if (path === undefined) throw new Error("pass the path of a sequential trace, such as automerge-paper.json.gz");
const file = readFileSync(path);
const trace = JSON.parse(String(path.endsWith(".gz") ? gunzipSync(file) : file)) as Trace;
const edits = trace.txns.flatMap(({ patches }) => patches).slice(0, Number(editsMax));

const server = createMemoryDocument({ wallMs: Date.now });
const newReplica = () => createMemoryDocument({ ticket: server.createTicket(), wallMs: Date.now });
const storedBytes = () =>
  [...server.replica.set.entriesAfter(0)].reduce((sum, { signed }) => sum + signed.bytes.byteLength, 0);
const page = newReplica();
const doc = new Doc();
const provider = new YjsProvider(page, "text", doc);
await provider.whenSynced;

const sent = { aspen: 0, yjs: 0 };
let ratioMax = 0;
doc.on("update", (update: Uint8Array) => void (sent.yjs += update.byteLength));
for (const [index, [position, deleted, inserted]] of edits.entries()) {
  doc.transact(() => {
    doc.getText().delete(position, deleted);
    doc.getText().insert(position, inserted);
  });
  await provider.flush();
  sent.aspen += (await synchronize(page, server)).byteLength;
  if (index >= 10_000 && index % 500 === 0) {
    ratioMax = Math.max(ratioMax, storedBytes() / encodeStateAsUpdate(doc).byteLength);
  }
}

const state = encodeStateAsUpdate(doc);
const aspenMs = await freshReplicaMs(async (fresh) => {
  const replica = newReplica();
  await synchronize(replica, server);
  await new YjsProvider(replica, "text", fresh).whenSynced;
});
const yjsMs = await freshReplicaMs((fresh) => applyUpdate(fresh, encodeStateAsUpdate(doc)));
console.table({
  "bytes sent": { Aspen: sent.aspen, Yjs: sent.yjs },
  "bytes sent for each edit": {
    Aspen: Math.round(sent.aspen / edits.length),
    Yjs: Math.round(sent.yjs / edits.length),
  },
  "bytes stored": { Aspen: storedBytes(), Yjs: state.byteLength },
  "fresh copy, ms of CPU": { Aspen: aspenMs, Yjs: yjsMs },
});
console.log(
  `${edits.length} edits. After the first 10,000, at most ${ratioMax.toFixed(2)} times the Yjs state was stored.`,
);

/** Returns the CPU time to load a new replica, for sender and receiver together, as the median of five runs. */
async function freshReplicaMs(load: (fresh: Doc) => unknown): Promise<number | undefined> {
  const timesMs: number[] = [];
  for (let round = 0; round < 5; round += 1) {
    const fresh = new Doc();
    const start = process.cpuUsage();
    await load(fresh);
    const { user, system } = process.cpuUsage(start);
    timesMs.push(Math.round((user + system) / 1_000));
    equal(fresh.getText().toJSON(), doc.getText().toJSON());
  }
  return timesMs.toSorted((left, right) => left - right)[2];
}
