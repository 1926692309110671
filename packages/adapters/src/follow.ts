import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { BACKGROUND_CLOCK, PLATFORM_CLOCK } from "@aspenjs/store-kit/internal";

const RETRY_MS = 1_000;

/**
 * Reads a subscription or a watch, and opens it again after errors, on behalf of a library that cannot do so itself.
 * Resolves when the signal aborts or the client is closed. `onError` receives each interruption, during which items may
 * have been missed, and whatever `onItem` throws.
 */
export async function follow<Item>(
  open: () => Promise<AsyncIterable<Item>>,
  onItem: (item: Item) => void,
  onError: (error: unknown) => void,
  signal: AbortSignal,
): Promise<void> {
  // An application may wait for the first opening before it listens. Until then, the pauses must keep its process alive.
  let clock: Parameters<typeof sleep>[0] = PLATFORM_CLOCK;
  for (;;) {
    try {
      const items = await open();
      clock = BACKGROUND_CLOCK;
      for await (const item of items) {
        try {
          onItem(item);
        } catch (error) {
          onError(error);
        }
      }
      return;
    } catch (error) {
      if (signal.aborted || AspenError.isCode(error, "shutting_down")) return;
      onError(error);
      if (!AspenError.isCode(error, "lagged")) {
        await sleep(clock, RETRY_MS, signal);
        if (signal.aborted) return;
      }
    }
  }
}
