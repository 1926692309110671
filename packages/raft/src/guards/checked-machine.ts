import type { SnapshotSink, SnapshotSource, StateMachine, StorageFault } from "@aspenjs/ports";
import type { CommandMachine } from "../machine/command-machine.ts";
import { SNAPSHOT_BYTES_MAX } from "../machine/snapshot-bytes.ts";
import { assertConsecutive, entry, integer, snapshotMeta } from "./log-values.ts";
import { bytesOf, copyOf, listOf } from "./take.ts";

const takeEntries = listOf(entry);
const takeChunk = bytesOf({ bytesMax: SNAPSHOT_BYTES_MAX });

/** Returns the machine as a user gets it. `close` also calls `release`. */
export function checkedMachine<Result>(
  machine: CommandMachine<Result>,
  release: () => Promise<void>,
): StateMachine<Result> {
  return {
    get appliedState() {
      return copyOf(machine.appliedState);
    },
    get latestSnapshot() {
      return copyOf(machine.latestSnapshot);
    },
    get fault() {
      return machine.fault;
    },
    apply: async (entries) => {
      const taken = takeEntries(entries, "entries");
      if (machine.fault === undefined) assertConsecutive(taken, machine.appliedState.lastApplied);
      return await machine.apply(taken);
    },
    flush: async () => copyOfOutcome(await machine.flush()),
    sync: async () => copyOfOutcome(await machine.sync()),
    takeSnapshot: async () => copyOfOutcome(await machine.takeSnapshot()),
    openSnapshot: async () => {
      const source = await machine.openSnapshot();
      return source && checkedSource(source);
    },
    receiveSnapshot: async (meta) => checkedSink(await machine.receiveSnapshot(snapshotMeta(meta, "meta"))),
    close: async () => {
      try {
        await machine.close();
      } finally {
        await release();
      }
    },
  };
}

function checkedSource(source: SnapshotSource): SnapshotSource {
  return {
    meta: copyOf(source.meta),
    read: async (offset, length) =>
      copyOfOutcome(await source.read(integer(offset, "offset"), integer(length, "length"))),
    close: () => source.close(),
  };
}

function checkedSink(sink: SnapshotSink): SnapshotSink {
  return {
    meta: copyOf(sink.meta),
    get receivedBytes() {
      return sink.receivedBytes;
    },
    write: async (bytes) => copyOfOutcome(await sink.write(takeChunk(bytes, "bytes"))),
    install: () => sink.install(),
    close: () => sink.close(),
  };
}

/** A fault is not copied, because its cause may be any value. */
function copyOfOutcome<Outcome extends { readonly kind: string; readonly fault?: StorageFault }>(
  outcome: Outcome,
): Outcome {
  return outcome.fault === undefined ? copyOf(outcome) : outcome;
}
