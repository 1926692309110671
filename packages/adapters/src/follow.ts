import { BACKGROUND_CLOCK } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";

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
  for (;;) {
    try {
      for await (const item of await open()) {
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
        await sleep(BACKGROUND_CLOCK, RETRY_MS, signal);
      }
    }
  }
}
