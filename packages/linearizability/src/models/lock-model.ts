import {
  HistoryError,
  refused,
  unknownInput,
  unknownOutput,
  type Model,
  type Refused,
  type UnknownOutput,
} from "../model.ts";

/** A call to a lock that hands out fencing tokens. */
export type LockInput =
  | { readonly kind: "acquire" }
  | { readonly kind: "release"; readonly token: number }
  /** Asks whether this token holds the lock. */
  | { readonly kind: "check"; readonly token: number }
  /**
   * Frees the lock, whichever token holds it. For leased locks record one `expire` with an unknown outcome for each
   * acquisition, called at the earliest time at which the lease may end. If the token is known, record a `release` of
   * it with an unknown outcome instead: it narrows the search.
   */
  | { readonly kind: "expire" };

/**
 * The answer to a call of a lock. For `release` and `check`, `true` means that the token held the lock before the
 * operation; for `expire`, that any token did.
 */
export type LockOutput = { readonly kind: "acquired"; readonly token: number } | { readonly kind: "held" } | boolean;

/**
 * Who holds a lock. `unseen` means that an `acquire` without an answer holds it. Its token is unknown, except that it
 * is a whole number above `highest` and not in `excluded`.
 */
export type LockHolder =
  | { readonly kind: "none" }
  | { readonly kind: "token"; readonly token: number }
  | { readonly kind: "unseen"; readonly excluded: readonly number[] };

/** Who holds a lock, and the highest fencing token so far. */
export interface LockState {
  /** The highest fencing token that is known to have been handed out. */
  readonly highest: number;
  readonly holder: LockHolder;
}

const none: LockHolder = { kind: "none" };

/** A lock that at most one token holds at a time. Each new token is a whole number above all earlier ones. */
export function createLockModel(highestToken = 0): Model<LockState, LockInput, LockOutput> {
  return {
    name: "lock",
    initialState: { highest: highestToken, holder: none },
    step: lockStep,
    stateKey: stateText,
    stateText,
    operationText: (input, output) => `${inputText(input)} -> ${outputText(output)}`,
    isRead: (input, output) => {
      if (input.kind === "check") return true;
      return input.kind === "acquire" ? isHeld(output) : output === false;
    },
    inputKey: inputText,
    isLost: ({ highest }, _input, output) => {
      return typeof output !== "boolean" && output.kind === "acquired" && output.token <= highest;
    },
  };
}

function lockStep(state: LockState, input: LockInput, output: LockOutput | UnknownOutput): LockState | Refused {
  if (input.kind === "acquire") return afterAcquire(state, output);
  if (output !== unknownOutput && typeof output !== "boolean") throw impossibleOutput(input, output);
  switch (input.kind) {
    case "expire":
      if (state.holder.kind === "none") return output === true ? refused : state;
      return output === false ? refused : { highest: lowestOf(state), holder: none };
    case "release": {
      const mayHold = isPossible(state, input.token);
      if (output === false || !mayHold) return output === true ? refused : without(state, input.token);
      return { highest: Math.max(state.highest, input.token), holder: none };
    }
    case "check":
      if (output === unknownOutput) return state;
      if (!output) return without(state, input.token);
      return isPossible(state, input.token) ? heldBy(input.token) : refused;
    default:
      throw unknownInput(input);
  }
}

function afterAcquire(state: LockState, output: LockOutput | UnknownOutput): LockState | Refused {
  const isFree = state.holder.kind === "none";
  if (output === unknownOutput) return isFree ? { ...state, holder: { kind: "unseen", excluded: [] } } : state;
  if (typeof output === "boolean") throw impossibleOutput({ kind: "acquire" }, output);
  if (output.kind === "held") return isFree ? refused : state;
  if (!Number.isSafeInteger(output.token)) throw new HistoryError(`the token ${output.token} is not a whole number`);
  return isFree && output.token > state.highest ? heldBy(output.token) : refused;
}

/** Returns the state after learning that this token does not hold the lock, or `refused` if it must be the holder. */
function without(state: LockState, token: number): LockState | Refused {
  if (!isPossible(state, token)) return state;
  if (state.holder.kind !== "unseen") return refused;
  const excluded = [...state.holder.excluded, token].toSorted((left, right) => left - right);
  return { ...state, holder: { kind: "unseen", excluded } };
}

function isPossible({ highest, holder }: LockState, token: number): boolean {
  switch (holder.kind) {
    case "none":
      return false;
    case "token":
      return holder.token === token;
    case "unseen":
      return token > highest && !holder.excluded.includes(token);
  }
}

/** The lowest token that the holder may have. All later tokens are higher than it. */
function lowestOf({ highest, holder }: LockState): number {
  if (holder.kind !== "unseen") return highest;
  let token = highest + 1;
  while (holder.excluded.includes(token)) token += 1;
  return token;
}

function heldBy(token: number): LockState {
  return { highest: token, holder: { kind: "token", token } };
}

function isHeld(output: LockOutput | UnknownOutput): boolean {
  return output !== unknownOutput && typeof output !== "boolean" && output.kind === "held";
}

function impossibleOutput(input: LockInput, output: LockOutput): HistoryError {
  return new HistoryError(`"${inputText(input)}" cannot answer "${outputText(output)}"`);
}

function stateText({ highest, holder }: LockState): string {
  switch (holder.kind) {
    case "none":
      return `free, after token ${highest}`;
    case "token":
      return `held by ${holder.token}`;
    case "unseen": {
      const exception = holder.excluded.length === 0 ? "" : `, not ${holder.excluded.join(", ")}`;
      return `held by an unknown token above ${highest}${exception}`;
    }
  }
}

function inputText(input: LockInput): string {
  return "token" in input ? `${input.kind} ${input.token}` : input.kind;
}

function outputText(output: LockOutput | UnknownOutput): string {
  if (output === unknownOutput) return "?";
  if (typeof output === "boolean") return output ? "yes" : "no";
  return output.kind === "held" ? "held" : `acquired ${output.token}`;
}
