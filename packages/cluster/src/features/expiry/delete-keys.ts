import type { KeyDeadline, KeyValueStateMachine, LeaseId, LogAction } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";

/**
 * Deletes expired keys, in log entries that are proposed together. An entry stops early if its keys have large values.
 * @param due from `firstDeadlines`, by a time that the leader's clock has reached
 * @returns how many of the first keys are gone
 * @throws AspenError `internal` if the first key stays, so that no caller repeats this in vain; as `RaftNode.propose`
 */
export async function deleteKeys(
  state: ConsensusGateway,
  due: readonly KeyDeadline[],
  keysPerEntry: number,
): Promise<number> {
  const { machine } = state;
  const level = writeLevelIn(machine);
  const proposals = [];
  for (let start = 0; start < due.length; start += keysPerEntry) {
    const keys = due.slice(start, start + keysPerEntry).map(({ key }) => key);
    proposals.push(
      state.propose(level < WRITE_LEVELS.deadlines ? endOfLeases(machine, keys) : { kind: "expireKeys", keys }),
    );
  }
  await Promise.all(proposals);
  const [left] = machine.firstDeadlines(1, Infinity);
  const position = due.findIndex(({ key, deadlineMs }) => key === left?.key && deadlineMs === left.deadlineMs);
  // An entry that names leases deletes no keys if the level has risen before it.
  if (position === 0 && level === writeLevelIn(machine)) throw new AspenError("internal", "an expired key does not go");
  return position < 0 ? due.length : position;
}

/** Below write level 7, a key with a time to live goes with a lease of its own. */
function endOfLeases(machine: KeyValueStateMachine, keys: readonly string[]): LogAction {
  return endOf(keys.flatMap((key) => machine.get(key)?.leaseId ?? []));
}

function endOf(leaseIds: readonly LeaseId[]): LogAction {
  return { kind: "expireLeases", leaseIds: [...new Set(leaseIds)].sort((left, right) => left - right) };
}

/**
 * Ends those of the leases that belong to a key's own time to live, and are due. Followers that lack write level 7 ask for it.
 * @throws AspenError as `RaftNode.propose`
 */
export async function endKeyLeases(
  state: ConsensusGateway,
  leaseIds: readonly LeaseId[],
  nowMs: number,
): Promise<void> {
  const { machine } = state;
  const due = leaseIds.filter((leaseId) =>
    machine.leaseKeys(leaseId, 1).keys.some((key) => (machine.get(key)?.expiry?.deadlineMs ?? Infinity) <= nowMs),
  );
  if (due.length > 0) await state.propose(endOf(due));
}
