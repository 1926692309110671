/**
 * Opens and closes the directory of a running service until it is killed. Its arguments are the module that exports
 * `open`, a name, and the options as JSON. It prints `opening` before each visit, and each key that it has written.
 */
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";

const VISITS_MAX = 1_000;
const [module = "", name = "", options = ""] = process.argv.slice(2);
const { open } = (await import(pathToFileURL(module).href)) as typeof Embedded;

for (let count = 1; count <= VISITS_MAX; count += 1) {
  console.log("opening");
  await using aspen = await open(JSON.parse(options) as Embedded.OpenOptions);
  const sum = { kind: "add", key: `sums/${name}-${count}`, amount: 1 } as const;
  await aspen.store.write({ kind: "transaction", compares: [], success: [sum], failure: [] });
  console.log(sum.key);
  await aspen.watch("large");
  await aspen.put("copy", (await aspen.get("large")) ?? "");
}
