/**
 * Runs the dashboard: feeds events to the model, carries out what the model asks for, and draws.
 *
 * UR1  At most one frame is drawn in `frameMs`, and only if it differs from the one before.
 * UR2  An effect that was replaced, or whose screen was left, changes nothing any more.
 */
import { UsageError } from "@aspenjs/operator/internal";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import type { Host, Resources } from "./cluster/resources.ts";
import { limits } from "./limits.ts";
import type { EffectContext } from "./screens/screen.ts";
import {
  updateDashboard,
  type DashboardEvent,
  type DashboardModel,
  type DashboardRequest,
  type Screens,
} from "./state/dashboard-model.ts";
import { valuesOf, withProblem, withReview, type ActionResult, type OpenDialog } from "./state/dialog.ts";
import { problemText } from "./state/ticket-scope.ts";
import { frameText } from "./view/frame.ts";

export interface DashboardDeps {
  readonly screens: Screens;
  readonly cluster: Resources["cluster"];
  readonly host: Host;
  readonly onQuit: () => void;
  /** Draws everything again, as after another program has used the terminal. */
  readonly onRedraw: () => void;
}

type RunRequest = Extract<DashboardRequest, { readonly kind: "run" }>;

export class Dashboard {
  readonly #deps: DashboardDeps;
  #model: DashboardModel;
  readonly #effects = new Map<string, AbortController>();
  #dialog = new AbortController();
  #frame: readonly string[];
  readonly #listeners = new Set<() => void>();
  #drawnAtMs = Number.NEGATIVE_INFINITY;
  /** When the next frame is due. */
  #drawAtMs = Number.POSITIVE_INFINITY;
  #cancelDraw: CancelTimer | undefined;
  #cancelTick: CancelTimer | undefined;
  #isStopped = false;

  constructor(model: DashboardModel, deps: DashboardDeps) {
    this.#deps = deps;
    this.#model = model;
    this.#frame = frameText(model, deps.screens);
  }

  get model(): DashboardModel {
    return this.#model;
  }

  /** The lines to show. The same array until they change. */
  readonly frame = (): readonly string[] => this.#frame;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  start(): void {
    this.dispatch({ kind: "acted" });
    this.#tickLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTick?.();
    this.#cancelDraw?.();
    this.#dialog.abort();
    for (const effect of this.#effects.values()) effect.abort();
  }

  dispatch(event: DashboardEvent): void {
    if (this.#isStopped) return;
    const model = { ...this.#model, nowMs: this.#deps.host.clock.nowMs() };
    const transition = updateDashboard(model, event, this.#deps.screens);
    this.#model = transition.model;
    for (const request of transition.requests) this.#carryOut(request);
    // Updates from the nodes arrive in bursts, so they wait briefly to share a frame. User input is drawn at once.
    this.#drawWithin(event.kind === "clusterChanged" || event.kind === "ticked" ? limits.newsMs : 0);
  }

  #tickLater(): void {
    this.#cancelTick = this.#deps.host.clock.setTimer(limits.tickMs, () => {
      this.dispatch({ kind: "ticked" });
      this.#tickLater();
    });
  }

  /** Schedules a redraw after `delayMs`, but never sooner than `frameMs` after the previous one (UR1). */
  #drawWithin(delayMs: number): void {
    const { clock } = this.#deps.host;
    const atMs = Math.max(clock.nowMs() + delayMs, this.#drawnAtMs + limits.frameMs);
    if (atMs >= this.#drawAtMs) return;
    this.#cancelDraw?.();
    this.#drawAtMs = atMs;
    this.#cancelDraw = clock.setTimer(atMs - clock.nowMs(), () => {
      this.#drawAtMs = Number.POSITIVE_INFINITY;
      this.#draw();
    });
  }

  #draw(): void {
    if (this.#isStopped) return;
    this.#drawnAtMs = this.#deps.host.clock.nowMs();
    const frame = frameText(this.#model, this.#deps.screens);
    if (frame.length === this.#frame.length && frame.every((line, at) => line === this.#frame[at])) return;
    this.#frame = frame;
    for (const listener of [...this.#listeners]) listener();
  }

  #carryOut(request: DashboardRequest): void {
    switch (request.kind) {
      case "run":
        return void this.#run(request);
      case "leave":
        return this.#leave(request.screen);
      case "review":
        return void this.#review(request.open);
      case "act":
        return void this.#act(request.open);
      case "closeDialog":
        return this.#dialog.abort();
      case "redraw":
        return this.#deps.onRedraw();
      case "quit":
        return this.#deps.onQuit();
    }
  }

  async #run({ screen, effect }: RunRequest): Promise<void> {
    const slot = `${screen} ${effect.slot}`;
    if (effect.isPeriodic === true && this.#effects.has(slot)) return;
    this.#effects.get(slot)?.abort();
    const running = new AbortController();
    this.#effects.set(slot, running);
    const { signal } = running;
    const context: EffectContext<unknown> = {
      ...this.#resources(signal),
      apply: (update) => {
        // An effect that was replaced, or whose screen was left, must not change the state any more (UR2).
        if (!signal.aborted) this.dispatch({ kind: "screenChanged", screen, update });
      },
    };
    try {
      await effect.run(context);
    } catch (error) {
      const problem = problemOf(error);
      // A failure without a connection is not reported, because the screen reloads once the connection is back.
      const isExpected = this.#model.cluster.connection.kind !== "connected";
      if (!signal.aborted && !isExpected) this.dispatch({ kind: "effectFailed", problem: this.#textOf(problem) });
    }
    if (this.#effects.get(slot) === running) this.#effects.delete(slot);
  }

  #leave(screen: string): void {
    for (const [slot, effect] of this.#effects) {
      if (!slot.startsWith(`${screen} `)) continue;
      effect.abort();
      this.#effects.delete(slot);
    }
  }

  async #review(open: OpenDialog): Promise<void> {
    const { signal } = this.#newDialog();
    try {
      const review = await open.dialog.review(valuesOf(open), this.#resources(signal));
      this.#changeDialog(signal, (now) => withReview(now, review));
    } catch (error) {
      const problem = problemOf(error);
      if (signal.aborted) return;
      const corrected = withProblem(open, problem);
      this.#changeDialog(signal, () => corrected);
      if (corrected === undefined) this.#showProblem(problem);
    }
  }

  async #act(open: OpenDialog): Promise<void> {
    const { signal } = this.#newDialog();
    const report = (progress: string): void =>
      this.#changeDialog(signal, (now) => ({ ...now, stage: { kind: "acting", progress } }));
    try {
      const result = await open.dialog.act(valuesOf(open), { ...this.#resources(signal), report });
      this.#showResult(signal, result);
    } catch (error) {
      const problem = problemOf(error);
      this.#changeDialog(signal, () => undefined);
      if (!signal.aborted) this.#showProblem(problem);
    }
    this.#deps.cluster.refresh();
    this.dispatch({ kind: "acted" });
  }

  #showResult(signal: AbortSignal, result: ActionResult): void {
    if (result.kind === "page") {
      const { page } = result;
      return this.#changeDialog(signal, (now) => ({ ...now, stage: { kind: "page", page, top: 0 } }));
    }
    this.#changeDialog(signal, () => undefined);
    this.dispatch({ kind: "noticed", notice: { text: result.text, tone: "good" } });
  }

  #newDialog(): AbortController {
    this.#dialog.abort();
    this.#dialog = new AbortController();
    return this.#dialog;
  }

  #changeDialog(signal: AbortSignal, update: (open: OpenDialog) => OpenDialog | undefined): void {
    if (!signal.aborted) this.dispatch({ kind: "dialogChanged", update });
  }

  #resources(signal: AbortSignal): Resources {
    const { cluster, host } = this.#deps;
    const currentView = () => this.#model.cluster;
    return { cluster, host, currentView, signal, options: { deadlineMs: limits.callDeadlineMs, signal } };
  }

  #showProblem(problem: Error): void {
    this.dispatch({ kind: "noticed", notice: { text: this.#textOf(problem), tone: "bad" } });
  }

  #textOf(problem: Error): string {
    return problemText(problem, this.#model.cluster.ticket);
  }
}

/**
 * Returns an error that can be shown to the user: a refusal or wrong input. Any other error is a bug, and is rethrown.
 */
function problemOf(error: unknown): Error {
  if (error instanceof AspenError || error instanceof UsageError) return error;
  throw error;
}
