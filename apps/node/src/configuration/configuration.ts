import { AspenError } from "@aspenjs/runtime";
import { withoutOwnSecrets } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { SETTING_NAMES, settingOf, type SettingName, type SettingValues } from "../settings/settings.ts";
import type { Origin, ParsedSettings } from "./parsed-settings.ts";

/** The effective value of every setting, and where it was set. */
export interface Configuration {
  readonly values: SettingValues;
  readonly origins: Readonly<Record<SettingName, Origin>>;
}

const DEFAULT_ORIGIN: Origin = { kind: "default" };

/**
 * Merges the sources. Later sources override earlier ones, also with a value that is the default.
 * @throws AspenError `invalid_request`, with the errors of all sources
 */
export function mergeSettings(sources: readonly ParsedSettings[]): Configuration {
  assertNoErrors(sources.flatMap(({ errors }) => errors));
  const values = new Map(SETTING_NAMES.map((name) => [name, settingOf(name).default]));
  const origins = new Map(SETTING_NAMES.map((name) => [name, DEFAULT_ORIGIN]));
  for (const { name, value, origin } of sources.flatMap(({ settings }) => settings)) {
    values.set(name, value);
    origins.set(name, origin);
  }
  return {
    // The casts are safe, because each value was checked against its setting when it was parsed.
    values: Object.fromEntries(values) as unknown as SettingValues,
    origins: Object.fromEntries(origins) as Configuration["origins"],
  };
}

function assertNoErrors(errors: readonly string[]): void {
  const [first] = errors;
  if (first === undefined) return;
  if (errors.length === 1) throw new AspenError("invalid_request", first);
  const shown = errors.slice(0, limits.errorsShownMax).map(withoutOwnSecrets);
  const rest = errors.length - shown.length;
  const lines = [...shown, ...(rest === 0 ? [] : [`and ${rest} more`])].map((line) => `\n  ${line}`);
  throw new AspenError("invalid_request", `the configuration has ${errors.length} errors${lines.join("")}`);
}
