import { LOG_STREAM, WATCH_STREAM } from "@aspenjs/protocol/internal";
import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { Needs } from "../../foundation/feature.ts";
import { LogFeed } from "./log/log-feed.ts";
import { serveLog } from "./log/log-service.ts";
import { WatchHub } from "./watch/watch-hub.ts";
import { serveWatches } from "./watch/watch-service.ts";

/** Adds watches and log subscriptions to a node. */
export function watchesFeature(
  { raft, state, config, clock, peerLogger }: Needs<"raft" | "state" | "config" | "clock" | "peerLogger">,
  { clients }: { clients: ClientEntrance },
) {
  const { local: transport, access, openWatches } = clients;
  const watches = new WatchHub(state.machine);
  const log = new LogFeed(raft);
  const freshen = () => state.freshen("linearizable").catch(clients.reject);
  const hasLeader = () => raft.view.leader !== undefined;
  serveWatches({
    transport,
    hub: watches,
    openWatches,
    clock,
    logger: peerLogger.child({ part: "watch" }),
    authorize: (peerId, filter) => access.authorizeStream(WATCH_STREAM, peerId, filter).id,
    freshRevision: async () => (await freshen()).revision,
    hasLeader,
    queueBytesMax: config.watchQueueBytesMax,
  });
  serveLog({
    transport,
    feed: log,
    clock,
    logger: peerLogger.child({ part: "log" }),
    authorize: (peerId, asked) => {
      const { keyPrefixes } = access.authorizeStream(LOG_STREAM, peerId, asked);
      return asked.length === 0 ? keyPrefixes : asked;
    },
    freshIndex: async () => (await freshen()).appliedState.lastApplied.index,
    committedIndex: () => raft.view.committed,
    hasLeader,
  });
  const onApplied = (): void => {
    watches.offerIfReadable();
    log.noteApplied();
  };
  return { name: "watches", onApplied };
}
