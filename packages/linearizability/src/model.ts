/** What `Model.step` returns when the object would not have given this output in this state. */
export const refused: unique symbol = Symbol("refused");
/** The type of {@link refused}, for the signature of a model's step. */
export type Refused = typeof refused;

/** Stands for the output of an operation without an answer. A model accepts it in every state. */
export const unknownOutput: unique symbol = Symbol("unknown output");
/** The type of {@link unknownOutput}, for the signature of a model's step. */
export type UnknownOutput = typeof unknownOutput;

/** Two states are equal if their keys are equal. */
export type StateKey = string | number | bigint | boolean | null | undefined;

/** The part of an operation that concerns one view of the object, such as one key of a map. */
export interface View<Input, Output> {
  readonly name: string;
  readonly input: Input;
  readonly output: Output | UnknownOutput;
}

/**
 * The sequential specification of an object: what it does when operations come one after another. A history is
 * linearizable with respect to a model if its operations can be put in one order that `step` accepts, in which an
 * operation that returned before another was called comes first (Herlihy and Wing 1990).
 *
 * All methods are pure functions. States are values: `step` returns a new state and never changes the given one.
 */
export interface Model<State, Input, Output> {
  /** Name of the object in reports, such as `register`. */
  readonly name: string;
  readonly initialState: State;

  /** The state after the operation, or `refused` if the object would not answer `output` in this state. */
  step(state: State, input: Input, output: Output | UnknownOutput): State | Refused;

  /**
   * Returns a key that is equal for equal states, and different otherwise. It is called at every step, so it must be
   * cheap.
   */
  stateKey(state: State): StateKey;

  /** One line for reports, such as `get x -> 4`. */
  operationText(input: Input, output: Output | UnknownOutput): string;

  stateText(state: State): string;

  /**
   * The parts of the object that the operation reads or writes. Operations that no chain of common parts connects are
   * checked separately. That is sound because linearizability is local (Herlihy and Wing 1990, theorem 1), and it is
   * much faster. Operations on different parts must not influence each other. Default: the object is one part.
   */
  partsOf?(input: Input): readonly string[];

  /**
   * Splits an operation into views, such as one for each key of a map. A view is an operation of the same model that
   * changes its part as the whole operation does, and says no more about it. A linearizable history is linearizable in
   * every view. Views are small and quick to search, so they are checked before a large part is. Default: no views.
   *
   * If the effect on a view depends on other views and no answer tells which effect it was, return one view with the
   * same name for each possible effect. The names must depend on the input alone, and an unknown output must allow at
   * least as much as any known one.
   */
  viewsOf?(input: Input, output: Output | UnknownOutput): readonly View<Input, Output>[];

  /**
   * True if an operation with this output changes nothing, such as a read, or a deletion that found nothing. Leaving it
   * out must never make another operation impossible. Default: no operation is a read.
   */
  isRead?(input: Input, output: Output | UnknownOutput): boolean;

  /**
   * Returns a key that is equal for inputs that do the same in every state. Among several such operations without an
   * answer, the search needs to try only the first.
   */
  inputKey?(input: Input): string;

  /**
   * Whether `effect` may influence an operation right after it. Returning `false` promises: wherever `effect` with any
   * output and then `input` with `output` are accepted, the same state is also reached without `effect`, or with
   * `effect` second. For an unknown `output` the promise is needed only where `input` changes the state. `true` is
   * always correct. The search uses it to skip unobserved writes and to stop where an answer cannot come true. Default:
   * `true`.
   */
  mayMatter?(effect: Input, input: Input, output: Output | UnknownOutput): boolean;

  /** True if no sequence of operations leads from this state to one in which `input` may answer `output`. */
  isLost?(state: State, input: Input, output: Output): boolean;
}

/** The history cannot have been recorded from such an object. This is a bug of the recorder, not of the object. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
}

/**
 * Returns the error for an input that the types rule out. It can still occur, because a history may come from a file
 * that another recorder wrote.
 */
export function unknownInput(input: never): HistoryError {
  return new HistoryError(`the model knows no operation ${JSON.stringify(input)}`);
}
