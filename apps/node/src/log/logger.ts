import type { Logger } from "@aspenjs/runtime";
import { pino, type Logger as Pino } from "pino";
import type { LogLevel } from "../settings/settings.ts";
import type { LogOutput } from "./log-output.ts";

const TIMESTAMP = pino.stdTimeFunctions.isoTime;

/**
 * Creates a logger that writes lines of JSON. It asks `levelOf` for each line, so the level can change while the node
 * runs.
 */
export function createLevelLogger(output: Pick<LogOutput, "write">, levelOf: () => LogLevel): Logger {
  const isShown = (level: pino.Level): boolean => {
    const shown = levelOf();
    return shown !== "silent" && (pino.levels.values[level] ?? 0) >= (pino.levels.values[shown] ?? 0);
  };
  return adapt(pino({ level: "debug", base: null, timestamp: TIMESTAMP }, output), isShown);
}

/** The log line that stands for lines that could not be written. */
export function lostLinesText(lostLines: number, reason: string): string {
  const message = `${lostLines} log ${lostLines === 1 ? "line" : "lines"} could not be written`;
  return `{"level":${pino.levels.values["warn"]}${TIMESTAMP()},${JSON.stringify({ lostLines, reason, msg: message }).slice(1)}\n`;
}

function adapt(inner: Pino, isShown: (level: pino.Level) => boolean): Logger {
  return {
    log: (level, message, fields) => {
      if (isShown(level)) inner[level](fields ?? {}, message);
    },
    child: (fields) => adapt(inner.child(fields), isShown),
  };
}
