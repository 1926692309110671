/** Turns of the event loop by messages, because fake timers replace `setImmediate` too. */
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

/** Runs the callback after earlier ones, and after the promises that those have settled. */
export function inNextTurn(callback: () => void): void {
  holdProcess();
  lastNumber += 1;
  callbacks.set(lastNumber, callback);
  sender.postMessage(lastNumber);
}

/** Keeps the process alive until the returned function is called, once. */
export function holdProcess(): () => void {
  holdCount += 1;
  if (holdCount === 1) receiver.ref();
  return release;
}

function release(): void {
  holdCount -= 1;
  if (holdCount === 0) receiver.unref();
}
