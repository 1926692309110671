import { isOutage } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";

/**
 * Lines up those commits of one client that compete to replace the same job. If all of them planned again at once, only
 * one would succeed in each round, and the number of writes would grow with the square of theirs.
 */
export class ReplanLine {
  /** For each job, the end of the last commit in line. It resolves to the error if that commit has met an outage. */
  readonly #ends = new Map<string, Promise<AspenError | undefined>>();

  /** Calls `commit` when the earlier commits for the jobs with these names have ended. */
  async run<Value>(names: readonly string[], signal: AbortSignal, commit: () => Promise<Value>): Promise<Value> {
    const earlier = Promise.all(names.flatMap((name) => this.#ends.get(name) ?? []));
    const end = Promise.withResolvers<AspenError | undefined>();
    for (const name of names) this.#ends.set(name, end.promise);
    let outage: AspenError | undefined;
    try {
      outage = (await unlessAborted(earlier, signal)).find(Boolean);
      if (outage === undefined) return await commit();
      // In an outage the whole line fails at once, because each further commit would wait for its own deadline.
      throw new AspenError(outage.code, outage.message, { details: { outcome: "not_applied" }, cause: outage });
    } catch (error) {
      if (error instanceof AspenError && isOutage(error) && !signal.aborted) outage ??= error;
      throw error;
    } finally {
      end.resolve(outage);
      for (const name of names) if (this.#ends.get(name) === end.promise) this.#ends.delete(name);
    }
  }
}
