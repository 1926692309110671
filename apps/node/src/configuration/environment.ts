import { keyOf, nameOfKey, variableOf } from "../settings/setting-name.ts";
import { valueOfText } from "../settings/setting-value.ts";
import { SETTING_NAMES, settingOf } from "../settings/settings.ts";
import { closestName } from "./closest-name.ts";
import { checkSetting, combineSettings, type ParsedSettings } from "./parsed-settings.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

const PREFIX = "ASPEN_";
/** The environment variable that holds the path of the configuration file. */
export const FILE_VARIABLE = `${PREFIX}CONFIG`;

export const SETTING_VARIABLES: readonly string[] = [FILE_VARIABLE, ...SETTING_NAMES.map(variableOf)];

export function readEnvironment(variables: Variables): ParsedSettings {
  const parts = SETTING_NAMES.flatMap((name) => {
    const variable = variableOf(name);
    const text = variables[variable];
    if (text === undefined) return [];
    return [checkSetting(name, valueOfText(settingOf(name), text), text, { kind: "environment", variable })];
  });
  return combineSettings(parts);
}

/**
 * Returns a warning for each variable that looks like a misspelled setting, such as `ASPEN_DATA_DIRECTORY`. These are not
 * errors, because other programs may use variables such as `ASPEN_NODE_IP`.
 */
export function misspelledVariables(variables: Variables): readonly string[] {
  const keys = [...SETTING_NAMES.map(keyOf), "config"];
  return Object.keys(variables)
    .filter((variable) => variable.startsWith(PREFIX))
    .flatMap((variable) => {
      const key = variable.slice(PREFIX.length).toLowerCase().replaceAll("_", "-");
      if (nameOfKey(key) !== undefined || variable === FILE_VARIABLE) return [];
      const closest = closestName(key, keys);
      if (closest === undefined) return [];
      const meant = `${PREFIX}${closest.replaceAll("-", "_").toUpperCase()}`;
      return [`${variable} is not a setting; did you mean ${meant}?`];
    });
}
