/**
 * Adds costs on purpose, to test that they are noticed. Loaded after `cost-probe.ts`, it adds a promise, a message, a
 * write and a sync to each message that is sent to the node.
 */
import { fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { MessageChannel, MessagePort } from "node:worker_threads";

const file = openSync(join(process.argv[2] ?? "", "planted"), "w");
const { port1: unused } = new MessageChannel();
const post = Reflect.get(MessagePort.prototype, "postMessage");

MessagePort.prototype.postMessage = function (...parts: unknown[]): unknown {
  void Promise.resolve();
  post.call(unused, undefined);
  writeSync(file, new Uint8Array(100));
  fdatasyncSync(file);
  // The result is passed on, because `BroadcastChannel` uses it, although the types declare none.
  return Reflect.apply(post, this, parts) as unknown;
};
