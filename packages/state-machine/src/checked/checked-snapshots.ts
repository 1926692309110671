/** The objects for snapshots that a user's state machine returns (MU1, MU2). */
import { copyData, copyLogId, copyStoredMembership } from "@aspenjs/codec/internal";
import type { SnapshotMeta, SnapshotReader, SnapshotSink, SnapshotSource, StateMachine } from "@aspenjs/ports";
import { anInteger } from "@aspenjs/runtime/internal";
import { stateMachineLimits } from "../limits.ts";
import { checkBytes, checkSnapshotMeta, checkText } from "./arguments.ts";

const checkLength = anInteger({ max: stateMachineLimits.snapshotReadBytesMax });

export async function receiveChecked(machine: StateMachine<unknown>, meta: SnapshotMeta): Promise<SnapshotSink> {
  checkSnapshotMeta(meta, "meta");
  const sink = await machine.receiveSnapshot({
    lastIncluded: copyLogId(meta.lastIncluded),
    membership: copyStoredMembership(meta.membership),
    byteLength: meta.byteLength,
    digest: copyData(meta.digest),
  });
  return {
    meta: copyData(sink.meta),
    get receivedBytes() {
      return sink.receivedBytes;
    },
    async write(bytes) {
      checkBytes(bytes, "bytes");
      return copyData(await sink.write(copyData(bytes)));
    },
    install: async () => copyData(await sink.install()),
    close: () => sink.close(),
  };
}

export function checkedSource(source: SnapshotSource): SnapshotSource {
  const checkOffset = anInteger({ max: source.meta.byteLength });
  const openReader = source.openReader?.bind(source);
  return {
    meta: copyData(source.meta),
    async read(offset, length) {
      checkOffset(offset, "offset");
      checkLength(length, "length");
      const outcome = await source.read(offset, length);
      // Both backends return bytes that they do not keep.
      return outcome.kind === "bytes" ? outcome : copyData(outcome);
    },
    ...(openReader && { openReader: async () => checkedReader(await openReader()) }),
    close: () => source.close(),
  };
}

export function checkedReader(reader: SnapshotReader): SnapshotReader {
  return {
    contents: copyData(reader.contents),
    async entriesAfter(key) {
      checkText(key, "key");
      return reader.entriesAfter(key);
    },
    close: () => reader.close(),
  };
}
