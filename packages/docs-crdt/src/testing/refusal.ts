import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { rejects } from "@aspenjs/runtime/internal/assertions";

/** Requires that the call fails with an `AspenError` of this code. */
export async function refusal(call: Promise<unknown>, code: ErrorCode): Promise<void> {
  await rejects(call, (error) => AspenError.isCode(error, code), `expected ${code}`);
}
