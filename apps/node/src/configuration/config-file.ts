import { decodeTextFile, readAtMost, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { limits } from "../limits.ts";
import { SECTIONS, type Setting } from "../settings/setting.ts";
import { keyOf, nameOfKey, PUBLIC_SETTING_NAMES, variableOf } from "../settings/setting-name.ts";
import { excerpt, expectedValue, isValueOf } from "../settings/setting-value.ts";
import { settingOf } from "../settings/settings.ts";
import { closestName } from "./closest-name.ts";
import { combineSettings, invalidSettings, NO_SETTINGS, type ParsedSettings } from "./parsed-settings.ts";
import { parseToml, type Position, type TomlContent, type TomlPair } from "./toml-entries.ts";

/**
 * Examples for error messages about lists, which are written differently in the file than in an environment variable.
 */
const LIST_EXAMPLES: Partial<Record<Setting["kind"], string>> = {
  addresses: 'a list such as ["/ip4/0.0.0.0/tcp/7600"]',
  names: 'a list such as ["cluster.example.org"]',
  origins: 'a list such as ["https://app.example.org"]',
};

const KEYS = PUBLIC_SETTING_NAMES.map(keyOf);
const SECTION_NAMES = Object.keys(SECTIONS).filter((section) => section !== "top");

/** How many entries of a file are checked. It is more than a valid file can have, and bounds the number of errors. */
const ENTRIES_READ_MAX = 2 * (KEYS.length + SECTION_NAMES.length);

/** Reads the configuration file. `source` is the flag or variable that names it. */
export async function readConfigFile(path: string, source: string): Promise<ParsedSettings> {
  const bytes = await readAtMost(path, limits.configFileBytesMax + 1).catch((error: unknown) => {
    if (error instanceof Error && systemErrorCode(error) !== "") return error;
    throw error;
  });
  if (bytes instanceof Error) return invalidSettings(`${source}: cannot read the configuration file: ${bytes.message}`);
  if (bytes.byteLength > limits.configFileBytesMax) {
    return invalidSettings(`${path}: the configuration file is larger than ${limits.configFileBytesMax} bytes`);
  }
  const text = decodeTextFile(bytes);
  return text === undefined
    ? invalidSettings(`${path}: the configuration file is not valid UTF-8`)
    : parseConfigFile(path, text);
}

/** Parses the text of a configuration file. The path is used only in error messages. */
export function parseConfigFile(path: string, text: string): ParsedSettings {
  const outcome = parseToml(text);
  if (outcome.kind === "malformed") return errorAt(path, outcome.position, outcome.message);
  const unknownSections = new Set<string>();
  const parts = outcome.entries.slice(0, ENTRIES_READ_MAX).map(({ keys, position, content }) => {
    const [section = ""] = keys;
    if (content.kind === "value") {
      // Report an unknown section once, and not for each of its settings.
      return keys.length > 1 && unknownSections.has(section) ? NO_SETTINGS : readPair(path, keys, position, content);
    }
    const problem = tableProblem(keys, content);
    if (problem === undefined) return NO_SETTINGS;
    if (content.kind === "table") unknownSections.add(section);
    return errorAt(path, position, problem);
  });
  return combineSettings(parts);
}

function readPair(path: string, keys: readonly string[], position: Position, content: TomlPair): ParsedSettings {
  const key = keys.at(-1) ?? "";
  const name = nameOfKey(key);
  if (name === undefined) return errorAt(path, position, unknownSettingText(keys));
  const setting = settingOf(name);
  if (setting.kind === "secret") {
    const hint = `${key} is not allowed in the configuration file; use ${key}-file or ${variableOf(name)}`;
    return errorAt(path, position, hint);
  }
  const section = keys.length === 1 ? "top" : keys.slice(0, -1).join(".");
  if (section !== setting.section) {
    const place = setting.section === "top" ? "before the first section" : `in section [${setting.section}]`;
    return errorAt(path, position, `${key} must be ${place}`);
  }
  const { value, text } = content;
  if (!isValueOf(setting, value)) {
    const expected = LIST_EXAMPLES[setting.kind] ?? expectedValue(setting);
    return errorAt(path, content.position, `${key} must be ${expected}, not ${excerpt(text)}`);
  }
  return { settings: [{ name, value, origin: { kind: "file", path, ...position } }], errors: [] };
}

function unknownSettingText(keys: readonly string[]): string {
  const closest = closestName(keys.at(-1) ?? "", KEYS);
  return `${excerpt(keys.join("."))} is not a setting${closest === undefined ? "" : `; did you mean ${closest}?`}`;
}

function tableProblem(keys: readonly string[], content: TomlContent): string | undefined {
  const name = keys.join(".");
  if (content.kind === "table" && SECTION_NAMES.includes(name)) return undefined;
  if (SECTION_NAMES.includes(name)) return `write the section as [${name}]`;
  if (KEYS.includes(name)) return `${name} is a setting, not a section`;
  const closest = closestName(name, SECTION_NAMES);
  const hint = closest === undefined ? `the sections are ${SECTION_NAMES.join(", ")}` : `did you mean [${closest}]?`;
  return `${excerpt(name)} is not a section; ${hint}`;
}

function errorAt(path: string, { line, column }: Position, message: string): ParsedSettings {
  return invalidSettings(`${path}:${line}:${column}: ${message}`);
}
