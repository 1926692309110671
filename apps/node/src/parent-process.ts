import { Socket } from "node:net";
import { isProcessAlive } from "@aspenjs/runtime/internal/fs";

const POLL_MS = 500;

/**
 * Calls the listener when the process that has started this one is gone. A pipe to standard input ends then, even if the
 * parent was killed. A file says nothing about the parent, so its process ID is observed instead.
 */
export function onParentExit(listener: (reason: string) => void): void {
  // A pipe, a socket or a terminal. `fstat` does not recognise pipes on Windows.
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

/** An orphan gets another parent, except on Windows. */
function isStillParent(parent: number): boolean {
  return process.platform === "win32" ? isProcessAlive(parent) : process.ppid === parent;
}

function onStandardInputEnd(listener: () => void): void {
  const { stdin } = process;
  stdin.once("end", listener);
  // A broken pipe may report several errors.
  stdin.on("error", listener);
  stdin.resume();
  // An open pipe must not keep the process running.
  stdin.unref();
}
