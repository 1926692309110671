/** The files of `examples/service`, and one short play. The long tests with this name have the others. */
import { Deployment, StatefulSet } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { Service as KubernetesService } from "kubernetes-models/v1";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { canPlay, Service } from "./plays.ts";
import { COMPOSE, DEPLOYMENT, exampleText, objectsOf, rowsOf, STATEFUL_SET, votersOf } from "./setups.ts";

const MODELS = { Deployment, StatefulSet, PodDisruptionBudget, Service: KubernetesService };
const CLOSE_MS = 30_000;

test.each(rowsOf(COMPOSE, STATEFUL_SET, DEPLOYMENT))("%s fits the program and its image", (_file, voters, setup) => {
  const requestsMs = /LAST_REQUESTS_MS = ([\d_]+)/.exec(exampleText("server.ts"))?.[1]?.replaceAll("_", "");
  expect(setup.graceMs).toBeGreaterThanOrEqual(Number(requestsMs) + CLOSE_MS);
  expect(setup.replicas).toBeGreaterThanOrEqual(voters);
  expect(setup.env["DATA"]?.startsWith(`${setup.volumePath}/`)).toBe(true);
  expect(Object.keys(setup.env)).toContain("ASPEN_SECRET");
  expect(String(setup.readiness.port)).toBe(setup.env["PORT"]);
});

test("in Compose, peers is the name of the service, and no volume is shared", () => {
  const { services } = parse(exampleText(COMPOSE.file));
  expect(Object.keys(services).map((name) => name + COMPOSE.env["LISTEN"])).toEqual([COMPOSE.env["PEERS"]]);
  expect(services.app.volumes).toEqual([expect.not.stringContaining(":")]);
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
  "two of three pods are drained at once, and a surge replaces the third",
  { timeout: 600_000 },
  async () => {
    const service = await Service.start(DEPLOYMENT);
    await service.drain(service.majority, service.majority);
    await service.surge(1);
    await service.expectNothingLost();
  },
);
