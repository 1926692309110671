import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogStore, StorageFault } from "@aspenjs/ports";
import { stateMachineLimits, type StateLimits } from "@aspenjs/state-machine";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import { Overrides } from "../overrides.ts";
import type { VirtualTime } from "../time/virtual-time.ts";

/** Stores the state of a node. It outlives the node's processes. */
export interface StateDisk {
  /** Opens the state machine for a new process. @param log the log store of the same node */
  open(time: VirtualTime, log: LogStore): Promise<KeyValueStateMachine>;
  /** Simulates the death of the node's process, while the machine and its page cache stay up. */
  kill(): void;
  /** The machine lost its power: changes that were not flushed are lost. */
  cutPower(): void;
  /** Makes all writes fail. Returns a function that repairs the disk, or `undefined` if this disk cannot fail. */
  breakDown(code: "disk_full" | "io_failed"): (() => void) | undefined;
}

export class VirtualStateDisk implements StateDisk {
  readonly disk: MemoryStateDisk;
  readonly #faults = new Overrides<StorageFault | undefined>(undefined);

  constructor(limits: Partial<StateLimits> = {}) {
    this.disk = new MemoryStateDisk({ ...stateMachineLimits, ...limits });
  }

  open(): Promise<KeyValueStateMachine> {
    return Promise.resolve(createMemoryStateMachine({ disk: this.disk, isCallerTrusted: true }));
  }

  kill(): void {
    this.disk.kill();
  }

  cutPower(): void {
    this.disk.cutPower();
  }

  breakDown(code: "disk_full" | "io_failed"): () => void {
    const end = this.#faults.add({ code, message: `simulated fault: ${code}` });
    this.disk.fail(this.#faults.current);
    return () => {
      end();
      this.disk.fail(this.#faults.current);
    };
  }
}
