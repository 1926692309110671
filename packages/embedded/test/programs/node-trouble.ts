/** Loaded into the thread of a node. On request it blocks that thread until the flag is cleared, or ends it by an uncaught error. */
import { BroadcastChannel } from "node:worker_threads";

const channel = new BroadcastChannel("node-trouble");
channel.unref();
channel.onmessage = ({ data: { kind, flag } }) => {
  const confirm = (): void => {
    Atomics.store(flag, 0, 1);
    Atomics.notify(flag, 0);
  };
  if (kind === "crash") {
    process.once("exit", confirm);
    throw new Error("a planted crash");
  }
  confirm();
  Atomics.wait(flag, 0, 1, 60_000);
};
