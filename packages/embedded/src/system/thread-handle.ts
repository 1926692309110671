/**
 * Step 4 of `open` (see `../open.ts`): starts the node's worker thread, and represents it in the application's thread.
 * It turns the thread's messages into promises and events, and opens streams to the node.
 */
import type { Duplex } from "node:stream";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { startThread, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { CachePart } from "@aspenjs/state-machine/internal/cache";
import { portStream, socketFoldersOf } from "@aspenjs/transport/internal/system";
import { heapLimitsOf } from "./node-memory.ts";
import { script } from "./node-thread.script.ts";
import { fromSent, type FromThread, type Ready, type ThreadStart, type ToThread } from "./thread-messages.ts";

export interface NodeEvents {
  readonly logger: Logger | undefined;
  onWaiting(reason: string): void;
  onCachePart(part: CachePart): void;
  /** Called if the node fails after it was ready. An earlier failure rejects `ready` instead. */
  onFailed(error: AspenError): void;
}

/** The application's handle to a node that runs in a worker thread of this process. */
export class ThreadHandle {
  /** Resolves when the node can be used, and rejects with the reason if it does not start. */
  readonly ready: Promise<Ready>;
  isReady = false;
  readonly #port: MessagePort;
  readonly #ended: Promise<AspenError | undefined>;
  readonly #isBackground: boolean;

  /** @param isBackground if true, neither the thread nor its streams keep the process alive, not even during `stop` */
  constructor(start: ThreadStart, events: NodeEvents, isBackground: boolean) {
    // The worker gets a separate channel, because development tools post their own messages to the default one.
    const { port1, port2: port } = new MessageChannel();
    // The folders for the local socket are chosen here, because only the application's thread knows the application's
    // permissions.
    const socketFolders = socketFoldersOf(start.directory);
    const options = { name: "aspen-node", workerData: { ...start, port, socketFolders }, transferList: [port] };
    const resourceLimits = heapLimitsOf(start.settings.config);
    const worker = startThread(script, { ...options, resourceLimits });
    const ready = Promise.withResolvers<Ready>();
    const fail = (error: AspenError): void => (this.isReady ? events.onFailed(error) : ready.reject(error));
    let stopped: { readonly error: AspenError | undefined } | undefined;
    let cause: unknown = "its thread has ended";
    port1.on("message", (message: FromThread) => {
      if (message.kind === "log") events.logger?.child(message.bound).log(...message.line);
      else if (message.kind === "waiting") events.onWaiting(message.reason);
      else if (message.kind === "cache") events.onCachePart(message.part);
      else if (message.kind === "warning") {
        process.emitWarning(message.message, { type: "AspenWarning", code: message.code, detail: message.detail });
      } else if (message.kind === "failed") fail(fromSent(message.error));
      else if (message.kind === "ready") {
        this.isReady = true;
        ready.resolve(message);
      } else {
        stopped = { error: message.error && fromSent(message.error) };
        void worker.terminate();
      }
    });
    worker.on("error", (error: unknown) => (cause = error));
    this.#ended = new Promise((resolve) => {
      worker.once("exit", () => {
        const message = `the node in ${start.directory} has stopped: ${String(cause)}`;
        if (stopped === undefined || !this.isReady) {
          const code = systemErrorCode(cause) === "MODULE_NOT_FOUND" ? "unsupported" : "internal";
          fail(new AspenError(code, message, { retryable: false, cause }));
        }
        resolve(stopped?.error);
      });
    });
    if (isBackground) for (const handle of [worker, port1]) handle.unref();
    this.#isBackground = isBackground;
    this.#port = port1;
    this.ready = ready.promise;
  }

  openStream(): Duplex {
    const { port1, port2: port } = new MessageChannel();
    this.#port.postMessage({ kind: "stream", port } satisfies ToThread, [port]);
    const stream = portStream(port1);
    if (this.#isBackground) port1.unref();
    return stream;
  }

  /**
   * Stops the node, and resolves when its thread has ended and the directory is free.
   * @param spentMs how much of `handOverMs` the job handlers have used
   * @throws AspenError as `AspenNode.stop`
   */
  async stop(spentMs = 0): Promise<void> {
    this.#port.postMessage({ kind: "stop", spentMs } satisfies ToThread);
    const error = await this.#ended;
    if (error !== undefined) throw error;
  }
}
