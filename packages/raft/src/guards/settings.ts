/** Takes the settings of the core and of a node. */
import { anInteger, aNumber, aText, matching, TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import { raftConfigProblem, type RaftConfig } from "../core/config.ts";
import { raftOptionsProblem, type RaftNodeOptions } from "../node/raft-node-options.ts";
import { amount, integer, nodeId } from "./log-values.ts";
import { checked, maybe, misfitError, optionsOf, unionOf, type Take } from "./take.ts";

/** A limit on a number of things, which `Infinity` switches off. */
const count = checked(
  matching(
    "an integer of at least 0, or Infinity",
    (value) => value === Infinity || (Number.isInteger(value) && (value as number) >= 0),
  ),
);
const durationMs = checked(aNumber({ max: TIMER_MS_MAX }));
const ticks = checked(anInteger({ max: TIMER_MS_MAX }));
const protocol = checked(aText({ nonEmpty: true }));

const configFields = optionsOf<RaftConfig>({
  nodeId,
  tickMs: durationMs,
  heartbeatTicks: ticks,
  electionTicksMin: ticks,
  electionTicksMax: ticks,
  failoverTicksMax: ticks,
  lease: unionOf<RaftConfig["lease"]>({ disabled: {}, enabled: { driftTicks: ticks } }),
  promiseMsMax: integer,
  inflightMessagesMax: count,
  inflightBytesMax: amount,
  messageEntriesMax: count,
  messageBytesMax: amount,
  probeBytesMax: amount,
  readsMax: count,
  retainedEntriesMin: count,
} satisfies Record<keyof RaftConfig, Take>);

/** Checks each option by itself, and not whether they fit together. */
const optionFields = optionsOf<RaftNodeOptions>({
  nodeId,
  messageProtocol: maybe(protocol),
  snapshotProtocol: maybe(protocol),
  tickMs: maybe(durationMs),
  heartbeatMs: maybe(durationMs),
  electionMsMin: maybe(durationMs),
  electionMsMax: maybe(durationMs),
  failoverMsMax: maybe(durationMs),
  leaseDriftMs: maybe(durationMs),
  compactionEntries: maybe(count),
  compactionBytes: maybe(amount),
  retainedEntriesMin: maybe(count),
  retainedBytesMax: maybe(amount),
  messageEntriesMax: maybe(count),
  inflightMessagesMax: maybe(count),
  proposalsMax: maybe(count),
  readsMax: maybe(count),
} satisfies Record<keyof RaftNodeOptions, Take>);

export function takeConfig(value: unknown): RaftConfig {
  const config = configFields(value, "config");
  const problem = raftConfigProblem(config);
  if (problem === undefined) return config;
  throw misfitError(`config breaks the rule that ${problem}`);
}

export function takeOptions(value: unknown): RaftNodeOptions {
  const options = optionFields(value, "options");
  const problem = raftOptionsProblem(options);
  if (problem === undefined) return options;
  throw misfitError(`options break the rule that ${problem}`);
}
