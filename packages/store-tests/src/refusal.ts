import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { fail, ok, show } from "@aspenjs/runtime/internal/assertions";

/** Requires that the call fails with an `AspenError` of this code, and returns the error. */
export async function refusal(call: Promise<unknown>, code: ErrorCode): Promise<AspenError> {
  let result: unknown;
  try {
    result = await call;
  } catch (error) {
    ok(error instanceof AspenError, `expected an AspenError ${code}, got ${String(error)}`);
    ok(error.code === code, `expected ${code}, got ${error.code}: ${error.message}`);
    return error;
  }
  return fail(`expected ${code}, but the call returned ${show(result)}`);
}
