import { access, constants } from "node:fs/promises";
import type { StorageFault } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { isShortage, outlastShortage, systemErrorCode, type ShortageWait } from "@aspenjs/runtime/internal/fs";
import { originOf, type ErrorOrigin } from "../sqlite-fault.ts";
import { storageFaultOf } from "../state-fault.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceTask } from "./maintenance.ts";

/**
 * These codes may mean a shortage of file descriptors. SQLite does not say why it cannot open a file, and after a
 * failed attempt it tries to open the file read-only.
 */
const NOT_OPENED = /^SQLITE_(CANTOPEN|READONLY)/;

interface MaintenanceConditions extends ShortageWait {
  /** Returns a fault if the state's directory is gone. */
  readonly findLoss?: (() => StorageFault | undefined) | undefined;
}

/**
 * Retries a task that has failed because of a temporary shortage, such as of file descriptors or threads, so that the
 * shortage does not stop the node (MQ3). If the abort signal ends the retries, the outcome is the fault `closed`.
 */
export class RetryingMaintenance implements Maintenance {
  readonly #inner: Maintenance;
  readonly #wait: MaintenanceConditions;

  constructor(inner: Maintenance, wait: MaintenanceConditions) {
    this.#inner = inner;
    this.#wait = wait;
  }

  async run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>> {
    // A task opens the state by its path, so it would write into a directory that has taken the place of this one.
    const fault = this.#wait.findLoss?.();
    if (fault !== undefined) return { kind: "fault", fault };
    const known: MaintenanceTask = task;
    if (known.kind === "write") {
      // A write cannot be repeated, because it transfers its buffers to the thread. So an empty write goes first, and
      // is repeated until it has got the thread and the files.
      const begun = await this.#repeat<"write">({ ...known, statements: [], memtable: undefined }, known.databasePath);
      const isReady = begun.kind === "done" && begun.result.kind === "written";
      return isReady ? this.#inner.run(task) : (begun as MaintenanceOutcome<Kind>);
    }
    if (known.kind === "checksum" || known.kind === "export" || known.kind === "insert") return this.#inner.run(task);
    return this.#repeat(task, "path" in known ? known.path : known.databasePath);
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  #repeat<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
    path: string,
  ): Promise<MaintenanceOutcome<Kind>> {
    return outlastShortage(async (): Promise<MaintenanceOutcome<Kind>> => {
      const outcome = await this.#inner.run(task);
      if (outcome.kind === "done") return outcome;
      await throwIfShortage(outcome.fault.message, outcome.origin, path);
      return { kind: "fault", fault: outcome.fault };
    }, this.#wait).catch((error: unknown) => {
      if (!isShortage(error)) throw error;
      return { kind: "fault", fault: { code: "closed", message: String(error) } };
    });
  }
}

/**
 * Opens the state that a snapshot has just replaced. It retries during a shortage of file descriptors, because the old
 * state is gone and the node has no other state to serve reads from.
 */
export function reopenWithRetries<State>(path: string, open: () => Promise<State>, wait: ShortageWait): Promise<State> {
  return outlastShortage(
    () =>
      open().catch(async (error: unknown) => {
        await throwIfShortage(storageFaultOf(error).message, originOf(error), path);
        throw error;
      }),
    wait,
  );
}

/**
 * Throws `resource_exhausted` if an error came from a temporary shortage, so that the caller retries the work.
 * @param path the database of the work that has failed
 */
async function throwIfShortage(message: string, origin: ErrorOrigin | undefined, path: string): Promise<void> {
  if (origin === undefined) return;
  const isTemporary = NOT_OPENED.test(origin.code)
    ? (await access(path, constants.R_OK | constants.W_OK).catch(systemErrorCode)) === undefined
    : isShortage(Object.assign(new Error(message), origin));
  if (isTemporary) throw new AspenError("resource_exhausted", message);
}
