import { compareKeys, type KeyValueEntry, type KeyValueStateMachine } from "@aspenjs/kv";
import { prefixEnd } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "./consensus-gateway.ts";

const PAGE_ENTRIES = 64;

/**
 * Yields the system entries with this prefix whose keys sort after `after`, reading them page by page.
 * @throws AspenError
 */
export function* systemEntries(
  machine: KeyValueStateMachine,
  prefix: string,
  after = "",
): Generator<KeyValueEntry, void> {
  const upper = prefixEnd(prefix);
  assert(upper !== undefined, "a prefix of system keys has an end");
  let lower = compareKeys(after, prefix) < 0 ? prefix : `${after}\0`;
  // The first page is small, because many callers want only the first few entries.
  for (let limit = 4; compareKeys(lower, upper) < 0; limit = PAGE_ENTRIES) {
    const page = machine.scanSystem({ lower, upper }, limit);
    yield* page.entries;
    if (!page.isTruncated) return;
    lower = `${page.entries.at(-1)?.key}\0`;
  }
}

/**
 * Sets system entries in one transaction, and deletes those without a value.
 * @param unchanged keys that must still be as this node has them now
 * @returns whether they were, so that the write took place
 * @throws AspenError as `RaftNode.propose`
 */
export async function writeSystemEntries(
  state: ConsensusGateway,
  values: ReadonlyMap<string, Uint8Array | undefined>,
  unchanged: readonly string[] = [],
): Promise<boolean> {
  const outcome = await state.propose({
    kind: "transaction",
    compares: unchanged.map((key) => ({
      key,
      target: "modRevision",
      operator: "=",
      number: state.machine.get(key)?.modRevision ?? 0,
    })),
    success: Array.from(values, ([key, value]) =>
      value === undefined ? { kind: "delete", key } : { kind: "set", key, value },
    ),
    failure: [],
  });
  assert(outcome.kind === "written" && outcome.result.kind === "transaction", "a transaction has its result");
  return outcome.result.succeeded;
}
