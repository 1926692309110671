import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { formatConfiguration } from "../../src/print-config/config-text.ts";
import { mergeSettings } from "../../src/configuration/configuration.ts";
import { parseConfigFile } from "../../src/configuration/config-file.ts";
import { isValueOf } from "../../src/settings/setting-value.ts";
import { SETTING_NAMES, settingOf, type SettingValues } from "../../src/settings/settings.ts";
import { limits } from "../../src/limits.ts";
import { anyValueOf } from "../setting-arbitrary.ts";

const { origins } = mergeSettings([]);

const EXAMPLE = `# A comment.
data-dir = '/srv/aspen'
listen = ["/ip4/0.0.0.0/tcp/7600", """/ip6/::/tcp/7600"""]
raft = { heartbeat-ms = 1_00, lease-drift-ms = "off" }
storage.compaction-bytes = 0xff

[limits] # another
"reads-max" = 5
`;

const anyValues = Object.fromEntries(
  SETTING_NAMES.map((name) => {
    const setting = settingOf(name);
    if (setting.kind === "secret") return [name, fc.constant(undefined)];
    const unset = setting.default === undefined ? [fc.constant(undefined)] : [];
    return [name, fc.oneof(anyValueOf(setting), ...unset)];
  }),
);

export const target = defineTarget<SettingValues>({
  name: "node/config-file",
  decodes: "a configuration file in TOML",
  covers: ["parseConfigFile", "parseToml"],
  frameBytesMax: limits.configFileBytesMax,
  amplification: { times: 600, reason: "the parser creates a token and a node with a position for every character" },
  seeds: () => [
    bytesOf(EXAMPLE),
    bytesOf("[raft]\nheartbeat-ms = 50\n[raft.more]\n[[limits]]\nreads-max = 1979-05-27\n"),
    bytesOf("__proto__.isPolluted = true\n[constructor]\nprototype = 1\n"),
  ],
  dictionary: ["__proto__", "constructor", "[[", "]]", '"""', "'''", "{", "}", "= ", "\r\n", "nan", "1e3", "0o7"].map(
    bytesOf,
  ),
  values: fc.record(anyValues, { noNullPrototype: true }) as fc.Arbitrary<unknown> as fc.Arbitrary<SettingValues>,
  decode: throwing((bytes) => mergeSettings([parseConfigFile("aspen.toml", textOf(bytes))]).values, AspenError),
  encode: { form: "normal", write: (values) => bytesOf(formatConfiguration({ values, origins }, (text) => text)) },
  check: (values) => {
    if (Object.getPrototypeOf(values) !== Object.prototype) throw new Error("the settings have another prototype");
    for (const name of SETTING_NAMES) {
      const value = values[name];
      if (value !== undefined && !isValueOf(settingOf(name), value)) throw new Error(`the value of ${name} is invalid`);
    }
  },
  canaries: [
    {
      name: "names of the file become properties",
      file: "apps/node/src/configuration/config-file.ts",
      find: '  const key = keys.at(-1) ?? "";\n',
      replace: `  const key = keys.at(-1) ?? "";
  const tables: Record<string, object> = {};
  Object.assign((tables[keys[0] ?? ""] ??= {}), { [key]: true });
`,
    },
    {
      name: "an error of the parser escapes",
      file: "apps/node/src/configuration/toml-entries.ts",
      find: "if (error instanceof ParseError) return malformed(text, error);",
      replace: "if (error instanceof ParseError && error.column > 0) return malformed(text, error);",
    },
    {
      name: "values without validation",
      file: "apps/node/src/configuration/config-file.ts",
      find: "  if (!isValueOf(setting, value)) {",
      replace: "  if (value === undefined) {",
    },
  ],
});
