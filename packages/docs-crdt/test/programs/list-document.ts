/** Usage: list-document PATH. Verifies the whole file, and prints its keys as one line of JSON. */
import { findInconsistency } from "../../src/document/consistency.ts";
import { SharedDocument } from "../../src/document/shared-document.ts";
import { SqliteStore } from "../../src/sqlite/sqlite-store.ts";

const store = await SqliteStore.open(process.argv[2] ?? "");
await store.verify();
const problem = findInconsistency(store);
if (problem !== undefined) throw new Error(problem);
const document = new SharedDocument(store);
console.log(JSON.stringify(document.list({ limit: 1_000 }).map(({ key }) => key)));
await document.close();
