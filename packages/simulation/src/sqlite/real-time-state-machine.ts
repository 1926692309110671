import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry, SnapshotMeta, SnapshotSink, SnapshotSource } from "@aspenjs/ports";
import { decorate, INSTANT_READS } from "../decorate.ts";
import type { VirtualTime } from "../time/virtual-time.ts";

export interface RealTimeStateMachine extends KeyValueStateMachine {
  /** Closes everything after the process has died, as an operating system does. */
  abandon(): Promise<void>;
}

/** Wraps a state machine on a real disk, so that virtual time stops while it does real I/O. */
export function inRealTime(machine: KeyValueStateMachine, time: VirtualTime): RealTimeStateMachine {
  const handles = new Set<SnapshotSource | SnapshotSink>();
  let isAbandoned = false;
  /** Remembers a snapshot handle for `abandon`. A handle that opens after the process has died is closed at once. */
  const track = (handle: SnapshotSource | SnapshotSink): void => {
    if (isAbandoned) void handle.close();
    else handles.add(handle);
  };
  return decorate(machine, INSTANT_READS, {
    async abandon() {
      isAbandoned = true;
      for (const handle of handles) await handle.close();
      await machine.close();
    },
    apply: (entries: readonly LogEntry[]) => time.hold(machine.apply(entries)),
    flush: () => time.hold(machine.flush()),
    sync: () => time.hold(machine.sync?.() ?? machine.flush()),
    checksum: () => time.hold(machine.checksum()),
    takeSnapshot: () => time.hold(machine.takeSnapshot()),
    close: () => time.hold(machine.close()),
    async openSnapshot(): Promise<SnapshotSource | undefined> {
      const source = await time.hold(machine.openSnapshot());
      if (source === undefined) return undefined;
      track(source);
      return {
        meta: source.meta,
        read: (offset, length) => time.hold(source.read(offset, length)),
        close: () => time.hold(source.close()),
      };
    },
    async receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
      const sink = await time.hold(machine.receiveSnapshot(meta));
      track(sink);
      return decorate(sink, ["meta", "receivedBytes"], {
        write: (bytes: Uint8Array) => time.hold(sink.write(bytes)),
        install: () => time.hold(sink.install()),
        close: () => time.hold(sink.close()),
      });
    },
  });
}
