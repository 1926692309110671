/** Checks the arguments of `replicate` and its methods at run time, because plain JavaScript has no type checks. */
import { types } from "node:util";
import type { CallOptions } from "@aspenjs/kv";
import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import { reasonOf } from "@aspenjs/raft/internal";
import { AspenError } from "@aspenjs/runtime";
import { TIMER_MS_MAX, utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "./limits.ts";
import { valueToJson } from "./machine/json.ts";
import { saveChecked, type AnyMachine } from "./machine/user-state.ts";
import type { SubmitOptions } from "./replicated.ts";
import type { Submission } from "./wire/entry.ts";

const MACHINE_EXAMPLE =
  'replicate({ initial: 0, apply: (count, by) => ({ state: count + by }) }, { directory: "data" })';

export function invalid(message: string, cause?: unknown): AspenError {
  return new AspenError("invalid_request", message, { cause });
}

/** Checks the machine's definition, and returns its initial state in serialized form. */
export function saveInitial(machine: AnyMachine): Uint8Array {
  if (
    typeof machine !== "object" ||
    machine === null ||
    typeof machine.apply !== "function" ||
    !("initial" in machine)
  ) {
    throw invalid(`the first argument needs initial and apply, as in ${MACHINE_EXAMPLE}`);
  }
  if (types.isAsyncFunction(machine.apply)) {
    throw invalid("apply must be synchronous. Do I/O before submit or after it");
  }
  const { version = 0 } = machine;
  if (!Number.isInteger(version) || version < 0 || version >= 1e15) {
    throw invalid("version is an integer of at least 0 and at most 15 digits, as in { version: 2, initial, apply }");
  }
  const kinds = `${typeof machine.save} ${typeof machine.load}`;
  if (kinds !== "function function" && kinds !== "undefined undefined") {
    throw invalid("give both save and load as functions, or neither for a state that is plain JSON");
  }
  const saved = refusing("initial cannot be saved: ", () => saveChecked(machine, machine.initial));
  if (saved.byteLength <= limits.valueBytesMax) return saved;
  throw new AspenError(
    "value_too_large",
    `initial has more than ${limits.valueBytesMax} bytes: add the rest by commands`,
  );
}

export function submissionOf(value: unknown, options: SubmitOptions): Submission {
  assertOptions(options, ["id", "signal", "deadlineMs"], 'submit(command, { id: "order-17" })');
  const { id } = options;
  if (
    id !== undefined &&
    !(typeof id === "string" && id !== "" && id.isWellFormed() && utf8ByteLength(id) <= limits.idBytesMax)
  ) {
    throw invalid(`id is text of 1 to ${limits.idBytesMax} bytes, as in submit(command, { id: "order-17" })`);
  }
  const command = refusing("", () => valueToJson("command", value));
  if (utf8ByteLength(command) <= limits.valueBytesMax) return { command, id };
  throw new AspenError("value_too_large", `a command has at most ${limits.valueBytesMax} bytes as JSON: split it`);
}

/** Reads the arguments of a method with the signature `(select?, options?)`, where either may be left out. */
export function readArguments(
  call: string,
  first: unknown,
  second: unknown,
  names: readonly string[],
): { readonly select: ((state: unknown) => unknown) | undefined; readonly options: CallOptions } {
  const select = typeof first === "function" ? (first as (state: unknown) => unknown) : undefined;
  if (select === undefined && first !== undefined && (typeof first !== "object" || second !== undefined)) {
    throw invalid(`${call} takes a function that selects a part of the state, as in ${call}((state) => state.name)`);
  }
  const options = (select === undefined ? (first ?? second) : second) ?? {};
  assertOptions(options, names, `${call}((state) => state.name)`);
  return { select, options };
}

export function assertOptions(...[options, known, example]: Parameters<typeof assertKnownOptions>): void {
  assertKnownOptions(options, known, example);
  const { deadlineMs = Infinity } = options as CallOptions;
  if (deadlineMs > TIMER_MS_MAX && deadlineMs !== Infinity) {
    throw wrongCall(`options.deadlineMs must be at most ${TIMER_MS_MAX}, or Infinity`, example);
  }
}

function refusing<Value>(prefix: string, convert: () => Value): Value {
  try {
    return convert();
  } catch (cause) {
    throw invalid(`${prefix}${reasonOf(cause)}`, cause);
  }
}
