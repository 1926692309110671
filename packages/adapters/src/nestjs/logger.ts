import { inspect } from "node:util";
import type { LogFields, Logger } from "@aspenjs/runtime";
import { Logger as NestLogger } from "@nestjs/common";

const CAUSES_MAX = 5;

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
      const details = error === undefined ? "" : `\n${errorText(error)}`;
      target[level === "info" ? "log" : level](message + pairs.join("") + details);
    },
  };
}

/** Shows the stacks of an error and its causes. It leaves out their properties, where HTTP clients keep credentials. */
function errorText(error: unknown, causesLeft = CAUSES_MAX): string {
  const { stack, cause } = (error ?? {}) as Partial<Error>;
  if (typeof stack !== "string") return inspect(error, { breakLength: Infinity, depth: 0 });
  return cause === undefined || causesLeft === 0 ? stack : `${stack}\ncaused by ${errorText(cause, causesLeft - 1)}`;
}
