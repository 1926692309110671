import type { NodeId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { isError, matching, withMethods } from "@aspenjs/runtime/internal";
import type { RaftConfig } from "../core/config.ts";
import type { Effect } from "../core/effect.ts";
import type { Proposal, RaftEvent } from "../core/event.ts";
import type { Message } from "../core/message.ts";
import { UncheckedCore } from "../core/raft-core.ts";
import type { RaftStart } from "../core/raft.ts";
import type { RaftView } from "../core/view.ts";
import {
  command,
  flag,
  integer,
  logId,
  membership,
  nodeId,
  peerId,
  readMode,
  storedMembership,
  target,
} from "./log-values.ts";
import { takeMessage } from "./messages.ts";
import { takeConfig } from "./settings.ts";
import { checked, copyOf, listOf, maybe, misfitError, recordOf, unionOf } from "./take.ts";

export const takeRandom = checked<Random>(withMethods("a Random", "below"));

const takeStart = recordOf<RaftStart>({
  log: recordOf({
    hardState: recordOf({ term: integer, vote: maybe(nodeId) }),
    purged: logId,
    last: logId,
    committed: integer,
  }),
  termRuns: listOf(recordOf({ term: integer, firstIndex: integer })),
  reader: checked(withMethods("a LogReader", "read")),
  applied: logId,
  memberships: listOf(storedMembership),
});

const token = checked(matching("a finite number", Number.isFinite));
const ticks = checked(
  matching("a finite number of at least 0", (value) => Number.isFinite(value) && Number(value) >= 0),
);
const proposal = recordOf({ token, payload: unionOf<Proposal["payload"]>({ command: { command } }) });
const takeEvents = listOf(
  unionOf<RaftEvent>({
    tick: { elapsedTicks: ticks, graceTicks: maybe(ticks) },
    receive: { from: nodeId, peerId: maybe(peerId), message: takeMessage },
    bootstrap: { token, membership },
    propose: { proposals: listOf(proposal) },
    changeMembership: { token, target },
    transferLeadership: { token, target: maybe(nodeId) },
    readIndex: { token, mode: readMode },
    persisted: { sequence: integer },
    applied: { index: integer },
    stateDamaged: { isDamaged: flag, isBehindLog: maybe(flag) },
    stateDurable: { through: integer },
    snapshotOffered: { token, from: nodeId, term: integer, lastIncluded: logId },
    snapshotInstalled: { lastIncluded: logId, membership: storedMembership },
    snapshotSending: { to: nodeId, transfer: integer, lastIncluded: logId },
    snapshotSent: { to: nodeId, transfer: integer, matched: maybe(integer) },
    peerDisconnected: { nodeId },
    sendDropped: { nodeId },
    campaign: {},
  }),
);

/**
 * One Raft node as a synchronous state machine: events in, effects out. It has no clock, disk, network or promises.
 * Their results arrive as events, and requests to them leave as effects. The code that runs it has the duties RS1 to RS8
 * in SPEC.md.
 */
export class RaftCore extends UncheckedCore {
  /** @throws AspenError `invalid_request` */
  constructor(config: RaftConfig, random: Random, start: RaftStart) {
    const taken = [takeConfig(config), takeRandom(random, "random"), takeStart(start, "start")] as const;
    try {
      super(...taken);
    } catch (cause) {
      throw misfitError(`the parts of start do not fit together${isError(cause) ? `: ${cause.message}` : ""}`, cause);
    }
  }

  override get view(): RaftView {
    return copyOf(super.view);
  }

  override isAwaiting(from: NodeId, message: Message): boolean {
    return super.isAwaiting(nodeId(from, "from"), takeMessage(message, "message"));
  }

  /**
   * Takes events in order, and returns the effects that they lead to, writes first. One call for all events that wait keeps
   * writes and messages few.
   * @throws AspenError `invalid_request`, `value_too_large`, `batch_too_large`; none of the events has then had an effect
   */
  override step(events: readonly RaftEvent[]): readonly Effect[] {
    const taken = takeEvents(events, "events");
    assertExpected(taken, this.expected);
    // The fault of a `halt` is the reader's own object, and may hold any error.
    return super.step(taken).map((effect) => (effect.kind === "halt" ? effect : copyOf(effect)));
  }
}

/** Refuses the events that report work which the core has not asked for, because they would break it in mid-step. */
function assertExpected(events: readonly RaftEvent[], expected: UncheckedCore["expected"]): void {
  let { applying, durableSequence } = expected;
  for (const event of events) {
    if (event.kind === "persisted") {
      if (event.sequence <= durableSequence || event.sequence > expected.sequence) {
        throw misfitError(`write ${event.sequence} is not under way: report each persist effect once, in order`);
      }
      durableSequence = event.sequence;
    } else if (event.kind === "snapshotInstalled") applying = Math.max(applying, event.lastIncluded.index);
    else if (event.kind === "applied" && event.index > applying) {
      throw misfitError(`entry ${event.index} cannot be applied yet: the apply effects end at entry ${applying}`);
    } else if ("from" in event && event.from === expected.nodeId) {
      throw misfitError(`node ${event.from} cannot receive from itself: from must be the sender's id`);
    }
  }
}
