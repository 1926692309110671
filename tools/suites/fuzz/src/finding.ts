/**
 * What an input must not do:
 * - `crash`: the decoder throws something other than its refusal, or cannot encode again what it accepted
 * - `form`: two inputs give one value, a value does not survive encoding and decoding, or a check of the target fails
 * - `hang`: takes more CPU time than any input may
 * - `allocation`: allocates more than the target's size limit allows
 * - `prototype`: changes a built-in object
 */
export type FindingKind = "crash" | "form" | "hang" | "allocation" | "prototype";

export interface Finding {
  readonly kind: FindingKind;
  readonly message: string;
  readonly input: Uint8Array;
  /** The place in our own sources where an error was thrown. */
  readonly place?: string | undefined;
}

/**
 * Whether two findings are the same failure: numbers and quoted text in a message come from the input and do not count.
 * Errors with one text from two places are two failures.
 */
export function isSameFailure(left: Finding, right: Finding): boolean {
  return left.kind === right.kind && shapeOf(left) === shapeOf(right) && left.place === right.place;
}

function shapeOf({ message }: Finding): string {
  return message
    .replaceAll(/\d+/g, "0")
    .replaceAll(/"[^"]*"/g, '""')
    .slice(0, 40);
}
