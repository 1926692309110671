import type { Operation } from "./history/operation.ts";
import type { SearchLimits } from "./search/order-search.ts";

/** The result of a check. `steps` counts how often the model was called. */
export type Verdict<Input, Output> =
  | {
      readonly kind: "linearizable";
      /** One order for each independent part. Operations without an answer appear only where an order needs them. */
      readonly orders: readonly (readonly Operation<Input, Output>[])[];
      readonly steps: number;
    }
  | { readonly kind: "violation"; readonly violation: Violation<Input, Output>; readonly steps: number }
  | {
      /** At least one part met a limit and no other part is bad, so nothing is known about the history. */
      readonly kind: "undecided";
      readonly unfinished: readonly UnfinishedPart[];
      readonly steps: number;
    };

/** A part of a history that remained undecided, with the limit that ended its search. */
export interface UnfinishedPart {
  readonly partNames: readonly string[];
  readonly operationCount: number;
  readonly limit: keyof SearchLimits;
}

/**
 * Why a history is not linearizable: the answers in `conflict` contradict each other, as far as they concern
 * `partNames`. This holds for every answer that the operations in `others` may have given, whether or not they took
 * effect, and at any time after their calls. It was checked in exactly this form. Operations called after `endsAt` play
 * no role. `conflict` is minimal as far as `shrinkStepsMax` allowed.
 */
export interface Violation<Input, Output> {
  /** Parts of the object that the violation is about. */
  readonly partNames: readonly string[];
  readonly conflict: readonly Operation<Input, Output>[];
  /** The other operations on the same parts that were called early enough to have an effect. */
  readonly others: readonly Operation<Input, Output>[];
  /** The time of the first call among the operations in `conflict`. */
  readonly startsAt: number;
  /** The time of the last return among the operations in `conflict`. */
  readonly endsAt: number;
  readonly deadEnd: DeadEnd<Input, Output>;
}

/** The longest order that was found: no order explains more answers of `conflict`. */
export interface DeadEnd<Input, Output> {
  /** The operations in that order: some of `conflict`, and others that help to explain their answers. */
  readonly order: readonly Operation<Input, Output>[];
  /** The state after `order`, as the model prints it. */
  readonly stateText: string;
  /**
   * The candidates for the next place after `order`: the remaining operations of the violation's `conflict` that were
   * called before any of them returned. The model refuses each of them in the state after `order`.
   */
  readonly stuck: readonly Operation<Input, Output>[];
}
