/** The files of `examples/service`, and three short plays. The long tests in this folder have the others. */
import { spawnSync } from "node:child_process";
import { Deployment, StatefulSet } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { Service as KubernetesService } from "kubernetes-models/v1";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { canPlay, Service } from "./plays.ts";
import {
  COMPOSE,
  DEPLOYMENT,
  durationMs,
  exampleText,
  found,
  objectsOf,
  programMs,
  rowsOf,
  STATEFUL_SET,
  votersOf,
  WORKER,
} from "./setups.ts";

const MODELS = { Deployment, StatefulSet, PodDisruptionBudget, Service: KubernetesService };
const CLOSE_MS = 30_000;

test.each(rowsOf(COMPOSE, STATEFUL_SET, DEPLOYMENT))("%s fits the program and its image", (_file, voters, setup) => {
  const requestsMs = setup.preStopMs + programMs("DRAIN_MS") + programMs("LAST_REQUESTS_MS");
  expect(setup.graceMs).toBeGreaterThanOrEqual(requestsMs + CLOSE_MS);
  expect(setup.readiness.timeoutMs).toBeGreaterThan(programMs("READY_MS"));
  expect(setup.replicas).toBeGreaterThanOrEqual(voters);
  expect(setup.env["DATA"]?.startsWith(`${setup.volumePath}/`)).toBe(true);
  expect(Object.keys(setup.env)).toContain("ASPEN_SECRET");
  expect(String(setup.readiness.port)).toBe(setup.env["PORT"]);
});

test("in Compose, peers is the name of the service, and only the volume of backups is shared", () => {
  const { services, volumes } = parse(exampleText(COMPOSE.file));
  expect(COMPOSE.env["PEERS"]).toBe(`app${COMPOSE.env["LISTEN"]}`);
  expect(services.app.volumes).toEqual([expect.not.stringContaining(":"), "backups:/backups"]);
  expect(volumes).toHaveProperty("backups");
  expect(COMPOSE.env["BACKUPS"]).toMatch(/^\/backups\/[^/]+$/);
});

test("the image has the worker, and the client of S3 that Aspen is tested with", () => {
  const [version] = found(/"@aws-sdk\/client-s3": "([^"]+)"/, exampleText("../../packages/s3/package.json"));
  expect(exampleText("Dockerfile")).toContain(` @aws-sdk/client-s3@${version} `);
  expect(exampleText("Dockerfile")).toMatch(new RegExp(`^COPY .*${WORKER}`, "m"));
});

test("workers get the peers and the secret of the instances, and time for their last jobs", () => {
  const [command, jobsMs] = [["node", WORKER], programMs("LAST_JOBS_MS", WORKER)];
  const { worker } = parse(exampleText(COMPOSE.file)).services;
  const environment = { PEERS: COMPOSE.env["PEERS"], ASPEN_SECRET: expect.stringContaining("{ASPEN_SECRET") };
  expect(worker).toMatchObject({ command, environment });
  expect(durationMs(worker.stop_grace_period)).toBeGreaterThan(jobsMs);

  const [deployment] = objectsOf("kubernetes-worker.yaml");
  new Deployment(deployment).validate();
  const { metadata, spec } = deployment.spec.template;
  expect(1_000 * spec.terminationGracePeriodSeconds).toBeGreaterThan(jobsMs);
  for (const { file } of [STATEFUL_SET, DEPLOYMENT]) {
    const { template } = objectsOf(file).at(-1).spec;
    const [{ image, env }] = template.spec.containers;
    const shared = env.filter(({ name }: { name: string }) => name !== "VOTERS");
    expect(spec.containers).toMatchObject([{ image, command, env: shared }]);
    expect(metadata.labels).not.toMatchObject(template.metadata.labels);
  }
});

test.each([
  [
    "deletes the volumes of only those instances that have handed over",
    0,
    "stop a b c\nrm a\nvolume rm of-a\nkept b\nkept c\n",
  ],
  ["stops nothing if the new instances do not become healthy", 1, ""],
])("the update in Compose %s", (_title, upExitCode, expected) => {
  const docker = `docker() {
    case "$1 $2" in
      "compose ps") echo a b c ;;
      "compose up") return ${upExitCode} ;;
      "inspect --format") echo "of-$4" ;;
      "wait a") echo 0 ;;
      "wait b") echo 1 ;;
      "wait c") echo 137 ;;
      *) echo "$@" ;;
    esac
  }`;
  const [update] = found(/^(old=[^`]+)/m, exampleText("README.md"));
  const result = spawnSync("sh", ["-c", `${docker}\n${update}`], { encoding: "utf8" });
  expect(result).toMatchObject({ stdout: expected, stderr: "" });
});

test.each(rowsOf(STATEFUL_SET, DEPLOYMENT))("%s is valid, and does what the plays assume", (file, _voters, setup) => {
  const objects = objectsOf(file);
  for (const object of objects) new MODELS[object.kind as keyof typeof MODELS](object).validate();
  const [balancer, peers, budget, { kind, spec }] = objects;
  const { labels } = spec.template.metadata;
  for (const selector of [balancer.spec.selector, peers.spec.selector, budget.spec.selector.matchLabels]) {
    expect(selector).toEqual(labels);
  }
  expect(peers.metadata.name + setup.env["LISTEN"]).toBe(setup.env["PEERS"]);
  expect(peers.spec).toMatchObject({ clusterIP: "None", publishNotReadyAddresses: true });
  expect(setup.budget).toBeLessThan(votersOf(setup) / 2);
  expect(spec).toMatchObject(
    kind === "StatefulSet"
      ? { podManagementPolicy: "Parallel" }
      : { strategy: { rollingUpdate: { maxUnavailable: 0 } } },
  );
});

test.runIf(canPlay)(
  "a rolling update behind a late proxy loses no request, and a pod that is cut off is not ready",
  { timeout: 600_000 },
  async () => {
    const service = await Service.start(DEPLOYMENT, { waitsForProxies: true });
    await service.expectNoRequestLost(() => service.surge(DEPLOYMENT.replicas));
    await service.expectUnreadyWhileCutOff();
  },
);

test.runIf(canPlay)(
  "two of three pods are drained at once, and a surge replaces the third",
  { timeout: 600_000 },
  async () => {
    const service = await Service.start(DEPLOYMENT);
    await service.drain(service.majority, service.majority);
    await service.surge(1);
    await service.expectNothingLost();
  },
);

test.runIf(canPlay)(
  "the data returns after a clean stop and the loss of all disks, and the worker goes on",
  { timeout: 600_000 },
  async () => {
    const service = await Service.start({ ...COMPOSE, env: { ...COMPOSE.env, BACKUPS_EVERY_MS: "1000" } });
    await service.expectWorkerOutlasts(() => service.loseAllDisks());
    await service.expectNothingLost();
  },
);
