/**
 * The mark of a permanent learner, which is a node with `voter: false`. It is a last cell `true` that rows about other
 * nodes lack.
 */
import { DecodeError } from "@aspenjs/codec";
import type { Field, Message } from "../operations/field.ts";

type Marked<Value> = Value & { readonly isPermanentLearner?: true };

export function markable<Value extends object>(field: Field<Value>): Field<Marked<Value>> {
  return {
    cells: (value) => [...field.cells(value), ...(value.isPermanentLearner === true ? [true] : [])],
    read: (row, name) => {
      const value = field.read(row, name);
      if (row.remaining === 0) return value;
      if (!row.boolean("isPermanentLearner")) throw new DecodeError("the mark of a permanent learner is never false");
      return { ...value, isPermanentLearner: true };
    },
  };
}

export function markableMessage<Value extends { readonly kind: string }>(
  message: Message<Value>,
): Message<Marked<Value>> {
  return { ...markable(message), kind: message.kind };
}
