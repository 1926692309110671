import { closeSync, openSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../configuration/configuration.ts";
import { keyOf } from "../settings/setting-name.ts";
import { SETTING_NAMES, type SettingName } from "../settings/settings.ts";

/** The settings whose changes take effect without a restart. */
const RELOADED: ReadonlySet<SettingName> = new Set(["logLevel"]);

export interface ChangedSettings {
  readonly applied: readonly string[];
  readonly needRestart: readonly string[];
}

export function changedSettings(before: Configuration, after: Configuration): ChangedSettings {
  const changed = SETTING_NAMES.filter((name) => !isDeepStrictEqual(before.values[name], after.values[name]));
  return {
    applied: changed.filter((name) => RELOADED.has(name)).map(keyOf),
    needRestart: changed.filter((name) => !RELOADED.has(name)).map(keyOf),
  };
}

/**
 * Whether the process has a controlling terminal. If so, SIGHUP means that the terminal was closed. If not, it asks the
 * node to reload its settings.
 */
export function hasTerminal(): boolean {
  // Windows sends SIGHUP only when a console is closed.
  if (process.platform === "win32") return true;
  try {
    closeSync(openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}
