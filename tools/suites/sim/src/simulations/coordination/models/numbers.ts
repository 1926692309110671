/** The models of counters, sequences and rate limits. */
import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import { isNotApplied } from "../program.ts";

const COUNTER = "counter/a/value";
const BOUNDS = { min: 0, max: 4 };
const RATE = { limit: 2, perMs: 1_000, burst: 2 };
const CALL_MS = RATE.perMs / RATE.limit;
const SITUATIONS = ["counted", "refused", "outcome unknown"];

/** Pairs committed changes with calls: each reported effect needs a committed change of its own, and vice versa. */
class Effects {
  readonly #tools: ModelTools;
  readonly #unclaimed: { readonly revision: number; readonly effect: string }[] = [];
  /** The number of calls that have no answer and may have taken effect. */
  #openCount = 0;

  constructor(tools: ModelTools) {
    this.#tools = tools;
  }

  note(effect: string): void {
    this.#unclaimed.push({ revision: this.#tools.ledger.revision, effect });
  }

  /**
   * Runs a call, and checks that the effect which it reports was committed while it ran.
   * @param call returns the reported effect, or `undefined` if it was refused
   */
  async match(call: () => Promise<string | undefined>): Promise<boolean> {
    const { ledger, expect, count } = this.#tools;
    const before = ledger.revision;
    this.#openCount += 1;
    const told = await call().catch((error: unknown) => {
      if (isNotApplied(error)) this.#openCount -= 1;
      else count("outcome unknown");
      throw error;
    });
    this.#openCount -= 1;
    count(told === undefined ? "refused" : "counted", told);
    if (told === undefined) return true;
    const position = this.#unclaimed.findIndex(({ revision, effect }) => revision > before && effect === told);
    expect(position >= 0, `a call reports "${told}", which was not committed during it`);
    this.#unclaimed.splice(position, 1);
    return true;
  }

  readonly finish = (): void => {
    const { length } = this.#unclaimed;
    this.#tools.expect(length <= this.#openCount, `${length} changes for ${this.#openCount} calls of unknown outcome`);
  };
}

export function counterModel(tools: ModelTools): Model {
  const { ledger, expect } = tools;
  const effects = new Effects(tools);
  const isInBounds = (value: number): boolean => value >= BOUNDS.min && value <= BOUNDS.max;
  return {
    prefixes: [COUNTER],
    situations: SITUATIONS,
    finish: effects.finish,
    onCommit([change]) {
      const value = Number(textOf(change?.after));
      expect(isInBounds(value), `the counter is ${value}, which is out of its bounds`);
      effects.note(`${Number(textOf(change?.before))} to ${value}`);
    },
    round: (program) =>
      effects.match(async () => {
        const first = ledger.revision;
        tools.riskFault(program, ["lose-answers"]);
        const amount = program.random.pick([-2, -1, 1, 2, 3]);
        const value = await program.impatiently((how) => program.co.counter("a").add(amount, { ...how, ...BOUNDS }));
        if (value !== undefined) return `${value - amount} to ${value}`;
        const isOut = (at: number): boolean =>
          !isInBounds(Number(textOf(ledger.history.versionOf(COUNTER, at))) + amount);
        expect(ledger.heldSince(first, isOut), `adding ${amount} is refused, but was within the bounds`);
        return undefined;
      }),
  };
}

export function sequenceModel({ expect, count }: ModelTools): Model {
  const given = new Set<string>();
  let highest = 0;
  return {
    prefixes: [],
    situations: ["taken"],
    async round(program) {
      const block = program.random.pick([1, 2]);
      const sequence = program.co.sequence(`block of ${block}`, { block });
      let floor = block === 1 ? highest : 0;
      for (let left = 2 * block - 1; left > 0; left -= 1) {
        const number = await program.impatiently((how) => sequence.next(how));
        const name = `${number} with blocks of ${block}`;
        expect(!given.has(name), `${name} is given out twice`);
        expect(number > floor, `${name} is given out after ${floor}`);
        count("taken", name);
        given.add(name);
        floor = number;
        if (block === 1) highest = Math.max(highest, number);
      }
      return true;
    },
  };
}

/** Checks a rate limit against a token bucket that runs on log time, the clock that the leader stamps on commands. */
export function rateLimitModel(tools: ModelTools): Model {
  const { ledger, expect } = tools;
  const effects = new Effects(tools);
  let fullAtMs = 0;
  const hasToken = (atMs: number): boolean => fullAtMs - atMs <= (RATE.burst - 1) * CALL_MS;
  return {
    prefixes: ["rate-limit/"],
    situations: SITUATIONS,
    finish: effects.finish,
    onCommit([change]) {
      if (change?.after === undefined) return;
      expect(hasToken(ledger.logTimeMs), `a call is allowed at ${ledger.logTimeMs} ms, when the bucket is empty`);
      fullAtMs = Math.max(fullAtMs, ledger.logTimeMs) + CALL_MS;
      effects.note("allowed");
    },
    round: (program) =>
      effects.match(async () => {
        const startMs = ledger.logTimeMs;
        const { ok } = await program.impatiently((how) => program.co.rateLimit("a", RATE).take("user", how));
        expect(ok || !hasToken(startMs), `a call is refused after ${startMs} ms, although the bucket had a token`);
        return ok ? "allowed" : undefined;
      }),
  };
}
