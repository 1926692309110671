import { SETTING_NAMES, settingOf, type SettingName } from "./settings.ts";

/** The key in the configuration file, and the flag without its dashes: `data-dir`. */
export function keyOf(name: SettingName): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

export function flagOf(name: SettingName): string {
  return `--${keyOf(name)}`;
}

/** Returns the `--no-…` flag, which switches off what the configuration file or a variable has switched on. */
export function negatedFlagOf(name: SettingName): string {
  return `--no-${keyOf(name)}`;
}

/** Returns the name of a setting's environment variable, such as `ASPEN_DATA_DIR`. */
export function variableOf(name: SettingName): string {
  return `ASPEN_${keyOf(name).replaceAll("-", "_").toUpperCase()}`;
}

/** The settings that are allowed in the configuration file and on the command line. */
export const PUBLIC_SETTING_NAMES = SETTING_NAMES.filter((name) => settingOf(name).kind !== "secret");

const namesByKey = new Map(SETTING_NAMES.map((name) => [keyOf(name), name]));

export function nameOfKey(key: string): SettingName | undefined {
  return namesByKey.get(key);
}
