/**
 * Checks inputs against everything that a target promises. Inputs run in batches, which is cheap; a suspicious one runs
 * again by itself, so that a busy machine or a garbage collection causes no finding:
 *
 * XF1  Only CPU time of the thread itself counts, and the least of several tries.
 * XF2  Allocation counts if every one of several tries repeats it: compiling a function happens once.
 * XF3  A change of a built-in object is undone, and is attributed to the input that repeats it; if none does, to the
 *      batch.
 */
import { threadCpuUsage } from "node:process";
import { isDeepStrictEqual } from "node:util";
import { allocatedBytes, collectionCount, growthBytes, memoryNow } from "./allocation.ts";
import type { Finding, FindingKind } from "./finding.ts";
import { Intrinsics } from "./intrinsics.ts";
import type { AnyTarget, Decoded } from "./target.ts";
import { runWithin } from "./time-box.ts";

/** The most CPU time that one input may take. */
const INPUT_MS_MAX = 100;
/** An input that takes longer than this in wall-clock time is run again, to measure its CPU time. */
const SUSPICIOUS_MS = INPUT_MS_MAX / 2;
/** The wall-clock time after which a running decoder is stopped. Tests of endless loops choose a shorter one. */
const STOP_MS = 1_000;
/** The limit to which the stop time is doubled. Even a busy machine gives a thread some CPU time within it. */
const STOP_MS_MAX = 64_000;
const TRIES = 3;
/** The allocation that every input is allowed for the engine's overhead, such as closures and an error's stack. */
const ALLOWANCE_BYTES = 2 * 1_048_576;
const FRAME_TIMES = 2;

const NOTHING = new Uint8Array();

type Outcome = Decoded<unknown> | { readonly kind: "thrown"; readonly error: unknown };

/** The inputs of a batch that seemed too slow or to allocate too much, and must be measured again one by one. */
interface Suspects {
  readonly slow: Set<Uint8Array>;
  readonly greedy: Set<Uint8Array>;
}

export class Examiner {
  readonly #target: AnyTarget;
  readonly #intrinsics = new Intrinsics();
  readonly #allocationBytesMax: number;
  readonly #onInput: ((input: Uint8Array) => void) | undefined;
  readonly #stopMs: number;
  #executions = 0;

  constructor(target: AnyTarget, onInput?: (input: Uint8Array) => void, stopMs = STOP_MS) {
    this.#target = target;
    this.#stopMs = stopMs;
    this.#onInput = onInput;
    this.#allocationBytesMax = (target.amplification?.times ?? FRAME_TIMES) * target.frameBytesMax + ALLOWANCE_BYTES;
  }

  /** How many times the decoder has run, including repetitions of an input. */
  get executions(): number {
    return this.#executions;
  }

  /** Runs the inputs and returns the findings, at most one per input. Inputs after one that hangs are not examined. */
  examine(inputs: readonly Uint8Array[]): Finding[] {
    const findings = new Map<Uint8Array, Finding>();
    const suspects: Suspects = { slow: new Set(), greedy: new Set() };
    let done = 0;
    const look = (): void => {
      for (; done < inputs.length; done += 1) this.#look(inputs[done] ?? new Uint8Array(), findings, suspects);
    };
    while (done < inputs.length && ![...findings.values()].some(({ kind }) => kind === "hang")) {
      const first = done;
      const collections = collectionCount(() => void runWithin(this.#stopMs, look));
      // A garbage collection hides allocations, so every input of the batch has to be measured by itself.
      if (collections > 0) for (const input of inputs.slice(first, done)) suspects.greedy.add(input);
      const stoppedAt = inputs[done];
      if (stoppedAt !== undefined) suspects.slow.add(stoppedAt);
      done += 1;
      this.#lookAgain(suspects, findings);
    }
    const changed = this.#intrinsics.difference();
    if (changed !== undefined) this.#findPolluters(changed, inputs.slice(0, done), findings);
    return [...findings.values()];
  }

  /** Checks that a value survives encoding and decoding, and has only one encoding. */
  examineValue(value: unknown): Finding | undefined {
    const { encode } = this.#target;
    if (encode === undefined) return undefined;
    let bytes: Uint8Array | undefined;
    let problem: Finding | undefined;
    const look = (): void => {
      bytes = Uint8Array.from(encode.write(value));
      this.#executions += 1;
      this.#onInput?.(bytes);
      const outcome = this.#target.decode(bytes);
      if (outcome.kind === "refused") problem = finding("form", "what the encoder wrote is refused", bytes);
      else if (!isDeepStrictEqual(outcome.value, value)) {
        problem = finding("form", "a value comes back as another", bytes);
      }
    };
    try {
      const ending = runWithin(this.#stopMs, look);
      if (ending === "stopped" && bytes === undefined) {
        problem = finding("hang", "the encoder does not come to an end", NOTHING);
      }
    } catch (error) {
      problem = crash(error, bytes ?? NOTHING, "a valid value: ");
    }
    if (problem !== undefined) return problem;
    return bytes === undefined ? undefined : this.examine([bytes])[0];
  }

  #look(input: Uint8Array, findings: Map<Uint8Array, Finding>, suspects: Suspects): void {
    this.#executions += 1;
    this.#onInput?.(input);
    const startedMs = performance.now();
    const before = memoryNow();
    const outcome = this.#decode(input);
    if (growthBytes(before, memoryNow()) > this.#allocationBytesMax) suspects.greedy.add(input);
    const problem = this.#judge(input, outcome);
    if (problem !== undefined) findings.set(input, problem);
    if (performance.now() - startedMs > SUSPICIOUS_MS) suspects.slow.add(input);
  }

  #decode(input: Uint8Array): Outcome {
    try {
      return this.#target.decode(input);
    } catch (error) {
      return { kind: "thrown", error };
    }
  }

  #judge(input: Uint8Array, outcome: Outcome): Finding | undefined {
    if (outcome.kind === "refused") return undefined;
    if (outcome.kind === "thrown") return crash(outcome.error, input);
    try {
      const problem = this.#formProblem(input, outcome.value);
      return problem === undefined ? undefined : finding("form", problem, input);
    } catch (error) {
      return { ...crash(error, input, "after it was accepted: "), kind: "form" };
    }
  }

  #formProblem(input: Uint8Array, value: unknown): string | undefined {
    const { encode } = this.#target;
    this.#target.check?.(value, input);
    if (encode === undefined) return undefined;
    const written = encode.write(value);
    if (encode.form === "canonical") {
      return isSameBytes(written, input) ? undefined : "accepted, but the encoder writes other bytes for its value";
    }
    const again = this.#target.decode(Uint8Array.from(written));
    if (again.kind === "refused") return "accepted, but refused in its normal form";
    return isSameBytes(encode.write(again.value), written) ? undefined : "the normal form has another normal form";
  }

  /** Measures each suspicious input by itself, several times. Stops at one that hangs. */
  #lookAgain({ slow, greedy }: Suspects, findings: Map<Uint8Array, Finding>): void {
    for (const input of slow) {
      const { cpuMs, problem } = this.#leastCpuMs(input);
      if (cpuMs <= INPUT_MS_MAX) {
        greedy.add(input);
        // The batch may have been stopped before this input was judged, so a problem from this run is recorded now.
        if (problem !== undefined && !findings.has(input)) findings.set(input, problem);
      } else {
        findings.set(input, finding("hang", `takes ${Math.round(cpuMs)} ms or more`, input));
        return;
      }
    }
    for (const input of greedy) {
      if (findings.has(input)) continue;
      const bytes = this.#leastAllocation(input);
      if (bytes <= this.#allocationBytesMax) continue;
      const message = `allocates ${bytes} bytes, where ${this.#allocationBytesMax} are the most`;
      findings.set(input, finding("allocation", message, input));
    }
    slow.clear();
    greedy.clear();
  }

  /**
   * Returns the least CPU time of several runs of the input. A run that was stopped before it had used the allowed CPU
   * time only shows that the machine was busy, so it is repeated with a longer limit.
   */
  #leastCpuMs(input: Uint8Array): { readonly cpuMs: number; readonly problem: Finding | undefined } {
    let cpuMs = Infinity;
    let problem: Finding | undefined;
    let stopMs = this.#stopMs;
    for (let tries = 0; tries < TRIES && cpuMs > INPUT_MS_MAX;) {
      this.#executions += 1;
      const before = threadCpuUsage();
      const ending = runWithin(stopMs, () => {
        problem = this.#judge(input, this.#decode(input));
      });
      const { user, system } = threadCpuUsage(before);
      const usedMs = (user + system) / 1_000;
      if (ending === "stopped" && usedMs <= INPUT_MS_MAX && stopMs < STOP_MS_MAX) {
        stopMs *= 2;
        continue;
      }
      tries += 1;
      cpuMs = Math.min(cpuMs, ending === "stopped" ? Math.max(usedMs, INPUT_MS_MAX + 1) : usedMs);
    }
    return { cpuMs, problem };
  }

  #leastAllocation(input: Uint8Array): number {
    let leastBytes = Infinity;
    for (let tries = 0; tries < TRIES && leastBytes > this.#allocationBytesMax; tries += 1) {
      this.#executions += 1;
      leastBytes = Math.min(
        leastBytes,
        allocatedBytes(() => void this.#decode(input)),
      );
    }
    return leastBytes;
  }

  #findPolluters(changed: string, inputs: readonly Uint8Array[], findings: Map<Uint8Array, Finding>): void {
    this.#intrinsics.restore();
    let isRepeated = false;
    for (const input of inputs) {
      runWithin(this.#stopMs, () => void this.#judge(input, this.#decode(input)));
      const difference = this.#intrinsics.difference();
      if (difference === undefined) continue;
      isRepeated = true;
      this.#intrinsics.restore();
      findings.set(input, finding("prototype", `changes ${difference}`, input));
    }
    if (isRepeated) return;
    // No input repeats the change of the built-in object, so any input of the batch may have caused it.
    const message = `changes ${changed}, once in a process: this input or one of the ${inputs.length - 1} after it`;
    const first = Uint8Array.from(inputs[0] ?? NOTHING);
    findings.set(first, finding("prototype", message, first));
  }
}

function finding(kind: FindingKind, message: string, input: Uint8Array): Finding {
  return { kind, message, input };
}

function crash(error: unknown, input: Uint8Array, when = ""): Finding {
  return { ...finding("crash", `${when}${textOfError(error)}`, input), place: ownFrame(error) };
}

/** The innermost stack frame in the project's own code. */
function ownFrame(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const frames = (error.stack ?? "").split("\n").filter((line) => /^\s+at /.test(line));
  return frames.find((line) => /[\\/]/.test(line) && !/node:|node_modules/.test(line))?.trim();
}

function textOfError(error: unknown): string {
  if (!(error instanceof Error)) return `throws ${String(error)}`;
  const place = error.stack?.split("\n").find((line) => line.trimStart().startsWith("at "));
  return `${error.name}: ${error.message}${place === undefined ? "" : ` (${place.trim()})`}`;
}

function isSameBytes(left: Uint8Array, right: Uint8Array): boolean {
  return Buffer.compare(left, right) === 0;
}
