/// <reference lib="dom" />
import { AspenError } from "@aspenjs/runtime";
import { PLATFORM_CLOCK } from "@aspenjs/store-kit/internal";
import { limits } from "../../limits.ts";

/**
 * Runs work under the Web Lock that guards a replica's large values. The lock is never stolen from a frozen tab,
 * because that tab could wake up and remove values according to an outdated list (DV2 of SPEC.md).
 * @throws AspenError `timeout`
 */
export async function withValueLock<Result>(
  name: string,
  mode: LockMode,
  work: () => Promise<Result>,
): Promise<Result> {
  const waiting = new AbortController();
  const cancel = PLATFORM_CLOCK.setTimer(limits.valueLockWaitMsMax, () => {
    const message =
      "another tab is using the large values of the document and does not respond. Show or close that tab";
    waiting.abort(new AspenError("timeout", `${message}, and try again`));
  });
  try {
    return await navigator.locks.request(name, { mode, signal: waiting.signal }, () => {
      cancel();
      return work();
    });
  } finally {
    cancel();
  }
}
