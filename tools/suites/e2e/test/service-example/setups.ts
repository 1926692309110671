/** Reads from the files of `examples/service` how Compose and Kubernetes would run its program. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments } from "yaml";
import { ROOT_DIRECTORY } from "@aspenjs/helpers";

export const EXAMPLE = "examples/service";

export interface Setup {
  readonly file: string;
  readonly replicas: number;
  /** The variables of the image and of the file. */
  readonly env: Readonly<Record<string, string>>;
  readonly graceMs: number;
  /** How long the platform delays SIGTERM. This time is a part of the grace period. */
  readonly preStopMs: number;
  readonly readiness: { readonly port: number; readonly path: string; readonly timeoutMs: number };
  /** How many pods a drain may evict at once. */
  readonly budget: number;
  /** How many new pods an update starts before it stops old ones. */
  readonly surge: number;
  /** Whether a pod's replacement gets its disk, and so starts only after it has ended. */
  readonly keepsDisks: boolean;
  readonly volumePath: string;
}

export const exampleText = (file: string): string => readFileSync(join(ROOT_DIRECTORY, EXAMPLE, file), "utf8");
export const objectsOf = (file: string) => parseAllDocuments(exampleText(file)).map((document) => document.toJS());

export function found(pattern: RegExp, text: string): string[] {
  const match = pattern.exec(text);
  if (match === null) throw new Error(`${pattern} is not in: ${text}`);
  return match.slice(1);
}

const [variables = "", program = ""] = found(/^ENV (.+)$[^]*^CMD \["node", "([^"]+)"\]$/m, exampleText("Dockerfile"));
const IMAGE_ENV = Object.fromEntries(variables.split(" ").map((pair) => pair.split("=")));
export const PROGRAM = program;
export const WORKER = "worker.ts";

/** Reads a constant, or the default of a variable, from the program. */
export const programMs = (name: string, file = PROGRAM): number =>
  Number(found(new RegExp(`${name} = "?([\\d_]+)`), exampleText(file))[0]?.replaceAll("_", ""));

export const durationMs = (text: string): number => 1_000 * Number(found(/^(\d+)s$/, text)[0]);

function composeSetup(file: string): Setup {
  const { app } = parse(exampleText(file)).services;
  const [port, path = ""] = found(/127\.0\.0\.1:(\d+)([^']+)'/, app.healthcheck.test.at(-1));
  const { replicas } = app.deploy;
  return {
    file,
    replicas,
    env: { ...IMAGE_ENV, ...app.environment },
    graceMs: durationMs(app.stop_grace_period),
    preStopMs: 0,
    readiness: { port: Number(port), path, timeoutMs: durationMs(app.healthcheck.timeout ?? "30s") },
    // Compose has neither setting. The example's README gives the commands for a surge.
    budget: replicas,
    surge: Number(found(/--scale app=(\d+)/, exampleText("README.md"))[0]) - replicas,
    keepsDisks: true,
    volumePath: app.volumes[0],
  };
}

function kubernetesSetup(file: string): Setup {
  const objects = objectsOf(file);
  const { spec } = objects.find(({ kind }) => kind === "Deployment" || kind === "StatefulSet");
  const { containers, terminationGracePeriodSeconds } = spec.template.spec;
  const [{ env, lifecycle, ports, readinessProbe, volumeMounts }] = containers;
  const { path, port } = readinessProbe.httpGet;
  return {
    file,
    replicas: spec.replicas,
    env: {
      ...IMAGE_ENV,
      ...Object.fromEntries(env.map(({ name, value }: { name: string; value: string }) => [name, value])),
    },
    graceMs: 1_000 * terminationGracePeriodSeconds,
    preStopMs: 1_000 * Number(found(/^sleep (\d+)$/, lifecycle?.preStop.exec.command.join(" ") ?? "sleep 0")[0]),
    readiness: {
      port: ports.find(({ name }: { name: string }) => name === port).containerPort,
      path,
      timeoutMs: 1_000 * (readinessProbe.timeoutSeconds ?? 1),
    },
    budget: objects.find(({ kind }) => kind === "PodDisruptionBudget").spec.maxUnavailable,
    surge: spec.strategy?.rollingUpdate.maxSurge ?? 0,
    keepsDisks: spec.volumeClaimTemplates !== undefined,
    volumePath: volumeMounts[0].mountPath,
  };
}

export const COMPOSE = composeSetup("compose.yaml");
export const STATEFUL_SET = kubernetesSetup("kubernetes.yaml");
export const DEPLOYMENT = kubernetesSetup("kubernetes-surge.yaml");

/** The change that the example's README describes. */
export const withFiveVoters = (setup: Setup): Setup => ({ ...setup, replicas: 5, env: { ...setup.env, VOTERS: "5" } });
/** Removes the waits for proxies from a setup, and their time from its grace period. */
export const withoutWaits = (setup: Setup): Setup => ({
  ...setup,
  preStopMs: 0,
  graceMs: setup.graceMs - setup.preStopMs - programMs("DRAIN_MS"),
  env: { ...setup.env, DRAIN_MS: "0" },
});
export const votersOf = ({ env }: Setup): number => Number(env["VOTERS"]);

/** Rows for `test.each`: the file, the number of voters, and the setup. */
export const rowsOf = (...setups: readonly Setup[]) =>
  setups.map((setup) => [setup.file, votersOf(setup), setup] as const);
