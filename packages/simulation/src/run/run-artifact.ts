import { AspenError } from "@aspenjs/runtime";
import type { TraceLine, Violation } from "../observation/trace.ts";
import { parseRunOptions } from "../options/parse-run-options.ts";
import type { RunOptions } from "../options/run-options.ts";
import type { RunMetrics } from "./run-metrics.ts";
import type { RunReport } from "./simulate-run.ts";

/** Where nodes kept their state. The same options give different traces for each kind. */
type StateKind = (typeof STATE_KINDS)[number];

const STATE_KINDS = ["memory", "sqlite"] as const;

/** A saved run: its events, and everything needed to repeat it. */
export interface RunArtifact {
  readonly runId: string;
  readonly timestamp: string;
  readonly name: string;
  readonly seed: number;
  /** The commit of the simulated code. */
  readonly commit: string;
  readonly status: "passed" | "failed";
  readonly violation: Violation | undefined;
  readonly options: RunOptions;
  readonly stateKind: StateKind;
  readonly metrics: RunMetrics;
  /** How long the run took in real time, not virtual time. */
  readonly durationMs: number;
  readonly traceHash: string;
  readonly events: readonly TraceLine[];
  /** A command that repeats the run. */
  readonly reproduce: string;
}

/** What an artifact records besides the report: when and on which commit the run was made. */
export interface ArtifactOptions {
  readonly name: string;
  /** Where the nodes kept their state. Default: `"memory"`. */
  readonly stateKind?: StateKind;
  readonly commit: string;
  /** When the run was made, in ISO 8601. */
  readonly timestamp: string;
  readonly durationMs: number;
  readonly events: readonly TraceLine[];
  readonly reproduce: string;
}

/** Makes the record of a run that can be saved as JSON and replayed. */
export function createArtifact(report: RunReport, options: ArtifactOptions): RunArtifact {
  const { seed } = report.options;
  const stamp = options.timestamp.replaceAll(/[-:]/g, "").slice(0, 15).replace("T", "-");
  return {
    runId: `${options.name}-seed${seed}-${stamp}`,
    timestamp: options.timestamp,
    name: options.name,
    seed,
    commit: options.commit,
    status: report.violation === undefined ? "passed" : "failed",
    violation: report.violation,
    options: report.options,
    stateKind: options.stateKind ?? "memory",
    metrics: report.metrics,
    durationMs: options.durationMs,
    traceHash: report.traceHash,
    events: options.events,
    reproduce: options.reproduce,
  };
}

/** The part of an artifact that is needed to repeat its run. */
export interface ReplayableRun {
  readonly options: RunOptions;
  readonly traceHash: string;
  readonly commit: string;
  /** Where the nodes kept their state. Default: `"memory"`, for artifacts without this field. */
  readonly stateKind?: StateKind;
  /** The violation that the run found. `undefined` if the run passed, or if the artifact does not say. */
  readonly violation?: Pick<Violation, "checker" | "message"> | undefined;
}

/**
 * Reads a saved run, so that it can be replayed.
 * @throws AspenError `invalid_request` if the text is not an artifact
 */
export function parseArtifact(text: string): ReplayableRun {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new AspenError("invalid_request", "not an artifact of a run: the file is not JSON", { cause });
  }
  const fields = (value ?? {}) as { readonly [name: string]: unknown };
  const { options, traceHash, commit, stateKind = "memory" } = fields;
  if (typeof traceHash !== "string" || typeof commit !== "string") {
    throw new AspenError("invalid_request", "not an artifact of a run: traceHash or commit is missing");
  }
  const known = STATE_KINDS.find((kind) => kind === stateKind);
  if (known === undefined) {
    throw new AspenError("invalid_request", "not an artifact of a run: stateKind is wrong");
  }
  const violation = parseViolation(fields["violation"]);
  return { options: parseRunOptions(options), traceHash, commit, stateKind: known, violation };
}

function parseViolation(value: unknown): ReplayableRun["violation"] {
  if (value === undefined) return undefined;
  const { checker, message } = (value ?? {}) as { readonly [name: string]: unknown };
  if (typeof checker !== "string" || typeof message !== "string") {
    throw new AspenError("invalid_request", "not an artifact of a run: violation is wrong");
  }
  return { checker, message };
}
