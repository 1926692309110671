/** Behaves like `aspen-node` towards its parent. Files in its data directory make it ignore SIGTERM, or fail. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

const { values } = parseArgs({
  options: {
    "data-dir": { type: "string" },
    "node-id": { type: "string" },
    listen: { type: "string", multiple: true },
    "allowed-origins": { type: "string" },
    "secret-file": { type: "string" },
    "exit-with-parent": { type: "boolean" },
  },
});
const directory = values["data-dir"] ?? "";
const record = { nodeId: values["node-id"], peerId: "p", clusterId: "c", addresses: values.listen, pid: process.pid };
process.on("SIGTERM", () => {
  if (!existsSync(join(directory, "ignores-sigterm"))) process.exit();
});
process.stdin.on("end", () => process.exit());
process.stdin.resume();
console.log(
  `environment: ${Object.keys(process.env)
    .filter((name) => name.startsWith("ASPEN_"))
    .join()}`,
);
if (existsSync(join(directory, "cannot-listen"))) {
  console.error("aspen-node: unavailable: cannot listen\n  caused by: the port is in use\u001b[2J");
  process.exit(1);
}
writeFileSync(join(directory, "node.json"), JSON.stringify(record));
