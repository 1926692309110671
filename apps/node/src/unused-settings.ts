/** Refuses settings that a subcommand would drop. All subcommands accept the flags of the node, but most use only a few. */
import { isDeepStrictEqual } from "node:util";
import { AspenError } from "@aspenjs/runtime";
import type { CommandLine, NodeCommand } from "./command-line.ts";
import { mergeSettings } from "./configuration/configuration.ts";
import { readEnvironment, type Variables } from "./configuration/environment.ts";
import { originText, type ParsedSetting } from "./configuration/parsed-settings.ts";
import { SERVICE_SETTINGS, type Supervisor } from "./service/service-files.ts";
import { BACKUP_SETTINGS } from "./settings/backup-settings.ts";
import { SETTING_NAMES, settingOf, type SettingName } from "./settings/settings.ts";

const OF_DIRECTORY = ["dataDir", "logStore", "backends", "logLevel"] as const;

const USED: Readonly<Record<NodeCommand["kind"], readonly SettingName[]>> = {
  run: SETTING_NAMES,
  // Its help offers the node's own settings, and no one expects it to store them.
  compact: SETTING_NAMES,
  restore: [...OF_DIRECTORY, "secretFile", "nodeId"],
  recover: OF_DIRECTORY,
  undoRecovery: OF_DIRECTORY,
  relay: ["logLevel"],
};

const PLACES: Readonly<Record<Supervisor, string>> = {
  systemd: "add the flags to its line ExecStart",
  docker: 'give the settings to "docker run" with --env',
  kubernetes: "add the flags to its list args",
};

/**
 * Refuses the flags that the command does not use. The configuration file and the environment may have further
 * settings, because the node reads them too.
 * @throws AspenError `invalid_request`
 */
export function assertFlagsAreUsed({ command: { kind }, settings }: CommandLine): void {
  const unused = settings.settings.filter(
    ({ name, value }) => !USED[kind].includes(name) && !isDeepStrictEqual(value, settingOf(name).default),
  );
  if (unused.length === 0) return;
  const remedy =
    kind === "relay" ? '"aspen-node relay --help" lists its options' : "it stores no settings for the node";
  throw new AspenError("invalid_request", `this command does not use ${originsOf(unused).join(", ")}; ${remedy}`);
}

/**
 * Refuses the flags and variables that the printed service file would not have. The secret is exempt, because each file
 * says where the service takes it from.
 * @throws AspenError `invalid_request`
 */
export function assertServiceHasSettings(supervisor: Supervisor, line: CommandLine, variables: Variables): void {
  const sources = [readEnvironment(variables), line.settings];
  const { values, origins } = mergeSettings(sources);
  const dropped = SETTING_NAMES.filter((name) => {
    const { kind } = origins[name];
    if (kind === "default" || name === "secret") return false;
    if (supervisor === "systemd" && kind === "flag" && name in BACKUP_SETTINGS) return false;
    return !isDeepStrictEqual(values[name], SERVICE_SETTINGS[supervisor][name] ?? settingOf(name).default);
  });
  const given = [
    ...dropped.map((name) => originText(origins[name])),
    ...(line.configFile === undefined ? [] : ["--config"]),
    ...(line.print === undefined ? [] : ["--print-config"]),
  ];
  if (given.length === 0) return;
  const problem = `the file for ${supervisor} would not have ${given.join(", ")}`;
  throw new AspenError("invalid_request", `${problem}; print it without them, and ${PLACES[supervisor]}`);
}

function originsOf(settings: readonly ParsedSetting[]): string[] {
  return settings.map(({ origin }) => originText(origin));
}
