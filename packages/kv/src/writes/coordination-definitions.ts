/**
 * The definitions of the steps `append`, `move`, `add` and `touch`. Prefixes are checked like keys, because a ticket or
 * namespace that covers a prefix also covers every key that starts with it.
 */
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { assertUserKey } from "../entries/key.ts";
import { assertValue } from "../entries/value-validation.ts";
import { assertLeaseId, assertLeaseTtl } from "../leases/lease-validation.ts";
import { limits } from "../limits.ts";
import type { AddStep, AppendStep, MoveStep, TouchStep } from "./coordination-steps.ts";
import type { Definition } from "./definition.ts";
import * as is from "./field-scope.ts";
import { STAMP_LENGTH } from "./stamp.ts";

const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number;

export const APPEND: Definition<AppendStep> = {
  validate: ({ prefix, value, delayMs = 0, dueAt, leaseId }) => {
    assertUserKey(prefix);
    const size = utf8ByteLength(prefix) + STAMP_LENGTH;
    const max = limits.keyBytesMax;
    if (size > max) {
      const message = `key of ${size} bytes, including ${STAMP_LENGTH} of its stamp, exceeds ${max}`;
      throw new AspenError("key_too_large", message, { details: { size, max } });
    }
    assertValue(value);
    if (dueAt !== undefined && delayMs !== 0) {
      throw new AspenError("invalid_request", "give delayMs or dueAt, not both");
    }
    assertInteger("delayMs", delayMs, 0, limits.leaseTtlMsMax);
    if (leaseId !== undefined) assertLeaseId(leaseId);
  },
  scope: { prefix: is.readKey, value: is.storedValue, leaseId: is.usedLease },
  addsData: () => true,
};

export const MOVE: Definition<MoveStep> = {
  validate: ({ from, to, limit }) => {
    assertUserKey(from);
    assertInteger("the limit of a move", limit, 0, limits.changedKeysMax);
    if (to === undefined) return;
    assertUserKey(to);
    if (arePrefixesNested(from, to)) {
      throw new AspenError("invalid_request", 'in a move, neither "from" nor "to" may start with the other');
    }
  },
  scope: { from: is.readKey, to: is.readKey },
  // A move adds no key and no value. Nodes account separately for the bytes by which it makes keys longer.
  addsData: () => false,
};

export const ADD: Definition<AddStep> = {
  validate: ({ key, amount, min = MIN_SAFE_INTEGER, max = MAX_SAFE_INTEGER }) => {
    assertUserKey(key);
    assertInteger("amount", amount, MIN_SAFE_INTEGER, MAX_SAFE_INTEGER);
    assertInteger("min", min, MIN_SAFE_INTEGER, MAX_SAFE_INTEGER);
    assertInteger("max", max, min, MAX_SAFE_INTEGER);
  },
  scope: { key: is.readKey },
  addsData: () => true,
};

export const TOUCH: Definition<TouchStep> = {
  validate: ({ key, ttlMs }) => {
    assertUserKey(key);
    assertLeaseTtl(ttlMs);
  },
  scope: { key: is.changedKey },
  addsData: () => false,
};

/**
 * Whether one prefix starts with the other. A move between such prefixes could overwrite a key that it has yet to move.
 */
export function arePrefixesNested(from: string, to: string): boolean {
  return from.startsWith(to) || to.startsWith(from);
}

function assertInteger(name: string, number: number, min: number, max: number): void {
  if (Number.isSafeInteger(number) && number >= min && number <= max) return;
  throw new AspenError("invalid_request", `${name} is an integer from ${min} to ${max}`, { details: { min, max } });
}
