// Edits a shared text with an earlier release and with this one, while first the node and then the old replica are
// upgraded.
import { readdirSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type * as Sqlite from "@aspenjs/docs-crdt/sqlite";
import type * as Provider from "@aspenjs/docs-crdt/yjs";
import type * as Embedded from "@aspenjs/embedded";

type Doc = ConstructorParameters<typeof Provider.YjsProvider>[2];
type Edit = (text: ReturnType<Doc["getText"]>, provider: Provider.YjsProvider) => unknown;

const load = async (packages: string) => ({
  ...((await import(join(packages, "embedded/src/index.ts"))) as typeof Embedded),
  ...((await import(join(packages, "docs-crdt/src/sqlite/index.ts"))) as typeof Sqlite),
  ...((await import(join(packages, "docs-crdt/src/yjs/index.ts"))) as typeof Provider),
  yjs: (await import(join(packages, "docs-crdt/node_modules/yjs/dist/yjs.mjs"))) as { Doc: new () => Doc },
});
const [earlierPackages = "", root = "", listen = ""] = process.argv.slice(2);
const earlier = await load(earlierPackages);
const current = await load(join(import.meta.dirname, "../../../../../packages"));

const options = { directory: join(root, "node"), listen };
const first = await earlier.open(options);
await first.documents.create("notes");
const notes = first.documents.open("notes");
const tickets = { old: await notes.createTicket(), new: await notes.createTicket() };

/** Opens the named replica with a release, edits it offline, synchronizes it, and returns its text and fingerprint. */
async function visit(release: typeof current, name: keyof typeof tickets, edit?: Edit) {
  const replica = await release.openDocument({ path: join(root, `${name}.sqlite`), ticket: tickets[name] });
  const withText = async (change?: Edit): Promise<string> => {
    const doc = new release.yjs.Doc();
    const provider = new release.YjsProvider(replica, "page", doc);
    await provider.whenSynced;
    await change?.(doc.getText(), provider);
    await provider.destroy();
    return doc.getText().toJSON();
  };
  await withText(edit);
  const sync = await release.syncDocument(replica);
  await sync.whenSynced();
  await sync.close();
  const result = { text: await withText(), fingerprint: replica.fingerprint };
  await replica.close();
  return result;
}

await visit(earlier, "old", (text) => text.insert(0, "unsayable trees"));
await first.close();
const node = await current.open(options);
await visit(current, "new");
await visit(current, "new", (text, provider) => {
  text.delete(0, "unsayable".length);
  text.insert(text.length, " grow");
  return provider.compact();
});
const away = await visit(earlier, "old", (text) => text.insert(3, "All"));
const other = await visit(current, "new");
const upgraded = await visit(current, "old");
await writeFile(join(root, "backup"), node.backup());
const files = [".", "node/documents"]
  .flatMap((folder) => readdirSync(join(root, folder)).map((name) => join(folder, name)))
  .filter((name) => /(\.sqlite|backup)$/.test(name));
const withDeletedText = files.filter((name) => readFileSync(join(root, name)).includes("unsayable"));
await node.close();
const isEqual = other.fingerprint === upgraded.fingerprint;
console.log(JSON.stringify({ texts: [away.text, other.text, upgraded.text], isEqual, withDeletedText }));
