/**
 * Generic operations on a command or result of any kind, all derived from the tables in `definitions.ts`. Every put
 * passes through here several times, so a `set` has shortcuts with the same outcome.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { KeyRange } from "../entries/key-range.ts";
import { commandDefinition, commandFields, resultFields } from "./definitions.ts";
import { HIDDEN, type FieldMap, type HidingMap, type ValueUse } from "./field-scope.ts";
import type { WriteCommand, WriteResult } from "./write-command.ts";

/**
 * Checks a command before it is proposed to consensus: every replica applies what passes.
 * @throws AspenError `invalid_request`, `key_too_large`, `value_too_large`, `batch_too_large`
 */
export function assertWriteCommand(command: WriteCommand): void {
  commandDefinition(command).validate(command);
}

/** Whether the command may need more space. */
export function addsData(command: WriteCommand): boolean {
  return commandDefinition(command).addsData(command);
}

/** Returns the command with the fields that `map` replaces, or the same object if it replaces none. */
export function mapCommand(command: WriteCommand, map: FieldMap): WriteCommand {
  const mapped = commandFields(command, map, "");
  assert(mapped !== HIDDEN, "only a filter hides fields");
  return mapped;
}

/** Returns the result with the fields that `map` replaces, or the same object if it replaces none. */
export function mapResult(result: WriteResult, map: FieldMap): WriteResult {
  if (result.kind === "set" && result.previous === undefined) return result;
  const mapped = resultFields(result, map, "");
  assert(mapped !== HIDDEN, "only a filter hides fields");
  return mapped;
}

class WriteKeySet implements FieldMap {
  readonly keys: string[] = [];
  readonly ranges: KeyRange[] = [];

  key(key: string): undefined {
    this.keys.push(key);
  }

  range(range: KeyRange): undefined {
    this.ranges.push(range);
  }
}

/** The keys that a write reads or changes, in both branches of a transaction. */
export function keySetOfWrite(command: WriteCommand): Pick<WriteKeySet, "keys" | "ranges"> {
  if (command.kind === "set") return { keys: [command.key], ranges: [] };
  const keySet = new WriteKeySet();
  mapCommand(command, keySet);
  return keySet;
}

/**
 * The command without the items that name a hidden key or range, and with narrowed ranges.
 * @returns the same object if all of it is visible; `undefined` if none of its keys and ranges is
 */
export function filterCommand(
  command: WriteCommand,
  isVisible: (key: string) => boolean,
  narrow: (range: KeyRange) => KeyRange | undefined,
): WriteCommand | undefined {
  const filter: HidingMap = {
    key: (key) => (isVisible(key) ? key : HIDDEN),
    range: (range) => narrow(range) ?? HIDDEN,
  };
  const visible = commandFields(command, filter, "");
  if (visible === HIDDEN) return undefined;
  return visible === command || namesKeys(visible) ? visible : undefined;
}

/** Whether the command names any key or range. Commands that grant or revoke a lease do not. */
export function namesKeys(command: WriteCommand): boolean {
  const { keys, ranges } = keySetOfWrite(command);
  return keys.length + ranges.length > 0;
}

/** Calls `visit` with each value of the command. */
export function visitCommandValues(
  command: WriteCommand,
  visit: (value: Uint8Array, use: ValueUse, key: string) => void,
): void {
  if (command.kind === "set") visit(command.value, "stored", command.key);
  else mapCommand(command, valueVisitor(visit));
}

/**
 * This is a separate function, because a closure in `visitCommandValues` would allocate on every call, even for a
 * `set`.
 */
function valueVisitor(visit: (value: Uint8Array, use: ValueUse, key: string) => void): FieldMap {
  return {
    value: (value, use, key) => {
      visit(value, use, key);
      return value;
    },
  };
}

/** Returns the command with each value replaced by the result of `map`. */
export function mapCommandValues(command: WriteCommand, map: (value: Uint8Array) => Uint8Array): WriteCommand {
  return mapCommand(command, { value: (value) => map(value) });
}
