import { reasonOf, warnOf } from "./problems.ts";
import type { AnyQueue } from "./queue-parts.ts";
import type { JobFailure } from "./queue.ts";

/** Writes a failed attempt to the client's logger. @returns whether the program's logger has taken the line */
export function logFailure(
  { context, name }: AnyQueue,
  thrown: unknown,
  failure: JobFailure,
  traceId?: string,
): boolean {
  if (context.keyspace.environment.hasLogger !== true) return false;
  const { isDead, ...fields } = failure;
  // The logger gets a copy, because loggers print all properties, and the errors of HTTP clients hold credentials.
  const reason = reasonOf(thrown);
  const error = Object.assign(new Error(reason.message), { stack: `${reason.name}: ${reason.message}` }, reason);
  const message = isDead ? "a job is dead" : `a ${fields.step === undefined ? "job" : "step"} has failed`;
  try {
    context.logger.log(isDead ? "error" : "warn", message, {
      queue: name,
      ...fields,
      ...(traceId && { traceId }),
      error,
    });
    return true;
  } catch (cause) {
    warnOf(name, "the logger has thrown", cause);
    return false;
  }
}
