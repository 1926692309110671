import { isMainThread } from "node:worker_threads";
import type { SessionBackend } from "@aspenjs/transport";
import type { IrohBackendOptions } from "./backend-base.ts";
import { loadBinding } from "./binding.ts";
import { IrohBackend } from "./iroh-backend.ts";
import { ProcessBackend } from "./process/process-backend.ts";

/**
 * A backend for `Endpoint` of the transport. In a worker thread it runs iroh in a child process, because the binding
 * aborts its process when a thread ends during one of its calls. Call `stop` also after a failed `start`.
 * @throws AspenError `unsupported` without `@number0/iroh`; in a worker thread, `start` does
 */
export async function createIrohBackend(options: IrohBackendOptions): Promise<SessionBackend> {
  return isMainThread ? new IrohBackend(await loadBinding(), options) : new ProcessBackend(options);
}
