/** Loaded after `cost-probe.ts`, it makes each message to the node cost one more of everything, apart from log entries. */
import { fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { MessageChannel, MessagePort } from "node:worker_threads";

const file = openSync(join(process.argv[2] ?? "", "planted"), "w");
const { port1: unused } = new MessageChannel();
const post = Reflect.get(MessagePort.prototype, "postMessage");

MessagePort.prototype.postMessage = function (...parts: Parameters<typeof post>): unknown {
  void Promise.resolve();
  post.call(unused, undefined);
  writeSync(file, new Uint8Array(100));
  fdatasyncSync(file);
  // A broadcast channel looks at the result, which the types do not know.
  return Reflect.apply(post, this, parts) as unknown;
};
