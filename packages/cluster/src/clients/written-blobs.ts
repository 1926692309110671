import { decodeValueBlob, type ValueBlob, type WriteCommand } from "@aspenjs/api";
import { visitCommandValues } from "@aspenjs/api/internal";

/** Returns the blobs to which a command writes references, or `undefined` if there are none, as for most commands. */
export function writtenBlobs(command: WriteCommand): readonly ValueBlob[] | undefined {
  let blobs: ValueBlob[] | undefined;
  visitCommandValues(command, (value, use) => {
    const blob = use === "stored" ? decodeValueBlob(value) : undefined;
    if (blob !== undefined) (blobs ??= []).push(blob);
  });
  return blobs;
}
