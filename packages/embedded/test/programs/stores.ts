/** Opens every kind of store in a directory, and prints what happened. With a second path, it copies all there and stays. */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { openLmdbLogStore } from "@aspenjs/log-store/lmdb";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { open, replicate, type AspenError } from "../../src/index.ts";

const [root = "", copy] = process.argv.slice(2);
const at = (name: string) => ({ directory: join(root, name) });
const stores = [
  open(at("node")),
  replicate({ initial: 0, apply: (state: number) => ({ state }) }, at("replicate")),
  openBlobStore(at("blobs")),
  openDocument({ path: join(root, "document") }),
  openSqliteStateMachine(at("state")),
  openSegmentLogStore({ ...at("segments"), storeId: "a" }),
  openLmdbLogStore({ ...at("lmdb"), storeId: "a" }),
];
const outcomes = await Promise.all(
  stores.map((store) =>
    store.then(
      (opened) => ("fault" in opened ? opened.fault.code : "opened"),
      ({ code }: AspenError) => code,
    ),
  ),
);
if (copy !== undefined) await cp(root, copy, { recursive: true });
console.log(outcomes.join());
if (copy === undefined) process.exit();
process.stdin.resume().on("end", () => process.exit(stores.length));
