export type LogLevel = "debug" | "info" | "warn" | "error";

export type LogFields = Readonly<Record<string, unknown>>;

/** Structured logging. Libraries are silent by default; the program decides where log lines go. */
export interface Logger {
  log(level: LogLevel, message: string, fields?: LogFields): void;
  /** A logger that adds these fields to every line. */
  child(fields: LogFields): Logger;
}

export const SILENT_LOGGER: Logger = {
  log: () => {},
  child: () => SILENT_LOGGER,
};
