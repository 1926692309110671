import { systemErrorCode } from "@aspenjs/runtime/internal/fs";

/**
 * Rewrites an `identity.json` that an earlier release wrote without a checksum. On a full disk the node starts without
 * the checksum, and a later start adds it.
 */
export async function addMissingChecksum(text: string, rewrite: () => Promise<void>): Promise<void> {
  if (text.includes('"checksum"')) return;
  try {
    await rewrite();
  } catch (error) {
    if (!["ENOSPC", "EDQUOT"].includes(systemErrorCode(error))) throw error;
  }
}
