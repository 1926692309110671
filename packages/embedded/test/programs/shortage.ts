/** Uses the named store in the working directory while the process has no free descriptor. Run it with a low limit. */
import assert from "node:assert/strict";
import { closeSync, openSync } from "node:fs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { LogScript } from "@aspenjs/state-machine/testing";
import { replicate } from "../../src/index.ts";

/** @param isPassing more and more descriptors become free, so that the work also fails at its later steps */
async function starved<Result>(work: () => Promise<Result>, isPassing = true): Promise<Result> {
  const files: number[] = [];
  assert.throws(() => {
    while (files.length < 2_000) files.push(openSync("/dev/null", "r"));
  }, /EMFILE/);
  let count = isPassing ? 0.5 : 0;
  const timer = setInterval(() => files.splice(0, (count *= 2)).forEach((file) => closeSync(file)), 200);
  return work().finally(() => {
    clearInterval(timer);
    for (const file of files) closeSync(file);
  });
}

async function openMachine(directory: string) {
  const outcome = await openSqliteStateMachine({ directory });
  assert(outcome.kind === "opened");
  return outcome.machine;
}

const log = new LogScript();
const entries = (count: number) => Array.from({ length: count }, (_, index) => log.set(`${index}`, "x".repeat(500)));

const USES: Record<string, () => Promise<void>> = {
  async log() {
    const opened = await openSegmentLogStore({ directory: "log", storeId: "a", segmentBytes: 65_536 });
    assert(opened.kind === "opened");
    assert.equal(
      (await starved(() => opened.store.append({ entries: entries(500), hardState: { term: 1, votedFor: "a" } }))).kind,
      "done",
    );
    await opened.store.close();
  },
  async state() {
    const machine = await openMachine("state");
    // The second flush needs a thread.
    for (const count of [1, 500]) {
      await machine.apply(entries(count));
      assert.equal((await starved(() => machine.flush())).kind, "flushed");
    }
    await machine.apply(entries(1));
    await starved(() => machine.close(), false);
    const again = await openMachine("state");
    assert.equal(again.revision, 501);
    await again.close();
  },
  async snapshots() {
    const [first, follower] = [await openMachine("leader"), await openMachine("follower")];
    await first.apply(entries(100));
    assert.equal((await starved(() => first.takeSnapshot())).kind, "taken");
    await first.close();
    const leader = await openMachine("leader");
    const source = await starved(() => leader.openSnapshot());
    assert(source !== undefined, "the snapshot is not taken for a damaged one");
    const read = await source.read(0, source.meta.byteLength);
    assert(read.kind === "bytes");
    const sink = await starved(() => follower.receiveSnapshot(source.meta));
    await sink.write(read.bytes);
    assert.deepEqual(await starved(() => sink.install()), { kind: "installed" });
    assert.equal(await starved(() => follower.checksum()), await leader.checksum());
    for (const part of [source, leader, follower]) await part.close();
  },
  async blobs() {
    const store = await openBlobStore({ directory: "blobs" });
    const [large, refusal] = [new Uint8Array(1_000_000), { code: "resource_exhausted" }];
    await starved(() => store.add(Uint8Array.of(1)), false);
    await assert.rejects(
      starved(() => store.add(large), false),
      refusal,
    );
    const { hash } = await store.add(large);
    await assert.rejects(
      starved(() => store.verify(hash), false),
      refusal,
    );
    assert.equal((await store.read(hash)).byteLength, large.byteLength);
    await store.close();
  },
  async documents() {
    await (await openDocument({ path: "notes" })).close();
    await assert.rejects(
      starved(() => openDocument({ path: "notes" }), false),
      { code: "resource_exhausted" },
    );
    const notes = await openDocument({ path: "notes" });
    await starved(() => notes.put("title", "Trees"), false);
    await notes.close();
  },
  async replicate() {
    const machine = { initial: 0, apply: (state: number, text: string) => ({ state: state + text.length }) };
    const sum = await replicate(machine, { directory: "sum" });
    // Enough for a snapshot.
    await starved(async () => {
      for (let count = 0; count < 20; count += 1) await sum.submit("x".repeat(500_000));
    }, false);
    assert.equal(await sum.read((state) => state), 10_000_000);
    await starved(() => sum.close());
  },
};

const use = USES[process.argv[2] ?? ""];
assert(use !== undefined);
await use();
