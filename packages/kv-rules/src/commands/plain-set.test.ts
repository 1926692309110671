import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MemoryTable } from "../keys/memory-table.ts";
import { LeaseTable } from "../leases/lease-table.ts";
import { raiseWriteLevel } from "./raise-write-level.ts";
import { applyWrite } from "./write-interpreter.ts";

const set = fc.record(
  {
    kind: fc.constant("set"),
    key: fc.constantFrom("a", "b", "c", "d", "e"),
    value: fc.uint8Array({ maxLength: 2 }),
    returnPrevious: fc.boolean(),
  },
  { requiredKeys: ["kind", "key", "value"] },
);
const lifetime = fc.constantFrom(
  {},
  {},
  { ttlMs: 1_000 },
  { ttlMs: 100 },
  { ttlMs: 5_000 },
  { keepLifetime: true },
  { leaseId: 1 },
);
const command = fc.oneof(
  fc.tuple(set, lifetime).map(([given, binding]) => ({ ...given, ...binding })),
  fc.constantFrom({ kind: "delete", key: "a" }, { kind: "leaseGrant", leaseId: 1, ttlMs: 1_000 }),
);

function run(commands, level, isShort) {
  const [table, leases, recorded] = [new MemoryTable(), new LeaseTable({ leases: [], extendedAtMs: 0 }), []];
  if (level > 0) raiseWriteLevel(level, { table, leases });
  const history = { copiesChanges: isShort, record: (revision, ms, changes) => recorded.push([revision, ms, changes]) };
  const results = commands.map((each, position) => {
    const place = { revision: recorded.length, index: position + 1, logTimeMs: 50 * position };
    return applyWrite(each, { table, leases, history, ...place, hasDeadlines: level === 7 });
  });
  return { results, recorded, entries: table.heldEntries(), leases: leases.saved() };
}

test("the short path of a set has the results, changes and entries of the general rule", async () => {
  await fc.assert(
    fc.property(fc.array(command, { maxLength: 100, size: "max" }), fc.constantFrom(0, 2, 7, 7), (commands, level) => {
      expect(run(commands, level, true)).toStrictEqual(run(commands, level, false));
    }),
  );
});
