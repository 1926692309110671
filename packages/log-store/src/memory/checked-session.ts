import { copyData } from "@aspenjs/codec/internal";
import { anArray, anInteger, anObject, optional, someBytes } from "@aspenjs/runtime/internal";
import type { RowDisk } from "../rows/row-disk.ts";
import { checkHeader } from "../store/checked-parts.ts";

const checkIndex = anInteger();
const checkChanges = anArray(
  anObject({
    header: checkHeader,
    rows: anArray(anObject({ index: checkIndex, bytes: someBytes() })),
    dead: optional(anObject({ first: checkIndex, last: checkIndex })),
  }),
);

/** A session of a memory disk that checks its arguments, and shares no bytes with its caller. */
export function checkedSession(session: RowDisk): RowDisk {
  return {
    ...session,
    readHeader: () => copyData(session.readHeader()),
    readRow(index) {
      checkIndex(index, "index");
      return copyData(session.readRow(index));
    },
    adopt: (header) => checkHeader(header, "header"),
    async commit(changes) {
      checkChanges(changes, "changes");
      return copyData(await session.commit(copyData(changes)));
    },
  };
}
