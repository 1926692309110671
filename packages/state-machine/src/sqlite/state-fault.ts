import { DecodeError } from "@aspenjs/codec";
import type { StorageFault } from "@aspenjs/ports";
import { diskFaultOf } from "./sqlite-fault.ts";

/**
 * Converts an error to a storage fault, as `diskFaultOf` does. It also maps a row that cannot be decoded to `corrupt`.
 */
export function storageFaultOf(error: unknown): StorageFault {
  if (!(error instanceof DecodeError)) return diskFaultOf(error);
  return { code: "corrupt", message: `a stored row cannot be decoded: ${error.message}`, cause: error };
}
