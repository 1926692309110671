import { AspenError } from "@aspenjs/runtime";
import type { Cron } from "croner";
import { AnySignal, unlessAborted } from "../../signals.ts";

let loaded: typeof Cron | undefined;

/**
 * Few pages use schedules, so a bundler may put the library into a file of its own.
 * @throws AspenError `unavailable`, or the reason of a signal that aborts during the download
 */
export async function loadCron(...signals: readonly (AbortSignal | undefined)[]): Promise<typeof Cron> {
  if (loaded !== undefined) return loaded;
  const any = new AnySignal(...signals);
  try {
    loaded = await unlessAborted(download(), any.signal);
    return loaded;
  } finally {
    any.detach();
  }
}

async function download(): Promise<typeof Cron> {
  try {
    const { Cron } = await import("croner");
    return Cron;
  } catch (cause) {
    // Some browsers remember a failed import for the life of the page.
    const remedy = "check the network and try again. If that fails or the site was updated, reload the page";
    throw new AspenError("unavailable", `the page could not load the script for schedules: ${remedy}`, {
      details: { outcome: "not_applied" },
      cause,
    });
  }
}
