/**
 * Encodes the transaction steps `append`, `move` and `add`. Default values are written explicitly, so that replicas of
 * every release apply the same operation (PC3).
 */
import { DecodeError } from "@aspenjs/codec";
import { limits, type AddStep, type AppendStep, type MoveStep } from "@aspenjs/kv";
import { arePrefixesNested } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { leaseIdCell, readLeaseId } from "../fields/lease.ts";
import { integerCell, keyCell, readKey, readValue, valueCell } from "../fields/scalars.ts";
import type { Variant } from "../fields/variant-codec.ts";

const { MIN_SAFE_INTEGER } = Number;

export const APPEND_CELLS: Omit<Variant<AppendStep>, "code"> = {
  row: (code, { prefix, value, delayMs, leaseId }) => [
    code,
    keyCell(prefix),
    valueCell(value),
    integerCell("a delay", delayMs ?? 0, 0, limits.leaseTtlMsMax),
    leaseId === undefined ? null : leaseIdCell(leaseId),
  ],
  read: (row) => {
    const step = { kind: "append", prefix: readKey(row), value: readValue(row) } as const;
    const delayMs = row.integer("delayMs", 0, limits.leaseTtlMsMax);
    const leaseId = row.optional(readLeaseId);
    return { ...step, ...(delayMs === 0 ? {} : { delayMs }), ...(leaseId === undefined ? {} : { leaseId }) };
  },
};

export const MOVE_CELLS: Omit<Variant<MoveStep>, "code"> = {
  row: (code, { from, to, limit, isDueOnly, keysOnly }) => {
    assert(to === undefined || !arePrefixesNested(from, to), "the prefixes of a move are apart");
    const limitCell = integerCell("the limit of a move", limit, 0, limits.changedKeysMax);
    return [
      code,
      keyCell(from),
      to === undefined ? null : keyCell(to),
      limitCell,
      isDueOnly ?? false,
      keysOnly ?? false,
    ];
  },
  read: (row) => {
    const from = readKey(row);
    const to = row.optional(readKey);
    if (to !== undefined && arePrefixesNested(from, to)) throw new DecodeError("the prefixes of a move must be apart");
    return {
      kind: "move",
      from,
      ...(to === undefined ? {} : { to }),
      limit: row.integer("limit", 0, limits.changedKeysMax),
      ...(row.boolean("isDueOnly") ? { isDueOnly: true } : {}),
      ...(row.boolean("keysOnly") ? { keysOnly: true } : {}),
    };
  },
};

export const ADD_CELLS: Omit<Variant<AddStep>, "code"> = {
  row: (code, { key, amount, min, max, isDraining }) => [
    code,
    keyCell(key),
    integerCell("an amount", amount, MIN_SAFE_INTEGER),
    min === undefined ? null : integerCell("a lower bound", min, MIN_SAFE_INTEGER),
    max === undefined ? null : integerCell("an upper bound", max, min ?? MIN_SAFE_INTEGER),
    isDraining ?? false,
  ],
  read: (row) => {
    const step = { kind: "add", key: readKey(row), amount: row.integer("amount", MIN_SAFE_INTEGER) } as const;
    const min = row.optional((cells) => cells.integer("min", MIN_SAFE_INTEGER));
    const max = row.optional((cells) => cells.integer("max", min ?? MIN_SAFE_INTEGER));
    return {
      ...step,
      ...(min === undefined ? {} : { min }),
      ...(max === undefined ? {} : { max }),
      ...(row.boolean("isDraining") ? { isDraining: true } : {}),
    };
  },
};
