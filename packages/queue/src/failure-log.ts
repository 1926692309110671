import type { Logger } from "@aspenjs/runtime";
import { withUnboundLogger } from "@aspenjs/runtime/internal";
import type { JobTrace } from "@aspenjs/store-kit/internal";
import { reasonOf, warnOf } from "./problems.ts";
import type { AnyQueue } from "./queue-parts.ts";
import type { JobFailure } from "./queue.ts";

/**
 * Writes a failed attempt to the client's logger.
 * @returns whether the application's logger has accepted the log line
 */
export function logFailure(queue: AnyQueue, thrown: unknown, failure: JobFailure, trace?: JobTrace): boolean {
  if (queue.context.keyspace.environment.hasLogger !== true) return false;
  const { isDead, ...fields } = failure;
  // The logger gets a copy, because loggers print all properties, and the errors of HTTP clients hold credentials.
  const reason = reasonOf(thrown);
  const error = Object.assign(new Error(reason.message), { stack: `${reason.name}: ${reason.message}` }, reason);
  const message = isDead ? "a job is dead" : `a ${fields.step === undefined ? "job" : "step"} has failed`;
  try {
    logInTrace(queue, trace, isDead ? "error" : "warn", message, { ...fields, error });
    return true;
  } catch (cause) {
    warnOf(queue.name, "the logger has thrown", cause);
    return false;
  }
}

/** Logs a line about a job. The logger sees the job's span as the active one, and may add its ids to the line. */
export function logInTrace(
  { context, name }: AnyQueue,
  trace: JobTrace | undefined,
  ...[level, message, fields]: Parameters<Logger["log"]>
): void {
  const traceId = trace?.traceId;
  const all = { queue: name, ...fields, ...(traceId && { traceId }) };
  if (trace === undefined) context.logger.log(level, message, all);
  else withUnboundLogger(context.logger, (logger) => trace.beside(() => logger.log(level, message, all)));
}
