import type { NodeConfig } from "@aspenjs/cluster";
import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster/internal";
import { AspenError } from "@aspenjs/runtime";
import { stateMachineLimits } from "@aspenjs/state-machine";
import { faultNamed } from "../faults/fault-catalogue.ts";
import type { PlannedFault } from "../faults/fault-plan.ts";
import type { RunChoices, RunOptions } from "./run-options.ts";

type Fields = Readonly<Record<string, unknown>>;

/**
 * The name by which a list of faults enables the fault points, which make rare paths in the code under test frequent.
 */
export const FAULT_POINTS = "fault-points";

const NODES_MAX = 9;
const CLIENTS_MAX = 1_000;
const CHAOS_MS_MAX = 1_000_000;
/**
 * The latest start of a fault. It exceeds the longest phase, because faults start after the cluster was initialized.
 */
const FAULT_MS_MAX = 2 * CHAOS_MS_MAX;
const COUNT_MAX = 1_000_000;
const US_MAX = 1_000_000_000;
const SEED_MAX = 2 ** 32 - 1;
const PLAN_MAX = 10_000;

/** Checks the seed and the choices. @throws AspenError `invalid_request`, which names the field */
export function assertRunChoices(seed: number, choices: RunChoices): void {
  const { nodeCount, clientCount, chaosMs, everydayMs, faults = [] } = choices;
  whole({ seed }, "seed", 0, SEED_MAX);
  if (nodeCount !== undefined) whole({ nodeCount }, "nodeCount", 1, NODES_MAX);
  if (clientCount !== undefined) whole({ clientCount }, "clientCount", 0, CLIENTS_MAX);
  if (chaosMs !== undefined) whole({ chaosMs }, "chaosMs", 0, CHAOS_MS_MAX);
  if (everydayMs !== undefined) whole({ everydayMs }, "everydayMs", 0, CHAOS_MS_MAX);
  for (const name of faults) {
    if (name !== FAULT_POINTS && faultNamed(name) === undefined) throw invalid(`fault ${name}`);
  }
}

/** Parses options from a file. @throws AspenError `invalid_request`, which names the field */
export function parseRunOptions(value: unknown): RunOptions {
  const fields = fieldsOf(value, "options");
  const quality = fieldsOf(fields["quality"], "quality");
  const pace = fieldsOf(fields["pace"], "pace");
  const { hasFaultPoints } = fields;
  if (typeof hasFaultPoints !== "boolean") throw invalid("hasFaultPoints");
  return {
    seed: whole(fields, "seed", 0, SEED_MAX),
    nodeCount: whole(fields, "nodeCount", 1, NODES_MAX),
    clientCount: whole(fields, "clientCount", 0, CLIENTS_MAX),
    lockHolderCount: whole(fields, "lockHolderCount", 0, 1_000),
    watcherCount: whole(fields, "watcherCount", 0, 1_000),
    historyRevisionsMax: whole(fields, "historyRevisionsMax", 1, stateMachineLimits.historyRevisionsMax),
    groupCount: whole(fields, "groupCount", 1, 1_000),
    thinkMsMax: whole(fields, "thinkMsMax", 1, COUNT_MAX),
    config: parseConfig(fields["config"]),
    processSettings: parseProcessSettings(fields["processSettings"]),
    driftPpmMax: fields["driftPpmMax"] === undefined ? undefined : whole(fields, "driftPpmMax", 0, 900_000),
    quality: {
      delayUsMin: whole(quality, "delayUsMin", 0, US_MAX),
      delayUsMax: whole(quality, "delayUsMax", whole(quality, "delayUsMin", 0, US_MAX), US_MAX),
      slow: parseRatio(quality, "slow"),
      slowUsMax: whole(quality, "slowUsMax", 1, US_MAX),
      loss: parseRatio(quality, "loss"),
      corruption: parseRatio(quality, "corruption"),
      bytesPerMs: whole(quality, "bytesPerMs", 0, US_MAX),
    },
    pace: {
      syncUsMin: whole(pace, "syncUsMin", 0, US_MAX),
      syncUsMax: whole(pace, "syncUsMax", whole(pace, "syncUsMin", 0, US_MAX), US_MAX),
      workUsMax: whole(pace, "workUsMax", 0, US_MAX),
    },
    chaosMs: whole(fields, "chaosMs", 0, CHAOS_MS_MAX),
    plan: parsePlan(fields, "plan"),
    everydayMs: whole(fields, "everydayMs", 0, CHAOS_MS_MAX),
    mishaps: parsePlan(fields, "mishaps"),
    hasFaultPoints,
  };
}

function parsePlan(of: Fields, plan: string): readonly PlannedFault[] {
  const value = of[plan];
  if (!Array.isArray(value) || value.length > PLAN_MAX) throw invalid(plan);
  return value.map((item: unknown) => {
    const fields = fieldsOf(item, plan);
    const { name } = fields;
    if (typeof name !== "string" || faultNamed(name) === undefined) throw invalid(plan);
    return {
      atMs: whole(fields, "atMs", 0, FAULT_MS_MAX),
      name,
      durationMs: whole(fields, "durationMs", 0, COUNT_MAX),
      seed: whole(fields, "seed", 0, SEED_MAX),
    };
  });
}

/** Parses the settings per process. The field is optional, because artifacts of earlier versions lack it. */
function parseProcessSettings(value: unknown): readonly Partial<NodeConfig>[] {
  if (value === undefined) return [];
  if (!Array.isArray(value) || value.length > PLAN_MAX) throw invalid("processSettings");
  return value.map((settings: unknown) => parseConfig(settings));
}

/** Parses a node's settings. Whether they fit together is checked by the node when it is created. */
function parseConfig(value: unknown): Partial<NodeConfig> {
  const fields = fieldsOf(value, "config");
  for (const [name, setting] of Object.entries(fields)) {
    const isKnown = Object.hasOwn(NODE_CONFIG_DEFAULTS, name);
    const isSetting = typeof setting === "boolean" || (Number.isSafeInteger(setting) && Number(setting) >= 0);
    if (!isKnown || !isSetting) throw invalid(`config.${name}`);
  }
  return fields;
}

function parseRatio(of: Fields, name: string): { readonly numerator: number; readonly denominator: number } {
  const fields = fieldsOf(of[name], name);
  const denominator = whole(fields, "denominator", 1, SEED_MAX);
  return { numerator: whole(fields, "numerator", 0, denominator), denominator };
}

function whole(fields: Fields, name: string, min: number, max: number): number {
  const value = fields[name];
  if (typeof value !== "number" || !Number.isSafeInteger(value) || value < min || value > max) throw invalid(name);
  return value;
}

function fieldsOf(value: unknown, name: string): Fields {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw invalid(name);
  return value as Fields;
}

function invalid(name: string): AspenError {
  return new AspenError("invalid_request", `invalid options of a run: ${name} is missing or wrong`);
}
