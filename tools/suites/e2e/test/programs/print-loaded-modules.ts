/** With `--require`, a command prints the modules that it has loaded to standard error. */
import { createRequire } from "node:module";

const { moduleLoadList } = process as unknown as { readonly moduleLoadList: readonly string[] };
const BUILTIN = "NativeModule ";
const before = new Set(moduleLoadList);
const ownFiles = new Set(Object.keys(createRequire(import.meta.url).cache));

process.on("exit", () => {
  const builtin = moduleLoadList.filter((name) => !before.has(name) && name.startsWith(BUILTIN));
  const files = Object.keys(createRequire(import.meta.url).cache).filter((path) => !ownFiles.has(path));
  process.stderr.write(JSON.stringify({ builtin: builtin.map((name) => name.slice(BUILTIN.length)), files }));
});
