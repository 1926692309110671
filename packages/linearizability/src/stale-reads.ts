/**
 * Checks the guarantee of stale reads, which is weaker than linearizability: a client sees its own writes, never goes back
 * in time, and sees all of a transaction or none of it. No search is needed, because revisions give the order of all states.
 */

/** A call that was answered. Times are compared only within one client. */
export type RevisionedCall = {
  readonly client: string;
  readonly invokedAt: number;
  readonly returnedAt: number;
  readonly revision: number;
} & (
  | { readonly kind: "write"; readonly keys: readonly string[] }
  /** Anything else that shows the client a revision, such as a linearizable read or a change from a watch. */
  | { readonly kind: "observation" }
  | {
      readonly kind: "staleRead";
      /** Each key with the revision that wrote its value. That is `undefined` if it is unknown, as after a deletion. */
      readonly entries: readonly (readonly [key: string, modRevision: number | undefined])[];
      /** The writes of its client that it must see: all that were called before it, or only those answered before it. */
      readonly follows: "calledWrites" | "answeredWrites";
    }
);

type Write = Extract<RevisionedCall, { readonly kind: "write" }>;

interface StaleReadViolation {
  readonly rule: "ownWrites" | "monotonic" | "wholeTransactions";
  readonly read: RevisionedCall;
  /** The call that the read contradicts. It is missing if the read contradicts its own revision. */
  readonly other?: RevisionedCall;
}

/** Returns a violation, if there is one. The history may lack calls, such as writes with an unknown outcome. */
export function findStaleReadViolation(history: readonly RevisionedCall[]): StaleReadViolation | undefined {
  const writes = history.filter((call) => call.kind === "write");
  for (const calls of Map.groupBy(history, ({ client }) => client).values()) {
    const violation = findStepBack(calls);
    if (violation !== undefined) return violation;
  }
  for (const read of history) {
    const violation = findMissedWrite(read, writes);
    if (violation !== undefined) return violation;
  }
  return undefined;
}

/** Compares each stale read of one client with the newest call that had returned before the read was called. */
function findStepBack(calls: readonly RevisionedCall[]): StaleReadViolation | undefined {
  const starts = calls
    .filter(({ kind }) => kind === "staleRead")
    .map((call) => ({ call, at: call.invokedAt, is: "start" }));
  const ends = calls.map((call) => ({ call, at: call.returnedAt, is: "end" }));
  let newest: RevisionedCall | undefined;
  // The sort is stable, so a start and an end at the same time count as concurrent.
  for (const { call, is } of [...starts, ...ends].toSorted((a, b) => a.at - b.at)) {
    if (is === "end" && call.revision > (newest?.revision ?? 0)) newest = call;
    if (is === "start" && newest !== undefined && call.revision < newest.revision) {
      return { rule: newest.kind === "write" ? "ownWrites" : "monotonic", read: call, other: newest };
    }
  }
  return undefined;
}

function findMissedWrite(read: RevisionedCall, writes: readonly Write[]): StaleReadViolation | undefined {
  if (read.kind !== "staleRead") return undefined;
  const mustFollow = ({ client, invokedAt }: Write): boolean =>
    read.follows === "calledWrites" && invokedAt < read.invokedAt && client === read.client;
  for (const [key, modRevision = read.revision] of read.entries) {
    if (modRevision > read.revision) return { rule: "wholeTransactions", read };
    for (const other of writes) {
      if (other.revision <= modRevision || !other.keys.includes(key)) continue;
      if (other.revision <= read.revision) return { rule: "wholeTransactions", read, other };
      if (mustFollow(other)) return { rule: "ownWrites", read, other };
    }
  }
  return undefined;
}
