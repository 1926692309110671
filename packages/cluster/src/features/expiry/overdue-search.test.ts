import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { deadlinesOf } from "./due-leases.ts";
import { overdueInRanges } from "./overdue-search.ts";

const NOW_MS = 1_000;
const value = new Uint8Array();
const all = (prefix) => ({ range: { kind: "prefix", prefix }, limit: Infinity });

async function storeWith(keys, level = 2) {
  const consensus = new LoneConsensus(createVirtualClock());
  await consensus.apply({ kind: "raiseWriteLevel", level }, 0);
  for (const [key, ttlMs] of keys) await consensus.apply({ kind: "set", key, value, ttlMs }, 0);
  return consensus;
}

/** The machine as one of another backend has it, without the internal methods. */
function publicPartOf(machine) {
  const names = ["get", "scan", "lease", "leaseKeys", "leasesDueBy", "keyLeasesDueBy"];
  return Object.fromEntries(names.map((name) => [name, machine[name].bind(machine)]));
}

test.each([
  ["with the expiry index", 2, (machine) => machine],
  ["below write level 2", 1, (machine) => machine],
  ["of another backend", 2, publicPartOf],
])("a search in a state %s ends exactly the overdue keys of its range", async (_, level, wrap) => {
  for (let seed = 1; seed <= 12; seed += 1) {
    const random = new SeededRandom(seed);
    const [ownShare, overdueShare] = [random.pick([1, 50, 99]), random.pick([1, 30, 100])];
    const keys = Array.from({ length: 600 }, (_key, at) => [
      `${random.below(100) < ownShare ? "own" : "other"}/${random.below(1_000)}/${at}`,
      random.below(100) < overdueShare ? 100 + random.below(NOW_MS - 99) : random.pick([NOW_MS + 1, undefined]),
    ]);
    const consensus = await storeWith(keys, level);
    await consensus.apply({ kind: "leaseGrant", leaseId: 9_999, ttlMs: 100 }, 0);
    await consensus.apply({ kind: "set", key: "own/held", value, leaseId: 9_999 }, 0);
    const machine = wrap(consensus.machine);
    for (const found of overdueInRanges(machine, [all("own/")], NOW_MS)) {
      const leaseIds = found.toSorted((left, right) => left - right);
      if (leaseIds.length > 0) await consensus.apply({ kind: "expireLeases", leaseIds }, NOW_MS);
    }
    const ended = keys.filter(([key]) => machine.get(key) === undefined);
    expect(ended, `seed ${seed}`).toEqual(keys.filter(([key, ttlMs]) => key.startsWith("own/") && ttlMs <= NOW_MS));
    expect(machine.get("own/held")).toBeDefined();
    expect(deadlinesOf(machine).grantedDueBy(NOW_MS, 1_000)).toEqual([9_999]);
  }
});

test.each([
  ["few keys are overdue", 3_000, 10],
  ["the range has few keys", 10, 3_000],
])("KOV2: a search is short if %s", async (_, liveCount, overdueCount) => {
  const { machine } = await storeWith([
    ...Array.from({ length: liveCount }, (_key, at) => [`own/${at}`, 2 * NOW_MS]),
    ...Array.from({ length: overdueCount }, (_key, at) => [`other/${at}`, NOW_MS]),
  ]);
  const lookups = [vi.spyOn(machine, "savedLease"), vi.spyOn(machine, "leaseKeys")];
  expect([...overdueInRanges(machine, [all("own/")], NOW_MS)]).toEqual([]);
  expect(lookups.reduce((sum, { mock }) => sum + mock.calls.length, 0)).toBeLessThan(100);
});
