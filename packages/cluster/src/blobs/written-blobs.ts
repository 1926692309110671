import { decodeValueBlob, visitCommandValues, type ValueBlob, type WriteCommand } from "@aspenjs/api";

/** The blobs that a command writes references to; `undefined` for most commands. */
export function writtenBlobs(command: WriteCommand): readonly ValueBlob[] | undefined {
  let blobs: ValueBlob[] | undefined;
  visitCommandValues(command, (value, use) => {
    const blob = use === "stored" ? decodeValueBlob(value) : undefined;
    if (blob !== undefined) (blobs ??= []).push(blob);
  });
  return blobs;
}
