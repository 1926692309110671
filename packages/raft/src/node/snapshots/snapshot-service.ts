import type { Applier } from "../log/applier.ts";
import type { RaftNodeDeps } from "../raft-node-options.ts";
import { SnapshotReceiver, type SnapshotReceiverDeps } from "./snapshot-receiver.ts";
import { SnapshotSender, type SnapshotSenderDeps } from "./snapshot-sender.ts";
import { StateRepair } from "./state-repair.ts";

export interface SnapshotServiceOptions
  extends
    Pick<SnapshotSenderDeps, "protocol" | "isOvertaken" | "onEvent">,
    Pick<SnapshotReceiverDeps, "nextToken" | "onInstalled" | "onRepaired" | "onFault"> {
  readonly applier: Pick<Applier<unknown>, "neededIndex" | "through" | "pause" | "resume" | "exclusive">;
}

export interface SnapshotService {
  readonly sender: SnapshotSender;
  readonly receiver: SnapshotReceiver;
  readonly repair: StateRepair;
}

const AT_ONCE: SnapshotSenderDeps["background"] = { run: (slice) => slice() };

/**
 * Creates the sender and receiver of snapshots and the repair of states, and registers them for the snapshot protocol.
 */
export function serveSnapshots(deps: RaftNodeDeps<unknown>, options: SnapshotServiceOptions): SnapshotService {
  const { peers, logStore, transport } = deps;
  const shared = { ...deps, ...options, background: deps.background ?? AT_ONCE };
  const sender = new SnapshotSender({
    ...shared,
    peerIdOf: (nodeId) => peers.peerIdOf(nodeId),
    purgedIndex: () => logStore.state.purged.index,
  });
  const repair = new StateRepair({ ...shared, sender });
  const receiver = new SnapshotReceiver({
    room: deps.room,
    ...shared,
    repair,
    nodeIdOf: (peerId) => peers.nodeIdOf(peerId),
    onOffer: (token, from, term, { lastIncluded }) => {
      options.onEvent({ kind: "snapshotOffered", token, from, term, lastIncluded });
    },
    exclusive: (task) => options.applier.exclusive(task),
  });
  transport.handle(options.protocol, {
    onStream: (stream) => receiver.accept(stream),
    onRequest: (request) => repair.serve(request),
  });
  return { sender, receiver, repair };
}
