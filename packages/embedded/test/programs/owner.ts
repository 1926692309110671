/** Runs the node of a shared directory until it is killed. It prints a line when the node is ready, or waits for peers. */
import { open, type OpenOptions } from "../../src/index.ts";

const options = JSON.parse(process.argv[2] ?? "") as OpenOptions;
const onWaiting = (reason: string): void => void (options.peers !== undefined && console.log(reason));
const aspen = await open({ ...options, shared: true, onWaiting });
await aspen.put("key", "value");
console.log("ready");
