import { SerialQueue } from "@aspenjs/runtime/internal";
import { MaintenanceWork, type Maintenance, type MaintenanceOutcome, type MaintenanceTask } from "./maintenance.ts";

/** Runs the maintenance on the calling thread: small tasks, and all in simulations, which control the order of all work. */
export class InlineMaintenance implements Maintenance {
  readonly #tasks = new SerialQueue();
  readonly #work = new MaintenanceWork();

  run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>> {
    const outcome = this.#tasks.run(() => this.#work.perform(task));
    return outcome as Promise<MaintenanceOutcome<Kind>>;
  }

  async close(): Promise<void> {
    await this.#tasks.run(async () => this.#work.close());
  }
}
