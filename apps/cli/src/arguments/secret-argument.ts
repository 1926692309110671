import { resolve } from "node:path";
import { AspenError } from "@aspenjs/api";
import { UsageError } from "@aspenjs/operator/internal";
import type { ClusterSecret } from "@aspenjs/protocol";

/** @throws UsageError when the file is missing */
export async function readSecretArgument(file: string, workingDirectory: string): Promise<ClusterSecret> {
  const { readSecretFile } = await import("@aspenjs/data-directory/fs");
  try {
    return await readSecretFile(resolve(workingDirectory, file));
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) throw new UsageError(error.message);
    throw error;
  }
}
