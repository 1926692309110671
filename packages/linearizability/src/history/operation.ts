import { unknownOutput, type UnknownOutput } from "../model.ts";

/**
 * One call of one process, with its answer if there was one.
 *
 * Times are any finite numbers that order events, such as milliseconds of one clock or positions in a log. A return at
 * the time of another call counts as concurrent with it, so a coarse clock never makes a good history bad.
 */
export interface Operation<Input, Output> {
  /** The process that made the call. It is shown in reports, and `areProcessesSequential` groups calls by it. */
  readonly processId: number | string;
  readonly input: Input;
  readonly invokedAt: number;
  readonly outcome: Outcome<Output>;
  /**
   * Where the object says that the operation took effect, such as a place in its log. If that order explains the history,
   * no other one is searched for. A wrong position costs time, and changes no verdict.
   */
  readonly position?: number;
}

/**
 * The answer to a call. `unknown` means that there was none, so the operation may take effect at any time after its
 * call, or never.
 */
export type Outcome<Output> =
  | { readonly kind: "returned"; readonly output: Output; readonly returnedAt: number }
  | { readonly kind: "unknown" };

/** Returns the time at which the operation returned, or `Infinity` if it has no answer. */
export function endOf(operation: Operation<unknown, unknown>): number {
  return operation.outcome.kind === "returned" ? operation.outcome.returnedAt : Infinity;
}

/** The output as `Model.step` takes it. */
export function outputOf<Output>({ outcome }: Operation<unknown, Output>): Output | UnknownOutput {
  return outcome.kind === "returned" ? outcome.output : unknownOutput;
}

/** The same call with its answer disregarded. */
export function withoutAnswer<Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> {
  return { ...operation, outcome: { kind: "unknown" } };
}
