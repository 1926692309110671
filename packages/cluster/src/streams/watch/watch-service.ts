import type { Transport } from "@aspenjs/api";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { limits } from "../../limits.ts";
import { WriteTurns } from "./write-turns.ts";
import { WatchSession, type WatchSessionDeps } from "./watch-session.ts";

export interface WatchServiceDeps extends Omit<WatchSessionDeps, "stream" | "turns" | "isOneOfMany"> {
  readonly transport: Pick<Transport, "handle">;
}

/** Serves watches over `/aspen/watch/1`. Any node does, from what it has applied itself. */
export function serveWatches(deps: WatchServiceDeps): void {
  const turns = new WriteTurns(deps.clock);
  let streamCount = 0;
  const isOneOfMany = (): boolean => streamCount > limits.fewClientsMax;
  deps.transport.handle(PROTOCOL_IDS.watch, {
    onStream: async (stream) => {
      deps.authorize(stream.peerId);
      streamCount += 1;
      await new WatchSession({ ...deps, stream, turns, isOneOfMany }).run().finally(() => (streamCount -= 1));
    },
  });
}
