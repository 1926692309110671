import { outsideContext } from "@aspenjs/runtime/internal";
import type { WriteFile } from "../backup/remote-backup.ts";

/**
 * Writes a file that only its owner can read. The code is imported on demand, because every command of the command line
 * loads this module.
 */
export async function writeFileOnDemand(...parameters: Parameters<WriteFile>): Promise<void> {
  const { writePrivateOutput } = await outsideContext(() => import("@aspenjs/runtime/internal/output"));
  await writePrivateOutput(...parameters);
}
