import type { Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { Ticker } from "@aspenjs/runtime/internal";
import { limits } from "../../../limits.ts";
import { CatchUpScheduler } from "./catch-up-scheduler.ts";
import { WatchSender, type WatchSenderDeps } from "./watch-sender.ts";
import { WriteScheduler } from "./write-scheduler.ts";

export interface WatchServiceDeps extends Omit<
  WatchSenderDeps,
  "stream" | "writes" | "catchUps" | "ticker" | "isOneOfMany"
> {
  readonly transport: Pick<Transport, "handle">;
}

/** Serves watches over `/aspen/watch/1`. Any node does, from what it has applied itself. */
export function serveWatches(deps: WatchServiceDeps): void {
  const { hub, clock } = deps;
  let streamCount = 0;
  const isOneOfMany = (): boolean => streamCount > limits.fewClientsMax;
  const shared = {
    ...deps,
    writes: new WriteScheduler(clock),
    catchUps: new CatchUpScheduler(hub, clock, isOneOfMany),
    ticker: new Ticker(clock, limits.streamProgressMs),
    isOneOfMany,
  };
  deps.transport.handle(PROTOCOL_IDS.watch, {
    onStream: async (stream) => {
      deps.authorize(stream.peerId);
      streamCount += 1;
      await new WatchSender({ ...shared, stream }).run().finally(() => (streamCount -= 1));
    },
  });
}
