import { findStaleReadViolation, type RevisionedCall } from "@aspenjs/linearizability/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { Answer, Call, RecordedCall } from "../../observation/client-events.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";

/** A stale read may stop waiting for a write at half of its deadline. This share leaves room for rounding and drift. */
const PATIENT_SHARE = 0.4;

/** Checks that stale reads see the writes of their client, never go back in time, and show no part of a transaction. */
export class StaleReads implements ClusterObserver {
  readonly name = "stale reads";
  readonly #history: RevisionedCall[] = [];

  onCall({ client, call, outcome, place, startedUs, endedUs }: RecordedCall): void {
    if (outcome.kind !== "answered" || place === undefined) return;
    const { answer } = outcome;
    const { connection, invokedAt, returnedAt, deadlineMs } = place;
    const common = { client: `${client}/${connection}`, invokedAt, returnedAt, revision: answer.result.revision };
    if (call.kind === "write" || answer.kind === "write") {
      this.#history.push({ ...common, kind: "write", keys: keysSetBy(call) });
    } else if (answer.result.consistency === "stale") {
      const mayPass =
        call.fallback !== undefined ||
        (call.kind === "scan" && call.isInSql) ||
        (endedUs - startedUs) / 1_000 >= Math.floor(PATIENT_SHARE * deadlineMs);
      const follows = mayPass ? "answeredWrites" : "calledWrites";
      this.#history.push({ ...common, kind: "staleRead", entries: entriesOf(call, answer), follows });
    } else this.#history.push({ ...common, kind: "observation" });
  }

  assertAllChecked(): void {
    const violation = findStaleReadViolation(this.#history);
    assert(violation === undefined, `a stale read breaks its guarantee: ${JSON.stringify(violation)}`);
  }
}

/** Returns the keys that a call is sure to set. `Answers` compares reads with the effects of all other writes. */
function keysSetBy(call: Call): readonly string[] {
  if (call.kind !== "write") return [];
  const { command } = call;
  if (command.kind === "setMulti") return command.pairs.map(({ key }) => key);
  return command.kind === "set" ? [command.key] : [];
}

function entriesOf(call: Call, answer: Answer): [key: string, modRevision: number | undefined][] {
  if (call.kind === "get" && answer.kind === "get") return [[call.key, answer.result.entry?.modRevision]];
  if (call.kind === "getMulti" && answer.kind === "getMulti") {
    return call.keys.map((key, at) => [key, answer.result.entries[at]?.modRevision]);
  }
  assert(answer.kind === "scan", "a read has an answer of its kind");
  return answer.result.entries.map(({ key, modRevision }) => [key, modRevision]);
}
