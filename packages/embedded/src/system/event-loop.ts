/**
 * Schedules callbacks for the next turn of the event loop with a `MessageChannel`, because fake timers also replace
 * `setImmediate`.
 */
import { MessageChannel } from "node:worker_threads";
import { outsideContext } from "@aspenjs/runtime/internal";

const { port1: receiver, port2: sender } = outsideContext(() => new MessageChannel());
const callbacks = new Map<number, () => void>();
let lastNumber = 0;
let holdCount = 0;

receiver.on("message", (number: number) => {
  const callback = callbacks.get(number);
  callbacks.delete(number);
  try {
    callback?.();
  } finally {
    release();
  }
});
receiver.unref();

/** Runs the callback in a later turn, after all earlier callbacks and the promise reactions that they have caused. */
export function inNextTurn(callback: () => void): void {
  holdProcess();
  lastNumber += 1;
  callbacks.set(lastNumber, callback);
  sender.postMessage(lastNumber);
}

/** Keeps the process alive until the returned function is called, which must happen exactly once. */
export function holdProcess(): () => void {
  holdCount += 1;
  if (holdCount === 1) receiver.ref();
  return release;
}

function release(): void {
  holdCount -= 1;
  if (holdCount === 0) receiver.unref();
}
