/**
 * Incomplete definitions of commands do not compile. The step `types` of the gate checks this file, and fails if a line
 * with `@ts-expect-error` has no error. It is here because that step leaves out the tests inside of packages.
 */
import { expectTypeOf, test } from "vitest";
import type { KeyRange } from "../../packages/kv/src/entries/key-range.ts";
import type { Definition } from "../../packages/kv/src/writes/definition.ts";
import type { ByTag, Definitions } from "../../packages/kv/src/writes/definitions.ts";
import * as is from "../../packages/kv/src/writes/field-scope.ts";
import type { DeleteCommand, WriteCommand } from "../../packages/kv/src/writes/write-command.ts";
import type { CommandRule } from "../../packages/kv-rules/src/commands/write-interpreter.ts";
import type { Variant, Variants } from "../../packages/protocol/src/fields/variant-codec.ts";

interface Move {
  readonly kind: "move";
  readonly range: KeyRange;
  readonly to: string;
  readonly limit: number;
  readonly leaseId?: number;
}

const scope = { range: is.changedRange, to: is.changedKey, leaseId: is.usedLease };
const rest = { validate: () => undefined, addsData: () => true };
const defineMove = (definition: Definition<Move>) => definition;

test("a definition needs all of its parts", () => {
  const { validate, addsData } = defineMove({ ...rest, scope });
  // @ts-expect-error no key scope
  defineMove(rest);
  // @ts-expect-error no validation
  defineMove({ scope, addsData });
  // @ts-expect-error no word on space
  defineMove({ scope, validate });
});

test("a scope needs every key, range and lease, each in a role of its type", () => {
  const { range, to, leaseId } = scope;
  // @ts-expect-error no second key
  defineMove({ ...rest, scope: { range, leaseId } });
  // @ts-expect-error no range
  defineMove({ ...rest, scope: { to, leaseId } });
  // @ts-expect-error no lease, although it is optional in the command
  defineMove({ ...rest, scope: { range, to } });
  // @ts-expect-error a range is no key
  defineMove({ ...rest, scope: { ...scope, range: is.changedKey } });
  // @ts-expect-error a list of objects needs the scope of its items
  is.listOf(is.objectOf<{ readonly key: string; readonly value: Uint8Array }>({ value: is.storedValue }));
});

test("a table needs every kind, a codec both directions, and a rule the result of its command", () => {
  type Today = ByTag<WriteCommand, "kind">;
  type WithMove = ByTag<WriteCommand | Move, "kind">;
  expectTypeOf<Definitions<Today>>().not.toExtend<Definitions<WithMove>>();
  expectTypeOf<Variants<Today>>().not.toExtend<Variants<WithMove>>();
  expectTypeOf<Omit<Variant<Move>, "read">>().not.toExtend<Variant<Move>>();
  expectTypeOf<Omit<Variant<Move>, "row">>().not.toExtend<Variant<Move>>();
  const defineDelete = (rule: CommandRule<DeleteCommand>) => rule;
  const { run, isUndoable } = defineDelete({
    isUndoable: () => false,
    run: () => ({ kind: "delete", revision: 1, deletedCount: 0 }),
  });
  // @ts-expect-error no word on undoing
  defineDelete({ run });
  // @ts-expect-error the result of another command
  defineDelete({ isUndoable, run: () => ({ kind: "set", revision: 1 }) });
});
