/** Takes ids, memberships and entries. Their limits are those of the decoders, so that other nodes can read them. */
import type { EntryPayload, LogEntry, LogId, Membership, SnapshotMeta, StoredMembership } from "@aspenjs/ports";
import { nodeLimits } from "@aspenjs/ports/internal";
import { A_BOOLEAN, anInteger, aNumber, aText, oneOf } from "@aspenjs/runtime/internal";
import type { MembershipTarget } from "../core/event.ts";
import { MEMBERS_MAX } from "../core/membership/membership-change.ts";
import { COMMAND_BYTES_MAX } from "../node/pending/command-size.ts";
import type { ReadMode } from "../node/pending/read-table.ts";
import { bytesOf, checked, listOf, misfitError, recordOf, unionOf } from "./take.ts";

const PEER_ID_BYTES_MAX = 256;

export const integer = checked<number>(anInteger());
export const amount = checked<number>(aNumber());
export const flag = checked<boolean>(A_BOOLEAN);
export const nodeId = checked<number>(anInteger({ min: 1 }));
export const peerId = checked<string>(aText({ bytesMax: PEER_ID_BYTES_MAX }));
export const readMode = checked<ReadMode>(oneOf("quorum", "lease"));
export const command = bytesOf({ bytesMax: COMMAND_BYTES_MAX });
export const logId = recordOf<LogId>({ term: integer, index: integer });

const nodeIds = listOf(nodeId, MEMBERS_MAX);
const addresses = listOf(checked(aText({ bytesMax: nodeLimits.addressBytesMax })), nodeLimits.nodeAddressesMax);
const nodes = listOf(recordOf({ nodeId, peerId, addresses }), MEMBERS_MAX);

export const target = recordOf<MembershipTarget>({ voters: nodeIds, learners: nodeIds, nodes });
export const membership = recordOf<Membership>({ voters: nodeIds, outgoingVoters: nodeIds, learners: nodeIds, nodes });
export const storedMembership = recordOf<StoredMembership>({ logId, membership });

const payload = unionOf<EntryPayload>({ blank: {}, command: { command }, membership: { membership } });

export const entry = recordOf<LogEntry>({ term: integer, index: checked(anInteger({ min: 1 })), payload });

export const snapshotMeta = recordOf<SnapshotMeta>({
  lastIncluded: logId,
  membership: storedMembership,
  byteLength: integer,
  digest: bytesOf({ byteLength: 32 }),
});

/** Refuses entries unless they follow `previous` without a gap, and their terms do not decrease or exceed `termMax`. */
export function assertConsecutive(entries: readonly LogEntry[], previous: LogId, termMax = Infinity): void {
  let before = previous;
  for (const next of entries) {
    if (next.index !== before.index + 1 || next.term < before.term || next.term > termMax) {
      throw misfitError(
        `entry ${next.index} of term ${next.term} cannot follow ${before.index} of term ${before.term}`,
      );
    }
    before = next;
  }
}
