import type { KeyChange, Revision, WatchBatch } from "@aspenjs/kv";
import { printable, UsageError, type Checked } from "@aspenjs/operator/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { contentOf } from "../../content/entry-content.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { ClusterClient } from "../../terminal/host.ts";

/**
 * The errors that mean that a large value can never be read again, so the watch skips that change instead of ending.
 */
const CONTENT_IS_GONE: ReadonlySet<ErrorCode> = new Set(["compacted", "corrupt"]);

export interface WatchWords {
  /** The key to watch, or `undefined` if the options give a range. */
  readonly key: string | undefined;
  /** The program to run for each change. */
  readonly program: readonly [string, ...string[]] | undefined;
}

/**
 * Separates the key from the program after `--`. `watch -- KEY` without another `--` names a key that starts with a dash.
 * @param words the arguments, without the first `--`
 * @param userWords the whole command line
 * @throws UsageError
 */
export function splitWatchWords(words: readonly string[], userWords: readonly string[], hasRange: boolean): WatchWords {
  const separator = userWords.indexOf("--");
  const behind = separator === -1 ? [] : userWords.slice(separator + 1);
  const before = words.slice(0, words.length - behind.length);
  const isKeyBehind = before.length === 0 && !hasRange;
  const keys = isKeyBehind ? behind.slice(0, 1) : before;
  const rest = isKeyBehind ? behind.slice(1) : behind;
  if (keys.length > 1) throw new UsageError("specify one key; the command to run for each change follows --");
  if (isKeyBehind && rest.length > 0 && rest[0] !== "--") {
    throw new UsageError("specify one key; the command to run for each change follows another --");
  }
  const [program, ...programArguments] = isKeyBehind ? rest.slice(1) : rest;
  return { key: keys[0], program: program === undefined ? undefined : [program, ...programArguments] };
}

export interface ProgramRunnerOptions {
  readonly words: readonly [string, ...string[]];
  readonly stopsOnFailure: boolean;
}

/** Runs a program for each change, one after the other, in the order of the changes. */
export class ProgramRunner {
  readonly #invocation: Invocation;
  readonly #client: ClusterClient;
  readonly #options: ProgramRunnerOptions;
  #running: Promise<unknown> = Promise.resolve();
  #hasFailed = false;

  constructor(invocation: Invocation, client: ClusterClient, options: ProgramRunnerOptions) {
    this.#invocation = invocation;
    this.#client = client;
    this.#options = options;
  }

  /**
   * Whether the command should exit with an error: the program has failed under `--stop-on-failure`, or it could not be
   * run for a change whose value is gone.
   */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Resolves when the most recently started run of the program has ended. */
  async ended(): Promise<void> {
    await this.#running.catch(() => {});
  }

  /**
   * Runs the program once for each change of the batch.
   * @returns whether the watch should continue
   * @throws UsageError if the program cannot be started
   */
  async run({ revision, changes }: Checked<WatchBatch>, signal: AbortSignal): Promise<boolean> {
    for (const change of changes) {
      if (signal.aborted) return false;
      const running = this.#runOne(change, revision, signal);
      this.#running = running;
      await running;
      if (this.#hasFailed && this.#options.stopsOnFailure) return false;
    }
    return true;
  }

  async #runOne(change: Checked<KeyChange>, revision: Revision, signal: AbortSignal): Promise<void> {
    const key = change.kind === "put" ? change.entry.key : change.key;
    const place = `the change of "${printable(key)}" at revision ${revision}`;
    const variables = {
      // U+0000 is escaped, because no environment variable can hold it, and a shortened key would name another key.
      ASPEN_WATCH_KEY: key.replaceAll("\0", printable("\0")),
      ASPEN_WATCH_KIND: change.kind,
      ASPEN_WATCH_REVISION: String(revision),
      ASPEN_WATCH_KEY_BASE64: Buffer.from(key).toString("base64"),
    };
    let exitCode: number;
    try {
      const input = change.kind === "put" ? await contentOf(this.#client, change.entry, { signal }) : new Uint8Array();
      exitCode = await this.#invocation.host.runProgram({ words: this.#options.words, variables, input });
    } catch (error) {
      if (signal.aborted || !(error instanceof AspenError)) throw error;
      const missed = `aspen: the command did not run for ${place}`;
      if (!CONTENT_IS_GONE.has(error.code)) {
        this.#invocation.hint(`${missed}; --from ${revision} continues there`);
        throw error;
      }
      this.#hasFailed = true;
      return this.#invocation.hint(`${missed}: ${printable(error.message)}`);
    }
    if (exitCode === 0) return;
    if (this.#options.stopsOnFailure) this.#hasFailed = true;
    this.#invocation.hint(`aspen: the command ended with exit code ${exitCode} for ${place}`);
  }
}
