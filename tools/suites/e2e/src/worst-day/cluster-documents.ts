import { createHash } from "node:crypto";
import type { AspenClient } from "@aspenjs/client";
import { timeUntil } from "../bounded-wait.ts";

export const DOCUMENT_COUNT = 3;

const DEADLINE = { deadlineMs: 60_000 };
const WAIT_MS_MAX = 120_000;
const VALUE_COUNT = 500;
const LONG_BYTES = 100_000;
const IMPORTED = { kind: "prefix", prefix: "imported/" } as const;

/**
 * Creates three documents: a plain one, one whose entries are imported into the key-value store, and one to which the
 * store's keys below a prefix are exported.
 */
export async function fillDocuments({ documents, store }: AspenClient, exportedPrefix: string): Promise<void> {
  await documents.create("notes", DEADLINE);
  await documents.create("theirs", { prefixes: [IMPORTED.prefix], priority: 7, ...DEADLINE });
  await documents.create("ours", { exportedPrefixes: [exportedPrefix], ...DEADLINE });
  const changes = Array.from({ length: VALUE_COUNT }, (_item, number) => {
    return { kind: "put", key: `${IMPORTED.prefix}${number}`, value: Buffer.from(`value ${number}`) } as const;
  });
  await documents.open("notes").write(changes, DEADLINE);
  await documents.open("notes").put("long", new Uint8Array(LONG_BYTES).fill(7), DEADLINE);
  await documents.open("theirs").write(changes, DEADLINE);
  const { entries } = await store.scan({ range: { kind: "prefix", prefix: exportedPrefix } }, DEADLINE);
  await timeUntil(WAIT_MS_MAX, "the export and the import", async () => {
    const imported = await store.scan({ range: IMPORTED, keysOnly: true }, DEADLINE);
    const exported = await documents.open("ours").list({}, DEADLINE);
    return imported.entries.length === VALUE_COUNT && exported.values.length === entries.length;
  });
}

/** SHA-256 of the settings and entries of all documents, and of the origins of some imported keys. */
export async function documentsDigest({ documents, store }: AspenClient): Promise<string> {
  const hash = createHash("sha256");
  for (const status of await documents.list(DEADLINE)) {
    const { name, documentId, isOwned, entryCount, fingerprint, exportedPrefixes, imported } = status;
    hash.update(JSON.stringify([name, documentId, isOwned, entryCount, fingerprint, exportedPrefixes, imported]));
  }
  const { entries } = await store.scan({ range: IMPORTED, limit: 10 }, DEADLINE);
  for (const { key } of entries) hash.update(JSON.stringify([key, await documents.originOf(key, DEADLINE)]));
  return hash.digest("hex");
}

/**
 * Waits until a node's documents have the expected digest, because a new member receives them later than the keys.
 * @throws Error if they stay different
 */
export async function waitForDocuments(client: AspenClient, expected: string): Promise<void> {
  await timeUntil(WAIT_MS_MAX, "equal documents", async () => {
    const long = await client.documents.open("notes").get("long", DEADLINE);
    return long?.value?.byteLength === LONG_BYTES && (await documentsDigest(client)) === expected;
  });
}

/** Writes to a document through each client, and waits until all of them read it. */
export async function writeEverywhere(clients: readonly AspenClient[]): Promise<void> {
  const notes = clients.map(({ documents }) => documents.open("notes"));
  await Promise.all(notes.map((document, number) => document.put(`new/${number}`, "1", DEADLINE)));
  await timeUntil(WAIT_MS_MAX, "new values of documents on all nodes", async () => {
    const lists = await Promise.all(notes.map((document) => document.list({ prefix: "new/" }, DEADLINE)));
    return lists.every(({ values }) => values.length === clients.length);
  });
}
