import { AspenError } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";
import { AnySignal } from "./signals.ts";

/**
 * Returns code that is downloaded at its first use.
 * @throws AspenError `unavailable`, or the reason of a signal that aborts during the download
 */
export type Loader<Code> = (...signals: readonly (AbortSignal | undefined)[]) => Promise<Code>;

/** Creates a loader for code that few pages use, so that a bundler may put that code into a file of its own. */
export function loaderOf<Code>(purpose: string, download: () => Promise<Code>): Loader<Code> {
  let loaded: Code | undefined;
  const onFailure = (cause: unknown): never => {
    // The message suggests a reload, because some browsers remember a failed import for the life of the page.
    const remedy = "check the network and try again. If that fails or the site was updated, reload the page";
    throw new AspenError("unavailable", `the page could not load the script for ${purpose}: ${remedy}`, {
      details: { outcome: "not_applied" },
      cause,
    });
  };
  return async (...signals) => {
    if (loaded !== undefined) return loaded;
    const any = new AnySignal(...signals);
    loaded = await unlessAborted(download().catch(onFailure), any.signal).finally(() => any.detach());
    return loaded;
  };
}
