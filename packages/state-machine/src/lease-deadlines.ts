import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { KeyValueTable, LeaseTable } from "@aspenjs/kv-rules";

type Deadlines = NonNullable<KeyValueStateMachine["deadlines"]>;

interface LeaseSource {
  /** Returns the lease table without any I/O, or `undefined` while the state cannot be read. */
  peek(): LeaseTable | undefined;
  /** Runs a read on the current state. @throws AspenError as the other reads of the state machine */
  read<Result>(read: (leases: LeaseTable, table: KeyValueTable) => Result): Result;
}

/** Implements `KeyValueStateMachine.deadlines` for the state machines in memory and in SQLite. */
export function leaseDeadlinesOf(source: LeaseSource): Deadlines {
  return {
    keyFloorMs: () => source.peek()?.keyFloorMs ?? 0,
    grantedDueBy: (logTimeMs, limit) => source.read((leases) => leases.grantedDueBy(logTimeMs, limit)),
    keysDueBy: (logTimeMs, after) =>
      source.read((leases, table) => {
        const page = leases.expiry.dueAfter(table, logTimeMs, after);
        // Before write level 2, the leases of keys went into the lease table. They come with the first page.
        const listed = after === undefined ? leases.dueBy(logTimeMs, Infinity, true) : [];
        return listed.length === 0 ? page : { ...page, leaseIds: [...listed, ...page.leaseIds] };
      }),
  };
}
