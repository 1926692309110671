/**
 * Decides what happens to one run of a handler: when it is suspended, when it is over, and which journal entries it has
 * acted on. It is a state machine with no clock, no store and no promises. `DurableRun` passes it events, and carries
 * out the effects that it returns. SPEC.md defines run, journal entry, wait, suspension and untracked work.
 */
import { unreachable } from "@aspenjs/runtime/internal";
import { endMsOf, type Wait } from "../records.ts";
import { type Call, isAwaited, OpenCalls } from "./open-calls.ts";
import { abandonedWaiters, isWorking, mayWinRace, onlySleeps } from "./waiters.ts";

/** A handler stays in memory during a sleep of up to this length, and also keeps its slot during such a backoff. */
export const IN_MEMORY_MS_MAX = 60_000;

/**
 * What a suspended handler waits for. An `asleep` handler only awaits sleeps and backoffs. A `possiblyBusy` handler may
 * also be doing untracked work, which the worker cannot see. A `pinned` handler must stay in memory, for example
 * because it sleeps inside a step.
 */
export interface Suspension {
  readonly kind: "asleep" | "possiblyBusy" | "pinned";
  /** Its sleeps and the backoffs of its steps, the earliest first. */
  readonly waits: readonly (Wait & { readonly name: string })[];
  /** The cluster's time at which the first of them ends. */
  readonly dueMs: number;
  /** Whether one of them is a short backoff (QW13). */
  readonly keepsSlot: boolean;
}

/** What the core must know once the handler has reacted to every call that has settled so far. */
export interface RunStatus {
  readonly nowMs: number;
  /** Whether the journal has changes that are not written yet. */
  readonly hasStaged: boolean;
  /** Whether the handler has a lock or a permit. */
  readonly hasLocks: boolean;
  /** Whether the attempt is over, or the handler has called `snooze` or misused a step. Its sleeps then never end. */
  readonly isInterrupted: boolean;
  waitOf(name: string): Wait | undefined;
}

export type RunEvent =
  | { readonly kind: "called" | "waitBegun" | "callEnded"; readonly call: Call }
  /**
   * An attempt of a step has failed. `calls` are the steps and sleeps nested in it, which the next attempt makes again.
   */
  | { readonly kind: "withdrawn"; readonly calls: readonly Call[] }
  | { readonly kind: "quiet"; readonly status: RunStatus }
  /** Something other than a deadline needs the run to continue: the handler's untracked work, or a pending call. */
  | { readonly kind: "selfWoken"; readonly by: "untrackedWork" | "call" }
  | { readonly kind: "handlerEnded"; readonly isDone: boolean }
  /** `branchStopped` means that code which outlives the handler has reached a step or a sleep. */
  | { readonly kind: "resumed" | "dropped" | "branchStopped" };

export type RunEffect =
  /**
   * The handler has acted on the value or error of this call, so a retry must not forget it (QW6). `isFollowed` means
   * that the call has failed, and that another step has begun since.
   */
  | { readonly kind: "keep"; readonly call: Call; readonly isFollowed: boolean }
  | { readonly kind: "suspend"; readonly suspension: Suspension }
  /**
   * `strand` gives up a run whose handler awaits a sleep that can no longer end. `close` says that the handler has
   * ended, and that all steps whose results must be stored have ended too.
   */
  | { readonly kind: "flush" | "strand" | "close" | "releaseLocks" | "askForSlot" | "reportUntrackedWork" };

type Phase =
  /** The handler of a `dropped` run never goes on. */
  | { readonly kind: "running" | "closed" | "dropped" }
  /** A `selfWoken` run is suspended, and has asked the worker to let it go on. */
  | { readonly kind: "suspended" | "selfWoken"; readonly keepsSlot: boolean }
  /** The handler has ended, and the run waits for the steps that are still under way. */
  | { readonly kind: "finishing"; readonly needed: readonly Call[] };

export class RunCore {
  readonly open: OpenCalls = new OpenCalls();
  /** All calls that the handler has made while it ran. */
  readonly calls: Set<Call> = new Set();
  /** How many calls have ended while the handler ran. */
  learnedCount = 0;
  /**
   * Whether a sleep has ended while other calls were pending. Such a sleep may be part of an unawaited promise chain.
   */
  hasSleptAside = false;
  /** Whether the handler has ended without success. */
  isGivingUp = false;
  /** The settled calls that the handler has not acted on yet, and the failures that no other step has followed. */
  readonly #unkept = new Set<Call>();
  /** The waits that have begun since the run was started or resumed. */
  readonly #newWaits = new Set<Call>();
  #phase: Phase = { kind: "running" };
  #hasStoppedBranch = false;
  #hasReportedUntrackedWork = false;

  get phase(): Phase["kind"] {
    return this.#phase.kind;
  }

  get isSuspended(): boolean {
    return this.phase === "suspended" || this.phase === "selfWoken";
  }

  get isClosed(): boolean {
    return this.phase === "closed" || this.phase === "dropped";
  }

  get hasWorkingCall(): boolean {
    return this.open.some((call) => isWorking(this.open, call));
  }

  step(event: RunEvent): readonly RunEffect[] {
    switch (event.kind) {
      case "called":
        return this.#onCalled(event.call);
      case "quiet":
        return this.#onQuiet(event.status);
      case "selfWoken":
        return this.#onSelfWoken(event.by);
      case "handlerEnded":
        return this.#onHandlerEnded(event.isDone);
      case "dropped":
        this.#phase = { kind: "dropped" };
        return [{ kind: "releaseLocks" }];
      case "callEnded":
        this.#onCallEnded(event.call);
        return [];
      case "waitBegun":
        this.#newWaits.add(event.call);
        return [];
      case "withdrawn":
        for (const call of event.calls) this.#withdraw(call);
        return [];
      case "resumed":
        this.#phase = { kind: "running" };
        this.#newWaits.clear();
        return [];
      case "branchStopped":
        this.#hasStoppedBranch = true;
        return [];
      default:
        return unreachable(event);
    }
  }

  #onCalled(call: Call): RunEffect[] {
    this.calls.add(call);
    if (call.kind === "result") return [];
    const learned = [...this.#unkept].filter(({ waiters }) => waiters.size > 0);
    return learned.map((each) => {
      const isFollowed = each.failure !== undefined && call.kind === "step" && call.name !== each.name;
      if (isFollowed || each.failure === undefined) this.#unkept.delete(each);
      return { kind: "keep", call: each, isFollowed };
    });
  }

  #onCallEnded(call: Call): void {
    this.open.end(call, call.kind === "sleep" && mayWinRace(call));
    if (this.phase === "running") this.learnedCount = this.open.endedCount;
    // `Promise.all` discards every failure after the first, so the handler cannot have acted on those.
    if (call.failure !== undefined) for (const waiter of abandonedWaiters(call)) call.waiters.delete(waiter);
    const isAside = call.kind === "sleep" && call.isParallel === true;
    this.hasSleptAside ||= isAside;
    if (call.note !== undefined || isAside) this.#unkept.add(call);
  }

  #withdraw(call: Call): void {
    this.open.withdraw(call);
    this.calls.delete(call);
    this.#unkept.delete(call);
  }

  #onSelfWoken(by: "untrackedWork" | "call"): RunEffect[] {
    const effects: RunEffect[] = [];
    const phase = this.#phase;
    const isWithoutSlot = "keepsSlot" in phase ? !phase.keepsSlot : phase.kind === "dropped";
    if (by === "untrackedWork" && isWithoutSlot && !this.#hasReportedUntrackedWork) {
      this.#hasReportedUntrackedWork = true;
      effects.push({ kind: "reportUntrackedWork" });
    }
    if (phase.kind !== "suspended") return effects;
    this.#phase = { ...phase, kind: "selfWoken" };
    return [...effects, { kind: "askForSlot" }];
  }

  /**
   * Makes the run wait for its pending steps, so that their results are stored. It does not wait for a step that may
   * have lost a race against a sleep. If the handler has succeeded, it does not wait for a step that may have lost
   * against any call.
   */
  #onHandlerEnded(isDone: boolean): RunEffect[] {
    const { open } = this;
    this.isGivingUp = !isDone;
    const needed = open.all.filter(
      (call) => call.kind === "step" && !open.isOvertaken(call, isDone ? "calls" : "sleeps"),
    );
    this.#phase = { kind: "finishing", needed };
    return this.#closeAfter(needed);
  }

  #closeAfter(needed: readonly Call[]): RunEffect[] {
    if (needed.some((call) => this.open.has(call) && isWorking(this.open, call))) return [];
    this.#phase = { kind: "closed" };
    return [{ kind: "close" }];
  }

  #onQuiet(status: RunStatus): RunEffect[] {
    const phase = this.#phase;
    if (phase.kind === "finishing") return this.#closeAfter(phase.needed);
    if (phase.kind === "running" && status.hasStaged) return [{ kind: "flush" }];
    if (this.hasWorkingCall) return [];
    // A sleep that has lost a race still counts for the deadline, because a callback such as `.then(remind)` may be
    // attached to it.
    const waiting = this.open.all.filter(({ state, waiters }) => state === "waiting" && waiters.size > 0);
    if (phase.kind === "closed") {
      return status.hasLocks && (this.#hasStoppedBranch || waiting.some(isAwaited)) ? [{ kind: "releaseLocks" }] : [];
    }
    if (phase.kind !== "running" || waiting.length === 0 || !this.open.some(isAwaited)) return [];
    if (status.isInterrupted) return [{ kind: "strand" }];
    return status.hasLocks ? [] : this.#suspendUnlessDue(waiting, status);
  }

  #suspendUnlessDue(waiting: readonly Call[], status: RunStatus): RunEffect[] {
    const { nowMs } = status;
    const waits = waiting
      .map((call) => {
        const wait = status.waitOf(call.name) ?? { dueMs: nowMs, untilMs: 0 };
        return { ...wait, name: call.name, endMs: endMsOf(wait, nowMs), isNew: this.#newWaits.has(call) };
      })
      .sort((left, right) => left.endMs - right.endMs);
    // A new wait suspends the run even if it is over already, so that a loop of short sleeps lets other jobs run.
    if (waits.some(({ endMs, isNew }) => endMs <= nowMs && !isNew)) return [];
    const keepsSlot = waiting.some((call) => call.keepsSlot === true);
    this.#phase = { kind: "suspended", keepsSlot };
    const isPinned = this.open.some(({ state }) => state !== "waiting");
    const kind = isPinned ? "pinned" : onlySleeps(this.open, waiting) ? "asleep" : "possiblyBusy";
    const dueMs = Math.min(...waits.map(({ endMs }) => endMs));
    return [{ kind: "suspend", suspension: { kind, waits, dueMs, keepsSlot } }];
  }
}
