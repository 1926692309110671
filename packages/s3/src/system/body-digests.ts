import { createHash, getFips } from "node:crypto";
import { setImmediate } from "node:timers/promises";

/** The thread also runs Raft, so it hashes only this much in one turn of its event loop. */
const STEP_BYTES = 512 * 1024;

/**
 * Returns the headers with which the service checks an upload. Without the SHA-256, the SDK would hash a whole part in
 * one turn. The MD5 is for buckets with Object Lock, which demand a checksum; Node.js lacks it in FIPS mode.
 */
export async function digestHeaders(body: Uint8Array): Promise<Record<string, string>> {
  const sha256 = createHash("sha256");
  const md5 = getFips() === 1 ? undefined : createHash("md5");
  for (let offset = 0; offset < body.length; offset += STEP_BYTES) {
    const step = body.subarray(offset, offset + STEP_BYTES);
    sha256.update(step);
    md5?.update(step);
    await setImmediate();
  }
  return { "x-amz-content-sha256": sha256.digest("hex"), ...(md5 && { "content-md5": md5.digest("base64") }) };
}
