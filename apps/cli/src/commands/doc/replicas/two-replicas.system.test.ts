import { randomBytes } from "node:crypto";
import { mkdtemp, readdir, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DOCUMENTS_PROTOCOL } from "@aspenjs/docs-crdt";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { AspenError } from "@aspenjs/runtime";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { MemoryHost, MemoryStream, type ProgramRun } from "../../../../test/memory-host.ts";
import { runProgram } from "../../../program.ts";
import { withReplica } from "./replica-file.ts";

const WAIT = { timeout: 60_000 };
const HOUR_MS = 3_600_000;
const PHOTO_BYTES = 300_000;
const OWNER = "owner.aspendoc";

let directory: string;
let listener: ReturnType<typeof start>;

function doc(words: string, input?: Uint8Array): Promise<ProgramRun> {
  const host = new MemoryHost({ workingDirectory: directory, input: input === undefined ? [] : [input] });
  return host.run("doc", ...words.split(" "));
}

async function ok(words: string, input?: Uint8Array): Promise<ProgramRun> {
  const run = await doc(words, input);
  expect(run.exitCode, run.errors).toBe(0);
  return run;
}

function start(words: string) {
  const host = new MemoryHost({ workingDirectory: directory });
  const hints = new MemoryStream(false);
  const running = runProgram(["doc", ...words.split(" ")], host.host(new MemoryStream(false), hints));
  return {
    hints: () => hints.bytes.toString(),
    async stop(): Promise<void> {
      host.interrupt();
      expect(await running).toBe(0);
    },
  };
}

async function joinAs(file: string, flags = ""): Promise<ProgramRun> {
  return ok(`join ${file} -`, (await ok(`share ${OWNER} -o raw${flags}`)).outputBytes);
}

/** How many photos the directory of a replica holds. */
async function photosOf(file: string): Promise<number> {
  const values = join(directory, `${file}-values`);
  const names = (await readdir(values, { recursive: true })).filter((name) => name.endsWith(".data"));
  const sizes = await Promise.all(names.map(async (name) => (await stat(join(values, name))).size));
  return sizes.filter((size) => size === PHOTO_BYTES).length;
}

async function setWithClockAhead(file: string, key: string, aheadMs: number): Promise<void> {
  const document = await openDocument({ path: join(directory, file), wallMs: () => Date.now() + aheadMs });
  await document.put(key, "Oaks");
  await document.close();
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-copies-"));
  await ok(`create ${OWNER}`);
  listener = start(`sync ${OWNER} --listen /ip4/127.0.0.1/tcp/0`);
  await vi.waitUntil(() => listener.hints().includes("listening at"), WAIT);
}, WAIT.timeout);
afterAll(async () => {
  await listener.stop();
  await rm(directory, { recursive: true, maxRetries: 5 });
});

test("two replicas exchange large values without a cluster, and keep no replaced ones", async () => {
  const [theirs, ours] = [randomBytes(PHOTO_BYTES), randomBytes(PHOTO_BYTES)];
  await ok(`set ${OWNER} theirs`, theirs);
  expect((await joinAs("a.aspendoc")).errors).toBe("");
  for (const photo of [randomBytes(PHOTO_BYTES), ours]) await ok("set a.aspendoc ours", photo);
  expect(await photosOf("a.aspendoc")).toBe(2);
  expect((await ok("sync a.aspendoc")).output).toBe("1 peer has the same copy\n");
  expect((await ok("get a.aspendoc theirs -o raw")).outputBytes.equals(theirs)).toBe(true);
  expect((await ok(`get ${OWNER} ours -o raw`)).outputBytes.equals(ours)).toBe(true);
  await ok(`del ${OWNER} ours theirs`);
  await ok("sync a.aspendoc");
  // The deletion erases the value of the other author too.
  expect([await photosOf("a.aspendoc"), await photosOf(OWNER)]).toEqual([0, 0]);
});

test("content that no replica has is named, and not waited for once its key is deleted", async () => {
  await joinAs("lost.aspendoc");
  await ok("set lost.aspendoc lost", randomBytes(5_000));
  await rm(join(directory, "lost.aspendoc-values"), { recursive: true });
  await vi.waitFor(async () => {
    const { exitCode, errors } = await doc("sync lost.aspendoc --deadline 1s");
    expect([exitCode, errors]).toEqual([4, expect.stringContaining('lacks the content of "lost"')]);
  }, WAIT);
  expect((await ok("ls lost.aspendoc")).errors).toContain('lacks the content of the key "lost"');
  expect((await doc("get lost.aspendoc lost")).exitCode).toBe(3);
  await ok(`del ${OWNER} lost`);
  await ok("sync lost.aspendoc");
});

test("a change from the future is held back, and arrives when its clock is right again", async () => {
  await joinAs("early.aspendoc");
  await setWithClockAhead("early.aspendoc", "soon", HOUR_MS / 3);
  const { exitCode, output, errors } = await doc("sync early.aspendoc -o json");
  expect([exitCode, errors]).toEqual([4, expect.stringContaining("the peer holds back 1 change from the future")]);
  expect(JSON.parse(output)).toMatchObject({ equalPeers: 0, failedPeers: 0 });
  await ok("rm early.aspendoc");
  await joinAs("early.aspendoc");
  await setWithClockAhead("early.aspendoc", "title", 1_000 * HOUR_MS);
  expect((await ok("sync early.aspendoc")).errors).toContain("corrected the time of 1 change");
  expect((await ok(`get ${OWNER} title`)).output).toBe("Oaks\n");
});

test("a revoked ticket is named, and replaced in place by one that has not expired", async () => {
  await joinAs("old.aspendoc");
  await ok("set old.aspendoc offline 1");
  const author = await withReplica(join(directory, "old.aspendoc"), (document) => Promise.resolve(document.author));
  await withReplica(join(directory, OWNER), (document) => document.revoke(author));
  expect((await doc("sync old.aspendoc")).errors).toMatch(/revoked.*aspen doc join old.aspendoc TICKET/);
  const expired = await ok(`share ${OWNER} -o raw --ttl 1ms`);
  const joinExpired = async (): Promise<string> => (await doc("join old.aspendoc -", expired.outputBytes)).errors;
  await vi.waitFor(async () => expect(await joinExpired()).toContain("keeps the one that it has"), WAIT);
  await joinAs("old.aspendoc");
  expect((await ok(`get ${OWNER} offline`)).output).toBe("1\n");
});

test("a replica can be written while its synchronization waits for the answer of a peer", async () => {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const peer = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  const [asked, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<Uint8Array>()];
  peer.handle(DOCUMENTS_PROTOCOL, {
    onRequest: () => {
      asked.resolve();
      return answer.promise;
    },
  });
  await peer.start();
  await ok("create alone.aspendoc");
  expect((await ok("share alone.aspendoc")).errors).toContain("names no peer");
  const sync = doc(`sync alone.aspendoc --deadline 1m --peer ${peer.addresses[0]}`);
  await asked.promise;
  const set = await doc("set alone.aspendoc title Oaks");
  answer.reject(new AspenError("unavailable", "the peer stops"));
  expect([set.exitCode, (await sync).exitCode]).toEqual([0, 4]);
  await peer.stop();
});
