import { withoutOwnSecrets, withoutToken } from "@aspenjs/runtime/internal";
import type { Configuration } from "../configuration/configuration.ts";
import { originText } from "../configuration/parsed-settings.ts";
import { SECTIONS, type SectionName, type SettingValue } from "../settings/setting.ts";
import { keyOf } from "../settings/setting-name.ts";
import { defaultText, onOneLine } from "../settings/setting-value.ts";
import { SETTING_NAMES, settingOf, type SettingName } from "../settings/settings.ts";

interface Line {
  readonly code: string;
  readonly comment: string;
  readonly isDefault: boolean;
}

/** Comments are aligned in one column after the longest line. Lines longer than this do not count for that. */
const CODE_WIDTH_MAX = 56;
const KEY_WIDTH = Math.max(...SETTING_NAMES.map((name) => keyOf(name).length));

/** Prints every setting with its origin, as a valid configuration file. `faint` styles the lines with default values. */
export function formatConfiguration(configuration: Configuration, faint: (text: string) => string): string {
  const sections = (Object.keys(SECTIONS) as SectionName[]).map((section) => {
    const names = SETTING_NAMES.filter((name) => settingOf(name).section === section);
    return { section, lines: names.map((name) => lineOf(configuration, name)) };
  });
  const codeWidths = sections.flatMap(({ lines }) => lines.map(({ code }) => code.length));
  const width = Math.max(...codeWidths.filter((codeWidth) => codeWidth <= CODE_WIDTH_MAX));
  return sections
    .map(({ section, lines }) => {
      const texts = lines.map(({ code, comment, isDefault }) => {
        const text = `${code.padEnd(width)}  # ${comment}`;
        return isDefault ? faint(text) : text;
      });
      return [...(section === "top" ? [] : [`[${section}]`]), ...texts].map((text) => `${text}\n`).join("");
    })
    .join("\n");
}

function lineOf({ values, origins }: Configuration, name: SettingName): Line {
  const value = values[name];
  const isDefault = origins[name].kind === "default";
  const origin = onOneLine(originText(origins[name]));
  const key = keyOf(name);
  if (value === undefined) {
    return { code: `# ${key}`, comment: `${origin}: ${defaultText(settingOf(name))}`, isDefault };
  }
  if (isSecret(name, values[name])) return { code: `# ${key}`, comment: `${origin}: hidden`, isDefault };
  return { code: `${key.padEnd(KEY_WIDTH)} = ${tomlText(value)}`, comment: origin, isDefault };
}

/** The configuration for `--print-config=json`. Secrets and settings without a value are null. */
export function configurationRecord({ values, origins }: Configuration): object {
  const records = SETTING_NAMES.map((name) => {
    const value = isSecret(name, values[name]) ? undefined : values[name];
    return [keyOf(name), { value: value ?? null, source: originText(origins[name]) }] as const;
  });
  return Object.fromEntries(records);
}

function isSecret(name: SettingName, value: SettingValue | undefined): boolean {
  return settingOf(name).kind === "secret" || withoutOwnSecrets(withoutToken(String(value))) !== String(value);
}

function tomlText(value: SettingValue): string {
  if (typeof value === "string") return quotedText(value);
  return typeof value === "object" ? `[${value.map(quotedText).join(", ")}]` : String(value);
}

/**
 * Quotes a TOML string. That is a JSON string, except that TOML also requires escapes for some further control
 * characters.
 */
function quotedText(text: string): string {
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replaceAll(/\p{Cc}/gu, escaped);
}
