import fc from "fast-check";
import { expect, test } from "vitest";
import { MemoryTable } from "../keys/memory-table.ts";
import { LeaseTable } from "../leases/lease-table.ts";
import { applyWrite } from "./write-interpreter.ts";

const set = fc.record(
  {
    kind: fc.constant("set"),
    key: fc.constantFrom("a", "b"),
    value: fc.uint8Array({ maxLength: 2 }),
    returnPrevious: fc.boolean(),
  },
  { requiredKeys: ["kind", "key", "value"] },
);
const lifetime = fc.constantFrom({}, {}, { ttlMs: 1_000 }, { keepLifetime: true }, { leaseId: 1 });
const command = fc.oneof(
  fc.tuple(set, lifetime).map(([given, binding]) => ({ ...given, ...binding })),
  fc.constantFrom({ kind: "delete", key: "a" }, { kind: "leaseGrant", leaseId: 1, ttlMs: 1_000 }),
);

function run(commands, copiesChanges) {
  const [table, leases, recorded] = [new MemoryTable(), new LeaseTable({ leases: [], extendedAtMs: 0 }), []];
  const history = { copiesChanges, record: (...given) => recorded.push(given) };
  const results = commands.map((each, position) =>
    applyWrite(each, { table, leases, history, revision: recorded.length, index: position + 1, logTimeMs: position }),
  );
  return { results, recorded, entries: [table.get("a"), table.get("b")], leases: leases.saved() };
}

test("the short path of a set has the results, changes and entries of the general rule", () => {
  fc.assert(
    fc.property(fc.array(command), (commands) => {
      expect(run(commands, true)).toStrictEqual(run(commands, false));
    }),
  );
});
