import { openDocument } from "@aspenjs/docs-crdt/indexeddb";

export { dumpDatabases, loadDatabases } from "./database-dump.ts";

export async function read() {
  const notes = await openDocument({ name: "notes" });
  const values: Record<string, string | undefined> = {};
  for (const { key } of notes.list()) values[key] = await notes.readText(key);
  const { fingerprint } = notes;
  await notes.close();
  return { values, fingerprint };
}

export async function put(key: string, value: string): Promise<void> {
  const notes = await openDocument({ name: "notes" });
  await notes.put(key, value);
  await notes.close();
}
