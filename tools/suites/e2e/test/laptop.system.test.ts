/** A machine that is not a member, and has nothing but a ticket for a document. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NO_TICKET = { ticket: "" };
const MERGED_MS = 5_000;

let cluster: ProcessCluster;
let directory: string;
beforeAll(async () => {
  [cluster, directory] = await Promise.all([ProcessCluster.form(3), mkdtemp(join(tmpdir(), "aspen-laptop-"))]);
});
afterAll(async () => {
  await cluster.close();
  await rm(directory, { recursive: true });
});

test("a copy that was changed offline is merged everywhere soon after it is back", async () => {
  const { documents } = await cluster.connect(DEADLINE);
  await documents.create("notes", DEADLINE);
  const notes = documents.open("notes");
  await notes.put("title", "Trees");
  const ticket = await notes.createTicket();
  const copy = join(directory, "notes.aspendoc");
  const aspen = async (...words: string[]) => {
    const run = await new CommandRun(words, NO_TICKET).ended();
    expect(run).toMatchObject({ exitCode: 0 });
    return run.output;
  };
  await aspen("doc", "join", copy, ticket);
  await aspen("doc", "set", copy, "laptop", "offline");
  await notes.put("cluster", "meanwhile");
  const watcher = new CommandRun(["doc", "sync", copy, "--watch"], NO_TICKET);
  try {
    const nodes = await Promise.all(
      [...cluster.nodes.values()].map(({ address }) => cluster.connect({ endpoint: address })),
    );
    const isMerged = async (): Promise<boolean> => {
      const values = await Promise.all(nodes.map((node) => node.documents.open("notes").get("laptop")));
      return values.every((value) => value !== undefined);
    };
    // The start of the program is not the time of the merge.
    await timeUntil(60_000, "the copy is back", async () => (await notes.get("laptop")) !== undefined);
    expect(await timeUntil(MERGED_MS, "the copies are merged", isMerged)).toBeLessThan(MERGED_MS);
    expect(await aspen("doc", "get", copy, "cluster")).toBe("meanwhile\n");
    await writeFile(join(directory, "photo"), "x".repeat(10_000));
    await aspen("doc", "set", copy, "photo", "--file", join(directory, "photo"));
    const hasPhoto = async (): Promise<boolean> => (await notes.get("photo"))?.value?.byteLength === 10_000;
    await timeUntil(60_000, "the large value is in the cluster", () => hasPhoto().catch(() => false));
  } finally {
    watcher.child.kill("SIGINT");
    await watcher.ended();
  }
});
