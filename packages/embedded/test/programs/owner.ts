/** Runs the node of a shared directory until it is killed. */
import { open } from "../../src/index.ts";

const aspen = await open({ directory: process.argv[2] ?? "", shared: true });
await aspen.put("key", "value");
process.stdout.write("ready\n");
