import { withoutOwnSecrets, withoutToken } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { Setting, SettingValue } from "./setting.ts";

/**
 * Whether the value is valid for the setting. Text from the environment or a flag must be converted with `valueOfText`
 * first.
 */
export function isValueOf(setting: Setting, value: unknown): value is SettingValue {
  switch (setting.kind) {
    case "number":
      if (value === "off") return setting.default === "off";
      return Number.isSafeInteger(value) && Number(value) >= setting.min && Number(value) <= setting.max;
    case "switch":
      return typeof value === "boolean";
    case "choice":
      return typeof value === "string" && setting.choices.includes(value);
    case "addresses":
    case "names":
    case "origins":
      return Array.isArray(value) && value.length > 0 && value.every(isWord);
    case "path":
    case "word":
    case "secret":
      return isWord(value);
  }
}

/** Whether the value is a non-empty string without NUL characters, for which system calls would throw. */
function isWord(value: unknown): boolean {
  return typeof value === "string" && value !== "" && !value.includes("\0");
}

/**
 * Converts text to a value of the setting, and returns invalid text unchanged. A number must consist of digits: JavaScript
 * would also accept `1e3`, ` 5` and `0x10`.
 */
export function valueOfText(setting: Setting, text: string): SettingValue {
  switch (setting.kind) {
    case "number":
      return /^\d+$/.test(text) ? Number(text) : text;
    case "switch":
      return text === "true" || text === "false" ? text === "true" : text;
    case "addresses":
    case "names":
    case "origins":
      return text.split(",");
    case "choice":
    case "path":
    case "word":
    case "secret":
      return text;
  }
}

/** Describes the valid values of a setting, in words that complete a sentence such as "heartbeat-ms must be …". */
export function expectedValue(setting: Setting): string {
  switch (setting.kind) {
    case "number": {
      const max = setting.max === Number.MAX_SAFE_INTEGER ? "2^53 - 1" : setting.max;
      return `an integer from ${setting.min} to ${max}${setting.default === "off" ? ', or "off"' : ""}`;
    }
    case "switch":
      return "true or false";
    case "choice":
      return `one of ${setting.choices.join(", ")}`;
    case "addresses":
      return "multiaddrs such as /ip4/0.0.0.0/tcp/7600";
    case "names":
      return "names such as cluster.example.org";
    case "origins":
      return "origins such as https://app.example.org";
    case "path":
      return "a path";
    case "word":
      return "a text";
    case "secret":
      return "a secret";
  }
}

/** Shortens invalid input for an error message. */
export function excerpt(input: string): string {
  const text = withoutOwnSecrets(withoutToken(input));
  const { quotedCharactersMax: max } = limits;
  return onOneLine(text.length <= max ? text : `${text.slice(0, max)}…`);
}

export function onOneLine(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ");
}

export function helpText(setting: Setting): string {
  return setting.kind === "choice" ? `${setting.help}: ${setting.choices.join(", ")}` : setting.help;
}

export function defaultText(setting: Setting): string {
  if (setting.default === undefined) return setting.unset ?? "none";
  if (setting.kind === "switch") return setting.default ? "on" : "off";
  return Array.isArray(setting.default) ? setting.default.join(" ") : String(setting.default);
}
