import { openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import { Doc } from "yjs";

export { dumpDatabases, loadDatabases } from "./database-dump.ts";

export async function read() {
  const notes = await openDocument({ name: "notes" });
  const values: Record<string, string | undefined> = {};
  for (const { key } of notes.list()) if (!key.startsWith("story/")) values[key] = await notes.readText(key);
  const { fingerprint } = notes;
  const doc = new Doc();
  const provider = new YjsProvider(notes, "story", doc);
  await provider.whenSynced;
  await provider.destroy();
  await notes.close();
  return { values, fingerprint, story: doc.getText().toJSON() };
}

export async function put(key: string, value: string): Promise<void> {
  const notes = await openDocument({ name: "notes" });
  await notes.put(key, value);
  await notes.close();
}
