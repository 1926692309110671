import { isError } from "../../errors/any-realm.ts";
import { AspenError } from "../../errors/aspen-error.ts";
import { systemErrorCode } from "../file-access.ts";
import { writeOutputFile, type OutputFile } from "./output-file.ts";

/**
 * Writes a file that only its owner can read. An existing file stays until the new one is complete.
 * @throws AspenError
 */
export async function writePrivateOutput(
  path: string,
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const fill = async (file: OutputFile): Promise<void> => {
    for await (const piece of pieces) await file.write(piece);
  };
  try {
    await writeOutputFile(path, fill, { isPrivate: true, ...(signal && { signal }) });
  } catch (cause) {
    if (!(isError(cause) && "syscall" in cause)) throw cause;
    const code = ["ENOSPC", "EDQUOT"].includes(systemErrorCode(cause)) ? "disk_full" : "internal";
    throw new AspenError(code, `${path} was not written: ${cause.message}`, { cause });
  }
}
