import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { BACKGROUND_CLOCK } from "@aspenjs/store-kit/internal";
import type { Host, HostAttachment } from "../lazy/host.ts";

/**
 * The callbacks of all lazy clients. They share one `beforeExit` listener, because Node.js warns about more than ten
 * listeners, and a development server creates a client at each reload.
 */
const listeners = new Set<() => void>();

/** Returns the `Host` for a process of Node.js, Bun or Deno, or for one of its threads. */
export function processHost(): Host {
  return {
    backgroundClock: { ...createSystemClock(), ...BACKGROUND_CLOCK },
    attach,
    warn: (error) => process.emitWarning(error),
  };
}

function attach(onOutOfWork: () => void): HostAttachment {
  const timer = setInterval(() => {}, TIMER_MS_MAX).unref();
  if (listeners.size === 0) process.on("beforeExit", onBeforeExit);
  listeners.add(onOutOfWork);
  return {
    keepAlive: (isKept) => void (isKept ? timer.ref() : timer.unref()),
    detach: () => {
      clearInterval(timer);
      listeners.delete(onOutOfWork);
      if (listeners.size === 0) process.off("beforeExit", onBeforeExit);
    },
  };
}

function onBeforeExit(): void {
  for (const listener of [...listeners]) listener();
}
