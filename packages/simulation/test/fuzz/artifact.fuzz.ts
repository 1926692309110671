import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { parseArtifact, type ReplayableRun } from "../../src/run/run-artifact.ts";
import { drawRunOptions } from "../../src/options/draw-run-options.ts";

const artifactOf = (seed: number): ReplayableRun => {
  const options = drawRunOptions(seed);
  return { options: { ...options, plan: options.plan.slice(0, 3) }, traceHash: "00", commit: "ab" };
};

const FILE = "packages/simulation/src/options/parse-run-options.ts";

export const target = defineTarget<ReplayableRun>({
  name: "simulation/artifact",
  decodes: "a saved simulated run",
  covers: ["parseArtifact", "parseRunOptions"],
  frameBytesMax: 262_144,
  amplification: {
    times: 64,
    reason: "JSON is parsed as a whole before its items can be counted; the file comes from the developer",
  },
  seeds: () => [1, 2, 3, 4].map((seed) => bytesOf(JSON.stringify(artifactOf(seed)))),
  dictionary: ["null", "true", "[]", "{}", "-1", '"__proto__":', "1e99", "plan", "config"].map(bytesOf),
  decode: throwing((bytes) => parseArtifact(textOf(bytes)), AspenError),
  encode: { form: "normal", write: (run) => bytesOf(JSON.stringify(run)) },
  check: ({ options: { plan, nodeCount } }) => {
    if (nodeCount < 1) throw new Error("a cluster has at least one node");
    for (const { durationMs } of plan) if (!Number.isSafeInteger(durationMs)) throw new Error("a fault has a duration");
  },
  canaries: [
    {
      name: "a field that is not an object",
      file: FILE,
      find: 'if (typeof value !== "object" || value === null || Array.isArray(value)) throw invalid(name);',
      replace: "",
    },
    {
      name: "a field that is not a number",
      file: FILE,
      find: 'if (typeof value !== "number" || !Number.isSafeInteger(value) || value < min || value > max) throw invalid(name);\n  return value;',
      replace: "return value as number;",
    },
  ],
});
