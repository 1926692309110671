/// <reference lib="dom" />
/**
 * Saves and loads the IndexedDB databases of an origin as JSON. The browser's own files cannot serve as fixtures,
 * because they open only for the same port, and not in an older Chromium.
 */

type Stored =
  | { readonly kind: "blob" | "bytes"; readonly bytes: number[] }
  | { readonly kind: "object"; readonly fields: [string, Stored][] };

interface Dump {
  readonly name: string;
  readonly version: number;
  readonly stores: Record<string, [IDBValidKey, Stored][]>;
}

export async function dumpDatabases(): Promise<string> {
  const dumps: Dump[] = [];
  for (const { name = "" } of await indexedDB.databases()) {
    const database = await resultOf(indexedDB.open(name));
    const stores: Dump["stores"] = {};
    for (const storeName of database.objectStoreNames) {
      const store = database.transaction(storeName).objectStore(storeName);
      const [keys, values] = await Promise.all([resultOf(store.getAllKeys()), resultOf(store.getAll())]);
      stores[storeName] = await Promise.all(
        keys.map(async (key, row): Promise<[IDBValidKey, Stored]> => [key, await encode(values[row])]),
      );
    }
    dumps.push({ name, version: database.version, stores });
    database.close();
  }
  return JSON.stringify(dumps);
}

export async function loadDatabases(text: string): Promise<void> {
  for (const { name, version, stores } of JSON.parse(text) as Dump[]) {
    const request = indexedDB.open(name, version);
    request.addEventListener("upgradeneeded", () => {
      for (const [storeName, rows] of Object.entries(stores)) {
        const store = request.result.createObjectStore(storeName);
        for (const [key, value] of rows) store.add(decode(value), key);
      }
    });
    (await resultOf(request)).close();
  }
}

async function encode(value: unknown): Promise<Stored> {
  if (value instanceof Blob) return { kind: "blob", bytes: [...new Uint8Array(await value.arrayBuffer())] };
  if (value instanceof Uint8Array) return { kind: "bytes", bytes: [...value] };
  if (value?.constructor !== Object) throw new Error(`a dump cannot hold ${String(value)}`);
  const fields: [string, Stored][] = [];
  for (const [name, field] of Object.entries(value)) fields.push([name, await encode(field)]);
  return { kind: "object", fields };
}

function decode(stored: Stored): unknown {
  if (stored.kind === "object") return Object.fromEntries(stored.fields.map(([name, field]) => [name, decode(field)]));
  const bytes = Uint8Array.from(stored.bytes);
  return stored.kind === "blob" ? new Blob([bytes]) : bytes;
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", () => reject(new Error("IndexedDB refused a request", { cause: request.error })));
  });
}
