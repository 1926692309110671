import { decodeValueBlob, type WriteCommand } from "@aspenjs/kv";
import { visitCommandValues } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";

/** Returns the blobs to which a command writes references, or `undefined` if there are none, as for most commands. */
export function writtenBlobs(command: WriteCommand): readonly ValueBlob[] | undefined {
  let blobs: ValueBlob[] | undefined;
  visitCommandValues(command, (value, use) => {
    const blob = use === "stored" ? decodeValueBlob(value) : undefined;
    if (blob !== undefined) (blobs ??= []).push(blob);
  });
  return blobs;
}
