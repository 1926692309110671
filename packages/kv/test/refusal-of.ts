import { AspenError, type ErrorCode } from "@aspenjs/runtime";

/** The `AspenError` that the call throws; `undefined` when it succeeds. Rethrows any other error. */
export function refusalOf(call: () => unknown): AspenError | undefined {
  try {
    call();
  } catch (error) {
    if (error instanceof AspenError) return error;
    throw error;
  }
  return undefined;
}

export function codeOf(call: () => unknown): ErrorCode | undefined {
  return refusalOf(call)?.code;
}
