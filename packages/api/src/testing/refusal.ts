import { fail, ok } from "node:assert/strict";
import { inspect } from "node:util";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";

/** Keeps the message short when the result holds megabytes. */
const SHOWN_RESULT = { maxArrayLength: 10, maxStringLength: 200 };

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
  return fail(`expected ${code}, but the call returned ${inspect(result, SHOWN_RESULT)}`);
}
