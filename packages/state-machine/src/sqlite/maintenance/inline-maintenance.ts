import { SerialQueue } from "@aspenjs/runtime/internal";
import { MaintenanceWork, type Maintenance, type MaintenanceOutcome, type MaintenanceTask } from "./maintenance.ts";

/**
 * Runs maintenance tasks on the calling thread. It is for small tasks, and for all tasks in a simulation, which must
 * control the order of all work.
 */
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
