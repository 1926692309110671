import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { messageOf } from "@aspenjs/steps/internal/errors";
import type { JobError } from "./job-info.ts";

/**
 * The most characters that are stored for one error, with its stack and causes. A full cluster lets a failed job grow
 * by only 8 KiB.
 */
const REASON_LENGTH_MAX = 5_000;
const WORKER_FRAMES = /\n.*#runJobHandler[^]*/;
const ERRORS_MAX = 10;

export function asError(thrown: unknown): Error {
  return isError(thrown) ? thrown : new Error(messageOf(thrown), { cause: thrown });
}

/**
 * Converts a thrown value into the form that is stored with a job. Each text gets at most a third of the room that is
 * left, so that some remains for the causes.
 */
export function reasonOf(thrown: unknown): JobError {
  const seen = new Set<unknown>();
  let room = REASON_LENGTH_MAX;
  const cut = (text: unknown): string => {
    const kept = messageOf(text)
      .slice(0, room / 3)
      .toWellFormed();
    room -= kept.length;
    return kept;
  };
  const inner = (error: unknown): JobError[] =>
    error === undefined || seen.has(error) || seen.size >= ERRORS_MAX ? [] : [describe(error)];
  const describe = (error: unknown): JobError => {
    seen.add(error);
    const plain = { name: "Error", message: cut(error) };
    if (!isError(error)) return plain;
    try {
      const { name, stack, code, errors } = error as Error & { code?: unknown; errors?: unknown };
      const own = { ...plain, name: cut(name), ...(code !== undefined && { code: cut(code) }) };
      // The message inside the stack is shortened, so that it leaves room for the frames. Inner errors keep only their
      // first frames.
      const lines = stack
        ?.replace(error.message, () => plain.message.slice(0, 200))
        .replace(WORKER_FRAMES, "")
        .split("\n", error === thrown ? 50 : 4);
      const place = lines && { stack: cut(lines.join("\n")) };
      const [cause] = inner(error.cause);
      return {
        ...own,
        ...place,
        ...(cause && { cause }),
        ...(Array.isArray(errors) && { errors: errors.flatMap(inner) }),
      };
    } catch {
      // A getter of the error has thrown, so only the message is kept.
      return plain;
    }
  };
  return describe(thrown);
}

/** Formats a stored error with its stack and its causes, on several lines. */
export function errorText({ name, message, stack = "", cause, errors = [] }: JobError): string {
  const head = stack !== "" && stack.includes(message) ? stack : `${name}: ${message}\n${stack}`.trimEnd();
  return [head, ...errors.concat(cause ?? []).map((inner) => `caused by ${errorText(inner)}`)].join("\n");
}

/** Prints a warning about a queue. The name and the message are quoted, because they may contain control characters. */
export function warnOf(queueName: string, problem: string, error: unknown): void {
  const lines = isError(error) && !(error instanceof AspenError) ? errorText(reasonOf(error)).split("\n") : [];
  const details = lines.map((line) => `\n  ${line.replaceAll(/\p{Cc}/gu, " ")}`).join("");
  globalThis.console.warn(
    `aspen: queue ${JSON.stringify(queueName)}: ${problem}: ${JSON.stringify(messageOf(error))}${details}`,
  );
}
