/** Takes the ports of a node, and gives the user's state machine and listener copies of what the node keeps. */
import type { StateMachine } from "@aspenjs/ports";
import { A_FUNCTION, anObject, withMethods } from "@aspenjs/runtime/internal";
import type { RaftListener, RaftNodeDeps } from "../node/raft-node-options.ts";
import { takeRandom } from "./checked-core.ts";
import { logId, storedMembership } from "./log-values.ts";
import { checked, copyOf, maybe, optionsOf, type Take } from "./take.ts";

const port = (expected: string, ...methods: readonly string[]) => checked(withMethods(expected, ...methods));
const callback = maybe(checked(A_FUNCTION));

// A machine that never stores its state is never asked for a snapshot, so those methods are not required.
const A_MACHINE = withMethods("a StateMachine", "apply");
const AN_APPLIED_STATE = anObject({ lastApplied: logId, membership: storedMembership });
const A_LISTENER = anObject({
  onRoleChanged: callback,
  onMembershipChanged: callback,
  onApplied: callback,
  onFailed: callback,
} satisfies Record<keyof RaftListener, Take>);

export const takeDeps = optionsOf<RaftNodeDeps<unknown>>({
  logStore: port("a LogStore", "append", "read", "termRuns"),
  stateMachine: takeStateMachine,
  transport: port("a Transport", "handle", "onPeerEvent"),
  peers: port("a RaftPeers", "nodeIdOf", "peerIdOf"),
  clock: port("a Clock", "nowMs", "setTimer", "defer"),
  random: takeRandom,
  logger: port("a Logger", "log"),
  listener: maybe(takeListener),
  electionGraceMs: callback,
  onForwardedRead: callback,
  background: maybe(port("an object", "run")),
  findLoss: callback,
  room: maybe(port("an object", "admitEntries", "admitSnapshot")),
} satisfies Record<keyof RaftNodeDeps<unknown>, Take>);

/**
 * The log keeps its newest entries in memory, and the leader sends followers those same bytes. So a machine that changed
 * a command, or kept it and changed it later, would make the followers apply another command.
 */
function takeStateMachine(value: unknown, name: string): StateMachine<unknown> {
  A_MACHINE(value, name);
  const machine = value as StateMachine<unknown>;
  AN_APPLIED_STATE(machine.appliedState, `${name}.appliedState`);
  return {
    get appliedState() {
      return copyOf({ lastApplied: machine.appliedState.lastApplied, membership: machine.appliedState.membership });
    },
    get damage() {
      return machine.damage;
    },
    get fault() {
      return machine.fault;
    },
    get latestSnapshot() {
      return machine.latestSnapshot;
    },
    apply: (entries) => machine.apply(copyOf(entries)),
    flush: () => machine.flush(),
    ...(typeof machine.sync === "function" && { sync: machine.sync.bind(machine) }),
    takeSnapshot: () => machine.takeSnapshot(),
    openSnapshot: () => machine.openSnapshot(),
    receiveSnapshot: (meta) => machine.receiveSnapshot(copyOf(meta)),
    close: () => machine.close(),
  };
}

function takeListener(value: unknown, name: string): RaftListener {
  A_LISTENER(value, name);
  const listener = value as RaftListener;
  return {
    onRoleChanged: (role, term, leader) => listener.onRoleChanged?.(role, term, leader),
    onMembershipChanged: (stored) => listener.onMembershipChanged?.(copyOf(stored)),
    onApplied: (index) => listener.onApplied?.(index),
    onFailed: (failure) => listener.onFailed?.(failure),
  };
}
