/** How important a log line is, in ascending order. */
export type LogLevel = "debug" | "info" | "warn" | "error";

/** The structured data of a log line. */
export type LogFields = Readonly<Record<string, unknown>>;

/** Structured logging. Libraries are silent by default; the program decides where log lines go. */
export interface Logger {
  log(level: LogLevel, message: string, fields?: LogFields): void;
  /** A logger that adds these fields to every line. */
  child(fields: LogFields): Logger;
}

/** A logger that discards every line. */
export const SILENT_LOGGER: Logger = {
  log: () => {},
  child: () => SILENT_LOGGER,
};
