import type { SettingValue } from "../settings/setting.ts";
import { excerpt, expectedValue, isValueOf } from "../settings/setting-value.ts";
import { settingOf, type SettingName } from "../settings/settings.ts";

/** Where a value was set. */
export type Origin =
  | { readonly kind: "default" }
  | { readonly kind: "environment"; readonly variable: string }
  | { readonly kind: "file"; readonly path: string; readonly line: number; readonly column: number }
  | { readonly kind: "flag"; readonly flag: string };

/** A valid value of a setting. */
export interface ParsedSetting {
  readonly name: SettingName;
  readonly value: SettingValue;
  readonly origin: Origin;
}

/** The settings of one source. Errors are collected, so that all of them can be reported at once. */
export interface ParsedSettings {
  readonly settings: readonly ParsedSetting[];
  /** The error messages. Each starts with the flag, variable or place in the file that caused it. */
  readonly errors: readonly string[];
}

export const NO_SETTINGS: ParsedSettings = { settings: [], errors: [] };

export function invalidSettings(message: string): ParsedSettings {
  return { settings: [], errors: [message] };
}

export function combineSettings(parts: readonly ParsedSettings[]): ParsedSettings {
  return {
    settings: parts.flatMap(({ settings }) => settings),
    errors: parts.flatMap(({ errors }) => errors),
  };
}

/** Checks a value from the environment or the command line. */
export function checkSetting(name: SettingName, value: unknown, text: string, origin: Origin): ParsedSettings {
  const setting = settingOf(name);
  if (isValueOf(setting, value)) return { settings: [{ name, value, origin }], errors: [] };
  // The wrong value is quoted in the message, unless it is a secret.
  const found = setting.kind === "secret" ? "" : `, not "${excerpt(text)}"`;
  return invalidSettings(`${originText(origin)} must be ${expectedValue(setting)}${found}`);
}

/**
 * Describes where a value was set. For a file it is `path:line:column`, which editors and terminals recognise as a
 * link.
 */
export function originText(origin: Origin): string {
  switch (origin.kind) {
    case "default":
      return "default";
    case "environment":
      return origin.variable;
    case "file":
      return `${origin.path}:${origin.line}:${origin.column}`;
    case "flag":
      return origin.flag;
  }
}
