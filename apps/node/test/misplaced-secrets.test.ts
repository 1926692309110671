/** Gives a ticket or a secret to every setting and command, and looks for it in errors and in `--print-config`. */
import type { Command } from "commander";
import { describe, expect, test } from "vitest";
import { linesRepeating, SAMPLE_SECRETS } from "@aspenjs/helpers/sample-secrets";
import { defineProgram, readCommandLine } from "../src/command-line.ts";
import { parseConfigFile } from "../src/configuration/config-file.ts";
import { mergeSettings } from "../src/configuration/configuration.ts";
import { readEnvironment } from "../src/configuration/environment.ts";
import type { ParsedSettings } from "../src/configuration/parsed-settings.ts";
import { errorMessage } from "../src/failures/error-message.ts";
import { nodeOptionsOf } from "../src/node-options.ts";
import { configurationRecord, formatConfiguration } from "../src/print-config/config-text.ts";
import { flagOf, keyOf, variableOf } from "../src/settings/setting-name.ts";
import { SETTING_NAMES, settingOf } from "../src/settings/settings.ts";

function textAbout(settings: ParsedSettings): string {
  try {
    const configuration = mergeSettings([settings]);
    nodeOptionsOf(configuration);
    return formatConfiguration(configuration, (text) => text) + JSON.stringify(configurationRecord(configuration));
  } catch (error) {
    return errorMessage(error);
  }
}

const newProgram = (): Command =>
  defineProgram(
    () => {},
    () => {},
  );

/** What commander prints. */
function usageErrorOf(words: readonly string[]): string {
  let text = "";
  const program = newProgram();
  for (const command of [program, ...program.commands]) command.configureOutput({ writeErr: (part) => (text += part) });
  try {
    program.parse(words, { from: "user" });
  } catch (error) {
    expect(error).toHaveProperty("exitCode");
  }
  return text;
}

describe.each(Object.entries(SAMPLE_SECRETS))("a %s", (_, secret) => {
  test("is not repeated as the value of a flag, a variable or a line of the file", () => {
    const texts = SETTING_NAMES.flatMap((name) => {
      const { kind, section } = settingOf(name);
      const head = section === "top" ? "" : `[${section}]\n`;
      const values = [secret, `"${secret}"`, `["${secret}"]`];
      return [
        readEnvironment({ [variableOf(name)]: secret }),
        ...values.map((value) => parseConfigFile("node.toml", `${head}${keyOf(name)} = ${value}`)),
        ...(kind === "switch" || kind === "secret"
          ? []
          : [readCommandLine(["node", "aspen-node", flagOf(name), secret]).settings]),
      ].map(textAbout);
    });
    const files = [secret, `"${secret}" = 1`, `["${secret}"]`].map((text) => parseConfigFile("node.toml", text));
    expect(linesRepeating(secret, [...texts, ...files.map(textAbout)].join("\n"))).toEqual([]);
  });

  test("is not repeated in the usage errors of any command", () => {
    const program = newProgram();
    const lines = [program, ...program.commands].flatMap((command) => {
      const path = command === program ? [] : [command.name()];
      const flags = command.options.flatMap(({ long }) => (long === undefined || long === "--version" ? [] : [long]));
      const words = [[secret], [secret, secret], [`--${secret}`], [`--secret=${secret}`]];
      return [...words, ...flags.map((flag) => [`${flag}=${secret}`])].map((rest) => [...path, ...rest]);
    });
    const text = lines.map(usageErrorOf).join("");
    expect(text).toContain("unknown option");
    expect(linesRepeating(secret, text)).toEqual([]);
  });
});
