/**
 * The binding of iroh aborts the process if a worker thread ends while one of its calls is pending, as happens at
 * `process.exit`. So the thread that starts workers lets them close it first.
 */
import { BroadcastChannel, getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

const NAME = "aspen-exit-holds";
const WAIT_MS_MAX = 5_000;

/** Call it before starting a worker. An exit is delayed only while a worker has a hold. */
export function respectExitHolds(): void {
  if (!isMainThread || getEnvironmentData(NAME) !== undefined) return;
  const holds = new Int32Array(new SharedArrayBuffer(4));
  setEnvironmentData(NAME, holds);
  process.once("exit", () => {
    const count = Atomics.load(holds, 0);
    if (count === 0) return;
    new BroadcastChannel(NAME).postMessage("exit");
    for (let left = count; left > 0; left = Atomics.load(holds, 0)) {
      if (Atomics.wait(holds, 0, left, WAIT_MS_MAX) === "timed-out") return;
    }
  });
}

/** @returns `close`, which runs once, and at the latest when the process exits */
export function closedBeforeExit(close: () => Promise<void>): () => Promise<void> {
  const holds = getEnvironmentData(NAME) as Int32Array | undefined;
  if (isMainThread || holds === undefined) return close;
  Atomics.add(holds, 0, 1);
  const channel = new BroadcastChannel(NAME).unref();
  let closing: Promise<void> | undefined;
  const closeOnce = (): Promise<void> =>
    (closing ??= close().finally(() => {
      channel.close();
      Atomics.sub(holds, 0, 1);
      Atomics.notify(holds, 0);
    }));
  channel.onmessage = () => void closeOnce();
  return closeOnce;
}
