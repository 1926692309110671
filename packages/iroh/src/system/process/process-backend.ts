import { spawn, type ChildProcess } from "node:child_process";
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { processScript } from "@aspenjs/runtime/internal/fs";
import type { SessionLink } from "@aspenjs/transport";
import { limits } from "../../limits.ts";
import { BackendBase } from "../backend-base.ts";
import type { FromProcess, ToProcess } from "./messages.ts";
import { ProcessLink } from "./process-link.ts";
import { script } from "./iroh-process.script.ts";

/** Runs iroh in a child process, which ends with this thread, and is replaced if it ends earlier. */
export class ProcessBackend extends BackendBase {
  readonly #links = new Map<number, ProcessLink>();
  readonly #dials = new Map<number, PromiseWithResolvers<SessionLink>>();
  #child: ChildProcess | undefined;
  #ended: Promise<unknown> | undefined;
  #isReady = false;
  #lastId = 0;
  #cancelRestart = (): void => {};

  async start(onLink: (link: SessionLink) => void): Promise<void> {
    const { privateKey, listen, logger, clock } = this.options;
    const started = Promise.withResolvers<undefined>();
    const ended = Promise.withResolvers<unknown>();
    this.#ended = ended.promise.then((reason) => {
      const error = new AspenError("unavailable", `the process of iroh has ended (${String(reason)})`);
      this.#isReady = false;
      for (const { reject } of [started, ...this.#dials.values()]) reject(error);
      for (const link of this.#links.values()) link.close();
      if (this.stopping.signal.aborted) return;
      const warn = ({ message }: Error): void => logger.log("warn", "iroh starts again", { reason: message });
      warn(error);
      this.#cancelRestart = clock.setTimer(limits.restartMs, () => void this.start(onLink).catch(warn));
    });
    try {
      this.#child = startProcess().on("error", ended.resolve);
      this.#child.on("close", (code, signal) => ended.resolve(signal ?? code));
      this.#child.on("message", (message: FromProcess) => {
        if (message.kind === "log") logger.log(...message.line);
        else if (message.kind === "started") started.resolve(undefined);
        else if (message.kind === "opened") this.#adopt(message.id, message.peerId, onLink);
        else if (message.kind === "failed") {
          const call = message.id === 0 ? started : this.#dials.get(message.id);
          call?.reject(new AspenError(message.code, message.message, { cause: message.cause }));
          if (call === started) this.#send({ kind: "stop", id: 0 });
        } else this.#links.get(message.id)?.receive(message);
      });
      this.#send({ kind: "start", id: 0, privateKey, listen });
    } catch (error) {
      ended.resolve(error);
    }
    await started.promise;
    this.#isReady = true;
  }

  async stop(): Promise<void> {
    this.stopping.abort(new AspenError("shutting_down", "shutting down"));
    this.#cancelRestart();
    this.#send({ kind: "stop", id: 0 });
    const cancelTimer = this.options.clock.setTimer(limits.stopTimeoutMs, () => this.#child?.kill("SIGKILL"));
    await this.#ended;
    cancelTimer();
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const { peerId } = this.targetOf(address, expected, signal);
    if (!this.#isReady) throw new AspenError("unavailable", "the process of iroh is starting");
    this.#lastId += 1;
    const id = this.#lastId;
    const dial = Promise.withResolvers<SessionLink>();
    const onAbort = (): void => dial.reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    this.#dials.set(id, dial);
    this.#send({ kind: "dial", id, address, expected: peerId });
    try {
      return await dial.promise;
    } catch (error) {
      this.#links.get(id)?.close();
      throw error;
    } finally {
      this.#dials.delete(id);
      signal.removeEventListener("abort", onAbort);
    }
  }

  #adopt(id: number, peerId: PeerId, onLink: (link: SessionLink) => void): void {
    const link = new ProcessLink(id, peerId, this.#send);
    this.#links.set(id, link);
    const take = link.isDialer ? this.#dials.get(id)?.resolve : onLink;
    if (take === undefined || (!link.isDialer && this.options.isRefused(peerId))) link.close();
    else take(link);
  }

  /** Sends a message to the child process. Errors are ignored, because the end of the process reports the failure. */
  readonly #send = (message: ToProcess): void => {
    if (message.kind === "close") this.#links.delete(message.id);
    if (this.#child?.connected === true) this.#child.send(message, () => {});
  };
}

function startProcess(): ChildProcess {
  const { NODE_OPTIONS: _flags, WATCH_REPORT_DEPENDENCIES: _watch, ...env } = process.env;
  const { command, words, variables, input } = processScript(script);
  const child = spawn(command, words, {
    env: { ...env, ...variables },
    serialization: "advanced",
    stdio: ["pipe", "ignore", "inherit", "ipc"],
    windowsHide: true,
  });
  // An error on the child's stdin is ignored, because the end of the process reports the failure.
  child.stdin?.on("error", () => {}).end(input);
  return child;
}
