import { inspect } from "node:util";
import type { LogFields, Logger } from "@aspenjs/api";
import { Logger as NestLogger } from "@nestjs/common";

/** Writes to Nest's logger. Fields are part of the text, because Nest's loggers disagree on further arguments. */
export function nestLogger(bound: LogFields = {}): Logger {
  const target = new NestLogger("Aspen");
  return {
    child: (more) => nestLogger({ ...bound, ...more }),
    log(level, message, fields) {
      // Nest prints every level by default, and debug lines would bury the application's own.
      if (level === "debug") return;
      const { error, ...others } = { ...bound, ...fields };
      const pairs = Object.entries(others)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => ` ${name}=${inspect(value, { breakLength: Infinity })}`);
      target[level === "info" ? "log" : level](message + pairs.join("") + errorText(error));
    },
  };
}

/** Leaves out the properties of an error that has a stack, because those of HTTP clients hold credentials. */
function errorText(error: unknown): string {
  if (error === undefined) return "";
  const stack = (error as Partial<Error> | null)?.stack;
  return typeof stack === "string" ? `\n${stack}` : ` error=${inspect(error, { breakLength: Infinity })}`;
}
