import { SECTIONS, type SectionName, type Setting } from "../settings/setting.ts";
import { keyOf, PUBLIC_SETTING_NAMES } from "../settings/setting-name.ts";
import { defaultText } from "../settings/setting-value.ts";
import { settingOf } from "../settings/settings.ts";

type Schema = Readonly<Record<string, unknown>>;

/** Returns the JSON Schema of the configuration file. It uses draft 7, because TOML editors support that. */
export function configurationSchema(): Schema {
  const { top: _top, ...sections } = SECTIONS;
  const tables = (Object.keys(sections) as (keyof typeof sections)[]).map((section) => {
    return [section, { title: sections[section], ...tableOf(section) }] as const;
  });
  const { properties, ...table } = tableOf("top");
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "Settings of aspen-node",
    ...table,
    properties: { ...properties, ...Object.fromEntries(tables) },
  };
}

function tableOf(section: SectionName) {
  const names = PUBLIC_SETTING_NAMES.filter((name) => settingOf(name).section === section);
  const properties = Object.fromEntries(names.map((name) => [keyOf(name), schemaOf(settingOf(name))]));
  return { type: "object", additionalProperties: false, properties };
}

function schemaOf(setting: Setting): Schema {
  const described = {
    description: `${setting.help} (default: ${defaultText(setting)})`,
    ...(setting.default === undefined ? {} : { default: setting.default }),
  };
  return { ...described, ...typeOf(setting) };
}

function typeOf(setting: Setting): Schema {
  const word = { type: "string", minLength: 1 };
  switch (setting.kind) {
    case "number": {
      const number = { type: "integer", minimum: setting.min, maximum: setting.max };
      return setting.default === "off" ? { anyOf: [number, { const: "off" }] } : number;
    }
    case "switch":
      return { type: "boolean" };
    case "choice":
      return { enum: setting.choices };
    case "addresses":
    case "names":
    case "origins":
      return { type: "array", minItems: 1, items: word };
    case "path":
    case "word":
    case "secret":
      return word;
  }
}
