import { resolve } from "node:path";
import { UsageError } from "@aspenjs/operator/internal";
import type { ClusterSecret } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";

/**
 * Reads the cluster secret from the file that an option names.
 * @throws UsageError if the file is missing
 */
export async function readSecretArgument(file: string, workingDirectory: string): Promise<ClusterSecret> {
  const { readSecretFile } = await import("@aspenjs/data-directory/internal/fs");
  try {
    return await readSecretFile(resolve(workingDirectory, file));
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) throw new UsageError(error.message);
    throw error;
  }
}
