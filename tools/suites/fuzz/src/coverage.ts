/**
 * Which parts of the sources have run, from V8's precise block coverage. It must be started before the code is
 * compiled, so before a target is loaded.
 *
 * V8 omits a block that ran as often as the block around it, so ranges cannot identify blocks. Instead, one bit is kept
 * for every character that has run. Each take returns what has run since the previous one.
 */
import { Session, type Profiler } from "node:inspector";

/** Matches the project's own source files, the only ones whose coverage counts. */
const SOURCES = /\/(packages|apps)\/[^/]+\/src\//;

interface CoveredSource {
  hasRun: Uint8Array;
  /** The offsets at which V8 has reported a block to start or end. */
  readonly boundaries: Set<number>;
}

export class Coverage {
  readonly #session = new Session();
  readonly #sources = new Map<string, CoveredSource>();

  start(): void {
    this.#session.connect();
    this.#session.post("Profiler.enable");
    this.#session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  }

  stop(): void {
    this.#session.post("Profiler.stopPreciseCoverage");
    this.#session.disconnect();
  }

  /** Returns what has run since the last call. It counts as covered only once it is passed to `add`. */
  take(): readonly Profiler.ScriptCoverage[] {
    let scripts: readonly Profiler.ScriptCoverage[] = [];
    this.#session.post("Profiler.takePreciseCoverage", (error, taken) => {
      if (error !== null) throw error;
      scripts = taken.result.filter(({ url }) => SOURCES.test(url));
    });
    return scripts;
  }

  /** Whether the result of `take` includes code that had never run before. */
  isNew(taken: readonly Profiler.ScriptCoverage[]): boolean {
    return taken.some(({ url, functions }) => {
      const { hasRun } = this.#sourceOf(url);
      const ran = painted(functions);
      return ran.some((byte, at) => byte > (hasRun[at] ?? 0));
    });
  }

  add(taken: readonly Profiler.ScriptCoverage[]): void {
    for (const { url, functions } of taken) {
      const source = this.#sourceOf(url);
      const ran = painted(functions);
      const longest = ran.length > source.hasRun.length ? new Uint8Array(ran.length) : source.hasRun;
      if (longest !== source.hasRun) longest.set(source.hasRun);
      source.hasRun = longest;
      for (let at = 0; at < ran.length; at += 1) longest[at] = (longest[at] ?? 0) | (ran[at] ?? 0);
      for (const { startOffset, endOffset } of functions.flatMap(({ ranges }) => ranges)) {
        source.boundaries.add(startOffset).add(endOffset);
      }
    }
  }

  /** Number of blocks that have run, as far as their borders are known. */
  get blocks(): number {
    let count = 0;
    for (const { hasRun, boundaries } of this.#sources.values()) {
      for (const start of boundaries) count += hasRun[start] ?? 0;
    }
    return count;
  }

  #sourceOf(url: string): CoveredSource {
    const source = this.#sources.get(url) ?? { hasRun: new Uint8Array(), boundaries: new Set() };
    this.#sources.set(url, source);
    return source;
  }
}

/**
 * Returns 1 for each character that ran, else 0. V8's ranges are nested, and the innermost one around a character
 * counts.
 */
function painted(functions: readonly Profiler.FunctionCoverage[]): Uint8Array {
  const ranges = functions
    .flatMap((covered) => covered.ranges)
    .sort((left, right) => left.startOffset - right.startOffset || right.endOffset - left.endOffset);
  const ran = new Uint8Array(ranges.reduce((end, { endOffset }) => Math.max(end, endOffset), 0));
  for (const { startOffset, endOffset, count } of ranges) ran.fill(count > 0 ? 1 : 0, startOffset, endOffset);
  return ran;
}
