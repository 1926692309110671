import type { LogFields, Logger, LogLevel } from "./logger.ts";

/** A logger with a method for each level, such as `console` or one of pino. */
export type LevelLogger = { [Level in LogLevel]: (...parts: never[]) => void };

const LEVELS = ["debug", "info", "warn", "error"] as const;

export function isHostLogger(value: object): boolean {
  return (
    ("log" in value && "child" in value) || LEVELS.every((level) => typeof Reflect.get(value, level) === "function")
  );
}

export function asLogger(given: Logger | LevelLogger, bound: LogFields = {}): Logger {
  if ("log" in given && "child" in given) return given;
  const target = given as Record<LogLevel, (...parts: unknown[]) => void>;
  return {
    child: (more) => asLogger(given, { ...bound, ...more }),
    log(level, message, { error, ...fields } = {}) {
      // Pino takes the fields first, and knows an error by the name `err`.
      const all = { ...bound, ...fields, ...(error === undefined ? {} : { err: error }) };
      if ("child" in given) target[level](all, message);
      // Debug lines are dropped for the console, because it has no setting for a minimum level.
      else if (level !== "debug") target[level](`aspen: ${message}`, all);
    },
  };
}
