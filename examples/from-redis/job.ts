import { type JobOptions, limits } from "aspen";

const PRIORITY_MAX = 1_000;

/** The hash in which BullMQ keeps a job or a scheduler. `atm` counts the attempts made, and `ats` those started. */
export type Fields = Partial<
  Record<
    | "name"
    | "data"
    | "opts"
    | "timestamp"
    | "priority"
    | "atm"
    | "ats"
    | "attemptsMade"
    | "parentKey"
    | "deid"
    | "pattern"
    | "tz"
    | "every"
    | "limit"
    | "startDate"
    | "endDate"
    | "ic",
    string
  >
>;

export interface Translated {
  readonly job: unknown;
  readonly options: Pick<JobOptions, "priority" | "attempts" | "backoff">;
  readonly differences: readonly string[];
}

/** Turns a job of BullMQ into one of Aspen. It returns `undefined` if the data or the options are not JSON. */
export function translate(fields: Fields): Translated | undefined {
  let data: unknown;
  let given: { priority?: number; attempts?: number; backoff?: number | { type: string; delay?: number } };
  try {
    data = JSON.parse(fields.data || "{}");
    given = JSON.parse(fields.opts || "{}") as typeof given;
  } catch {
    return undefined;
  }
  const priority = Number(fields.priority ?? given.priority ?? 0);
  const madeCount = Number(fields.atm ?? fields.attemptsMade ?? 0);
  const backoff = given.backoff ?? 0;
  const { type, delay = 0 } = typeof backoff === "number" ? { type: "fixed", delay: backoff } : backoff;
  const delayMsMax = type === "fixed" ? delay : limits.leaseTtlMsMax;
  const isKnown = type === "fixed" || type === "exponential";

  const differences = [];
  if (!isKnown) differences.push("its custom backoff becomes that of the queue");
  if (priority > PRIORITY_MAX) differences.push(`its priority ${priority} counts as ${PRIORITY_MAX}`);
  if (fields.deid !== undefined) differences.push("its id for deduplication is dropped");
  return {
    // Change this line if your handlers take another form.
    job: { name: fields.name, data },
    options: {
      // BullMQ starts the jobs without a priority first, and then those with the lowest number.
      priority: -Math.min(priority, PRIORITY_MAX),
      attempts: Math.max(1, (given.attempts ?? 1) - madeCount),
      ...(isKnown && { backoff: { delayMs: Math.min(delay * 2 ** Math.min(madeCount, 53), delayMsMax), delayMsMax } }),
    },
    differences,
  };
}
