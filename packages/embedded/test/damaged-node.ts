/** A stopped lone node with every kind of data, and what a user does when a copy of it is damaged. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { prepareRecovery, type RecoveryPreview } from "@aspenjs/data-directory/fs";
import { AspenError } from "@aspenjs/runtime";
import { expect } from "vitest";
import { open, type AspenClient } from "../src/index.ts";

export const STATE = "state/state.sqlite";
export const JOB_COUNT = 40;
const DAY_MS = 86_400_000;
const times = (length: number, call: (number: number) => Promise<unknown>) =>
  Promise.all(Array.from({ length }, (_, number) => call(number)));

export function start(directory: string): Promise<AspenClient> {
  return open({ directory, config: { retainedEntriesMin: 10 }, callDeadlineMs: 60_000, onError() {} });
}

export interface Sample {
  readonly stopped: string;
  /** As after `kill -9`: only its log has the keys that start with `late`. */
  readonly killed: string;
  readonly content: ReadonlyMap<string, string>;
}

/** The log is purged, so it cannot rebuild the state. */
export async function writeSample(root: string): Promise<Sample> {
  const [stopped, killed] = [join(root, "stopped"), join(root, "killed")];
  {
    await using aspen = await start(stopped);
    await times(1_000, (n) => aspen.put(`k${n}`, `value-${n}-`.padEnd(n % 250 === 1 ? 20_000 : 200, "x")));
    await times(100, (n) => aspen.put(`ttl${n}`, `passing-${n}`, { ttlMs: DAY_MS }));
    await times(JOB_COUNT, (n) => aspen.queue("mail").add(`job-${n}-`));
    await times(2, (n) => aspen.put(`large${n}`, `large-${n}`.repeat(160_000)));
    await times(300, (n) => aspen.put(`gone${n}`, "y".repeat(500)));
    await aspen.documents.create("notes");
    await times(50, (n) => aspen.documents.open("notes").put(`note${n}`, `text-${n}-`));
  }
  {
    await using aspen = await start(stopped);
    await times(300, (n) => aspen.delete(`gone${n}`));
    await aspen.cluster.triggerSnapshot();
  }
  await using aspen = await start(stopped);
  for (let n = 0; n < 20; n += 1) await aspen.put(`late${n}`, `recent-${n}-`);
  const content = await contentOf(aspen);
  cpSync(stopped, killed, { recursive: true });
  return { stopped, killed, content };
}

/** The keys of the cluster and of its document, with their values and numbers. */
async function contentOf({ store, documents }: AspenClient, without: readonly string[] = []) {
  const content = new Map<string, string>();
  const { entries } = await store.scan({ range: { kind: "prefix", prefix: "" }, limit: 10_000, keysOnly: true });
  await Promise.all(
    entries.map(async ({ key }) => {
      const { entry } = without.includes(key) ? {} : await store.get({ key });
      if (entry) {
        content.set(
          key,
          [entry.version, entry.leaseId, entry.expiry?.deadlineMs, Buffer.from(entry.value).toString("latin1")].join(),
        );
      }
    }),
  );
  for (const { name } of await documents.list()) {
    for (const { key, value } of (await documents.open(name).list()).values) content.set(key, String(value));
  }
  return content;
}

export function edit(path: string, change: (bytes: Buffer) => unknown): void {
  const bytes = readFileSync(path);
  change(bytes);
  writeFileSync(path, bytes);
}

export function flip(bytes: Buffer, at: number, mask = 1): void {
  bytes.writeUInt8(bytes.readUInt8(at) ^ mask, at);
}

export async function recover(directory: string): Promise<RecoveryPreview> {
  const recovery = await prepareRecovery({ directory });
  await recovery.commit();
  return recovery.preview;
}

/** Reads everything, writes, and recovers if an error says so. Nothing may be wrong, and what is absent is returned. */
export async function followAdvice({ content }: Sample, directory: string) {
  const use = async (without?: readonly string[]) => {
    await using aspen = await start(directory);
    const found = await contentOf(aspen, without);
    await aspen.put("probe", "1", { ttlMs: DAY_MS });
    await aspen.delete("probe");
    await aspen.blobs.add(Uint8Array.of(1));
    for (const { name } of await aspen.documents.list()) await aspen.documents.open(name).put("probe", "1");
    return found;
  };
  let preview: RecoveryPreview | undefined;
  const found = await use().catch(async (error: unknown) => {
    if (!(error instanceof AspenError)) throw error;
    expect(error.message).not.toMatch(/learner|other (member|node|voter)|peer|aside|empty directory/);
    const version = /identity.json is damaged: set it to (\d)/.exec(error.message)?.[1];
    if (version !== undefined) {
      edit(join(directory, "identity.json"), (bytes) =>
        bytes.write(`"version": ${version}`, bytes.indexOf('"version"')),
      );
      return use();
    }
    expect(error.message).toMatch(/aspen-node recover|aspen doctor|Write the value again/i);
    preview = await recover(directory);
    return use(preview.missing.keys);
  });
  expect([...found.keys()].filter((key) => key !== "probe" && found.get(key) !== content.get(key))).toEqual([]);
  const lost = [...content.keys()].filter((key) => !found.has(key));
  const notes = preview?.damage?.join("\n") ?? "";
  const isNamed = (key: string): boolean =>
    [preview?.lostKeys, preview?.missing.keys].some((keys) => keys?.includes(key)) ||
    notes.includes(`has lost "${key}"`) ||
    (key.startsWith("note") && notes.includes("entries with their names"));
  return { isRecovered: preview !== undefined, lost, unreported: lost.filter((key) => !isNamed(key)), notes };
}
