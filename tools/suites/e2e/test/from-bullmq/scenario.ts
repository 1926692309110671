import type { Row } from "./rows.ts";
import type { Side } from "./side.ts";

interface Run {
  /** The row that the scenario tests. The test fails unless both sides have run its code. */
  readonly row: Row;
  /** Runs once on each side, and returns what it has seen. */
  run(side: Side): Promise<unknown>;
}

interface Equal extends Run {
  readonly title: string;
  readonly both: unknown;
}

interface Different extends Run {
  /** The first cell of a row in the guide's table "What still differs". */
  readonly difference: string;
  readonly bullmq: unknown;
  readonly aspen: unknown;
}

export type Scenario = Equal | Different;

export const HOUR_MS = 3_600_000;

export function fail(): never {
  throw new Error("no");
}

/** Whether a call is accepted. It passes on any error but Aspen's refusal of an argument. */
export function outcomeOf(call: Promise<unknown>): Promise<"accepted" | "refused"> {
  return call.then(
    () => "accepted",
    (error: { code?: unknown }) => {
      if (error.code === "invalid_request") return "refused";
      throw error;
    },
  );
}
