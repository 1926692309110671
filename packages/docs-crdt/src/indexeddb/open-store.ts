/// <reference lib="dom" />
import { AspenError } from "@aspenjs/runtime";
import { isMarked, setMarked } from "../pages/replica-marks.ts";
import { BrowserTabs } from "./browser-tabs.ts";
import { Database } from "./database.ts";
import { IndexedDbLog } from "./indexeddb-log.ts";
import type { LogLimits } from "./log/log-limits.ts";
import { LogStore } from "./log/log-store.ts";

/** @throws AspenError `invalid_request`, or `unsupported` if the platform lacks something */
export function databaseNameOf(options: { readonly name: unknown } | undefined): string {
  const name = options?.name;
  if (typeof name !== "string" || name === "" || !name.isWellFormed()) {
    throw new AspenError("invalid_request", 'a document in a browser needs a name, as in { name: "notes" }');
  }
  if (typeof indexedDB === "undefined") {
    const advice = "On Node.js, use openDocument of docs-crdt/sqlite; without storage, use createMemoryDocument";
    throw new AspenError("unsupported", `there is no IndexedDB here. ${advice}`);
  }
  if (typeof navigator === "undefined" || !("locks" in navigator)) {
    const advice = "Serve the page over HTTPS or from localhost";
    throw new AspenError("unsupported", `documents need Web Locks, which only a secure context has. ${advice}`);
  }
  // Escaping removes colons, so no document's name can collide with a related database such as `NAME:values`.
  return `aspen-document/${encodeURIComponent(name)}`;
}

/**
 * Opens the store of a replica in IndexedDB, or creates it.
 * @throws AspenError `not_found` if the browser has removed the database. The next call creates a new one
 */
export async function openStore(databaseName: string, limits?: LogLimits): Promise<LogStore> {
  try {
    const database = await Database.open(databaseName, !isMarked(databaseName));
    const store = await LogStore.open(new IndexedDbLog(database), new BrowserTabs(databaseName), limits);
    setMarked(databaseName, true);
    return store;
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) setMarked(databaseName, false);
    throw error;
  }
}
