import type { Clock } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { settled } from "./service.ts";

/**
 * Runs `blobRepairsMax` fetches at a time, and the next one as soon as one has ended.
 * @throws the first failure, after which no further fetch starts
 */
export async function fetchEach<Item>(
  items: readonly Item[],
  clock: Pick<Clock, "defer">,
  fetch: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = (function* () {
    yield* items.entries();
  })();
  const work = async (): Promise<void> => {
    for (const [position, item] of queue) {
      // Yield to the event loop regularly. A blob that is present already needs no I/O, so the loop could otherwise
      // block other work.
      if (position % ITEMS_PER_TURN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
      await fetch(item);
    }
  };
  await settled(Array.from({ length: limits.blobRepairsMax }, work));
}

const ITEMS_PER_TURN = 64;
