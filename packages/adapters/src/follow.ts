import { BACKGROUND_CLOCK } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";

const RETRY_MS = 1_000;

/**
 * Reads a subscription or a watch for a library that cannot open it again. Resolves when the signal aborts or the client is closed.
 * `onError` learns of each gap, and of what `onItem` throws.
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
