import type { KeyValueStateMachine, LogStore, StorageFault } from "@aspenjs/api";
import { stateMachineLimits, type StateLimits } from "@aspenjs/state-machine";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import { Overrides } from "../overrides.ts";
import type { VirtualTime } from "../time/virtual-time.ts";

/** Stores the state of a node. It outlives the node's processes. */
export interface StateDisk {
  /** @param log of the same node */
  open(time: VirtualTime, log: LogStore): Promise<KeyValueStateMachine>;
  /** The process has died; the machine still runs. */
  kill(): void;
  /** The machine lost its power: changes that were not flushed are lost. */
  cutPower(): void;
  /** Makes all writes fail. @returns a function that repairs the disk; `undefined` if this disk cannot fail */
  breakDown(code: "disk_full" | "io_failed"): (() => void) | undefined;
}

export class VirtualStateDisk implements StateDisk {
  readonly disk: MemoryStateDisk;
  readonly #faults = new Overrides<StorageFault | undefined>(undefined);

  constructor(limits: Partial<StateLimits> = {}) {
    this.disk = new MemoryStateDisk({ ...stateMachineLimits, ...limits });
  }

  open(): Promise<KeyValueStateMachine> {
    return Promise.resolve(createMemoryStateMachine({ disk: this.disk }));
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
