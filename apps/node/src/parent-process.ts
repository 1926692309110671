import { Socket } from "node:net";
import { isProcessAlive } from "@aspenjs/runtime/internal/fs";

const POLL_MS = 500;

/**
 * Calls the listener when the parent process has exited. If standard input is a pipe, its end shows that, even if the
 * parent was killed. If it is a file, the parent's process id is polled instead.
 */
export function onParentExit(listener: (reason: string) => void): void {
  // Standard input is a `Socket` if it is a pipe, a socket or a terminal. `fstat` would not recognise a pipe on
  // Windows.
  if (process.stdin instanceof Socket) {
    onStandardInputEnd(() => listener("standard input has ended"));
    return;
  }
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (isStillParent(parent)) return;
    clearInterval(timer);
    listener("the parent process has exited");
  }, POLL_MS);
  timer.unref();
}

/**
 * Whether the parent still runs. On Unix an orphan gets a new parent id. On Windows it does not, so the process is
 * looked up.
 */
function isStillParent(parent: number): boolean {
  return process.platform === "win32" ? isProcessAlive(parent) : process.ppid === parent;
}

function onStandardInputEnd(listener: () => void): void {
  const { stdin } = process;
  stdin.once("end", listener);
  // The error listener stays registered, because a broken pipe may report several errors.
  stdin.on("error", listener);
  stdin.resume();
  // An open pipe must not keep the process running.
  stdin.unref();
}
