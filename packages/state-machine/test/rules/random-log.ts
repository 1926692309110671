/**
 * Random logs of everything that a log can hold: writes in and out of sessions, retries, leases, members, and pauses.
 */
import type { LogAction } from "@aspenjs/kv";
import * as fc from "fast-check";
import type { SessionReference } from "@aspenjs/protocol";
import { stateMachineLimits } from "../../src/limits.ts";
import { LogScript } from "../../src/testing/index.ts";
import { leaseAction, waitMs, write } from "./command-arbitraries.ts";

type Reference = Pick<SessionReference, "sequence" | "acknowledgedThrough">;

type Step =
  | { readonly kind: "plain"; readonly action: LogAction }
  | { readonly kind: "inSession"; readonly action: LogAction; readonly session: number; readonly reference: Reference }
  | { readonly kind: "openSession" }
  | { readonly kind: "closeSession"; readonly session: number }
  | { readonly kind: "retry"; readonly back: number; readonly acknowledgedThrough: number }
  | { readonly kind: "membership"; readonly voter: number }
  | { readonly kind: "wait"; readonly ms: number };

const sessionNumber = fc.nat({ max: 3 });
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: write.map((action) => ({ kind: "plain" as const, action })) },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("inSession" as const),
      action: write,
      session: sessionNumber,
      reference: fc.record({
        sequence: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1_020, max: 1_040 })),
        acknowledgedThrough: fc.oneof(fc.constant(0), fc.nat({ max: 10 })),
      }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("retry" as const),
      back: fc.nat({ max: 6 }),
      acknowledgedThrough: fc.nat({ max: 6 }),
    }),
  },
  { weight: 2, arbitrary: leaseAction.map((action) => ({ kind: "plain" as const, action })) },
  { weight: 1, arbitrary: fc.constant({ kind: "openSession" as const }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("closeSession" as const), session: sessionNumber }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("membership" as const), voter: fc.integer({ min: 1, max: 9 }) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant("wait" as const),
      ms: fc.oneof(
        waitMs,
        fc.constantFrom(1, 1_000, stateMachineLimits.sessionIdleMsMax - 1, stateMachineLimits.sessionIdleMsMax),
      ),
    }),
  },
);

export const randomLog: fc.Arbitrary<LogScript> = fc
  .array(step, { minLength: 1, maxLength: 80, size: "medium" })
  .map(logOf);

/** Steps name one of the last four sessions, or an unknown one. */
function logOf(steps: readonly Step[]): LogScript {
  const log = new LogScript();
  const sessionIds: number[] = [];
  const sent: { action: LogAction; session: SessionReference }[] = [];
  const idOf = (session: number): number => sessionIds.at(-1 - session) ?? 999_999;
  for (const current of steps) {
    switch (current.kind) {
      case "plain":
        log.command(current.action);
        break;
      case "inSession": {
        const session = { sessionId: idOf(current.session), ...current.reference };
        sent.push({ action: current.action, session });
        log.command(current.action, session);
        break;
      }
      case "retry": {
        const earlier = sent.at(-1 - current.back);
        if (earlier === undefined) break;
        const { acknowledgedThrough } = current;
        log.command(earlier.action, { ...earlier.session, acknowledgedThrough });
        break;
      }
      case "openSession":
        sessionIds.push(log.nextIndex);
        log.command({ kind: "openSession" });
        break;
      case "closeSession":
        log.command(
          { kind: "closeSession" },
          { sessionId: idOf(current.session), sequence: 1, acknowledgedThrough: 0 },
        );
        break;
      case "membership":
        log.membership([current.voter]);
        break;
      case "wait":
        log.logTimeMs += current.ms;
        break;
    }
  }
  return log;
}
