import { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { anyValueOf } from "../../test/setting-arbitrary.ts";
import type { SettingValue } from "../settings/setting.ts";
import { flagOf, keyOf, negatedFlagOf, variableOf } from "../settings/setting-name.ts";
import { SETTING_NAMES, settingOf, type SettingName } from "../settings/settings.ts";
import { readCommandLine } from "../command-line.ts";
import { parseConfigFile } from "./config-file.ts";
import { mergeSettings } from "./configuration.ts";
import { readEnvironment } from "./environment.ts";
import { invalidSettings, NO_SETTINGS, type Origin, type ParsedSettings } from "./parsed-settings.ts";

interface Source {
  readonly read: (name: SettingName, value: SettingValue) => ParsedSettings;
  readonly origin: (name: SettingName, value: SettingValue) => Origin;
}

/** In ascending order of precedence. */
const SOURCES: readonly Source[] = [
  {
    read: (name, value) => readEnvironment({ [variableOf(name)]: String(value) }),
    origin: (name) => ({ kind: "environment", variable: variableOf(name) }),
  },
  {
    read: (name, value) => {
      const { section } = settingOf(name);
      const heading = section === "top" ? "" : `[${section}]`;
      return parseConfigFile("aspen.toml", `${heading}\n${keyOf(name)} = ${JSON.stringify(value)}\n`);
    },
    origin: () => ({ kind: "file", path: "aspen.toml", line: 2, column: 1 }),
  },
  {
    read: (name, value) => readCommandLine(["node", "aspen-node", ...wordsOf(name, value)]).settings,
    origin: (name, value) => ({ kind: "flag", flag: value === false ? negatedFlagOf(name) : flagOf(name) }),
  },
];

function wordsOf(name: SettingName, value: SettingValue): readonly string[] {
  if (typeof value === "boolean") return [value ? flagOf(name) : negatedFlagOf(name)];
  return (typeof value === "object" ? value : [value]).map((word) => `${flagOf(name)}=${word}`);
}

test.each(SETTING_NAMES)("%s has the value and the origin of the source with the highest precedence", async (name) => {
  const setting = settingOf(name);
  const sources = setting.kind === "secret" ? SOURCES.slice(0, 1) : SOURCES;
  const value =
    setting.default === undefined ? anyValueOf(setting) : fc.oneof(fc.constant(setting.default), anyValueOf(setting));
  const valuesOfSources = fc.tuple(...sources.map(() => fc.option(value, { nil: undefined })));
  const property = fc.property(valuesOfSources, (values) => {
    const parts = sources.map(({ read }, position) => {
      const given = values[position];
      return given === undefined ? NO_SETTINGS : read(name, given);
    });
    const { values: merged, origins } = mergeSettings(parts);
    const strongest = values.findLastIndex((given) => given !== undefined);
    const given = values[strongest];
    expect(merged[name]).toEqual(given ?? settingOf(name).default);
    expect(origins[name]).toEqual(given === undefined ? { kind: "default" } : sources[strongest]?.origin(name, given));
  });
  await fc.assert(property, { numRuns: 20 });
});

test("a source does not affect settings that it does not contain", () => {
  const sources = [readEnvironment({ ASPEN_NODE_ID: "5" }), parseConfigFile("aspen.toml", "[raft]\ntick-ms = 20")];
  expect(mergeSettings(sources).values).toMatchObject({ nodeId: 5, tickMs: 20, heartbeatMs: 100 });
});

test("the errors of all sources are reported at once, up to a limit", () => {
  const sources = [invalidSettings("a"), invalidSettings("b")];
  expect(() => mergeSettings(sources)).toThrow(
    new AspenError("invalid_request", "the configuration has 2 errors\n  a\n  b"),
  );
  expect(() => mergeSettings(sources.slice(1))).toThrow(new AspenError("invalid_request", "b"));
  expect(() => mergeSettings(Array.from({ length: 30 }, () => invalidSettings("c")))).toThrow(
    /^the .* 30 (.*\n){21} {2}and 10 more$/,
  );
});
