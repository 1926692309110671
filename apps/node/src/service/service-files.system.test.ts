import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasIp6 } from "@aspenjs/transport/internal/system";
import { StatefulSet } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { Service } from "kubernetes-models/v1";
import { expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { readCommandLine } from "../command-line.ts";
import { nodeOptionsOf } from "../node-options.ts";
import { mergeSettings } from "../configuration/configuration.ts";
import { serviceFile } from "./service-files.ts";

const PLACE = { node: process.execPath, script: "/opt/my apps/50%/main.js", version: "1.2.3" };

/** The node accepts these words. */
function settingsOf(words: readonly string[]) {
  return mergeSettings([readCommandLine(["node", "aspen-node", ...words]).settings]);
}

test.skipIf(spawnSync("systemd-analyze", ["--version"]).error !== undefined)("systemd accepts the unit", () => {
  const directory = mkdtempSync(join(tmpdir(), "aspen-unit-"));
  try {
    const unit = join(directory, "aspen-node.service");
    writeFileSync(unit, serviceFile("systemd", PLACE));
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", "--man=no", unit], { encoding: "utf8" });
    const problems = stderr.split("\n").filter((line) => line.includes("aspen-node.service"));
    expect({ status, problems }).toEqual({ status: 0, problems: [] });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("the node accepts the options of the unit, and the path of the program is quoted", () => {
  const unit = serviceFile("systemd", PLACE);
  const [, command = ""] = /^ExecStart=(.*)$/m.exec(unit) ?? [];
  expect(command).toContain('"/opt/my apps/50%%/main.js"');
  const { dataDirectory, listen } = nodeOptionsOf(settingsOf(command.slice(command.indexOf("--")).split(" ")));
  expect({ dataDirectory, listen }).toEqual({
    dataDirectory: "/var/lib/aspen",
    listen: ["/ip4/0.0.0.0/tcp/7600", ...(hasIp6() ? ["/ip6/::/tcp/7600"] : [])],
  });
});

test("the schemas of Kubernetes accept the manifest, and the node its arguments", () => {
  const documents = parseAllDocuments(serviceFile("kubernetes", PLACE));
  const [service, budget, set] = documents.map((document) => document.toJS() as never);
  expect(documents.flatMap(({ errors, warnings }) => [...errors, ...warnings])).toEqual([]);
  new Service(service).validate();
  new PodDisruptionBudget(budget).validate();
  const statefulSet = new StatefulSet(set);
  statefulSet.validate();
  const words = statefulSet.spec?.template.spec?.containers[0]?.args ?? [];
  const known = { POD_NAME: "aspen-0", POD_NAMESPACE: "default" };
  const filled = words.map((word) => word.replaceAll(/\$\((\w+)\)/g, (_, name: keyof typeof known) => known[name]));
  expect(nodeOptionsOf(settingsOf(filled))).toMatchObject({
    announce: ["/dns/aspen-0.aspen.default.svc.cluster.local/tcp/7600"],
    bootstrap: { foundingNodeCount: 3 },
  });
});

function kubernetesParts() {
  const [service, , set] = parseAllDocuments(serviceFile("kubernetes", PLACE)).map((part) => part.toJS() as never);
  const { spec } = new StatefulSet(set);
  return { service: new Service(service).spec, set: spec, container: spec?.template.spec?.containers[0] };
}

test.runIf(process.platform === "linux")(
  "a pod is ready while the node renews its file, and needs no ready peers",
  () => {
    const { service, set, container } = kubernetesParts();
    expect([service?.publishNotReadyAddresses, set?.podManagementPolicy]).toEqual([true, "Parallel"]);
    const { readyFile = "none" } = nodeOptionsOf(
      settingsOf(container?.args?.filter((word) => !word.includes("$(")) ?? []),
    );
    const directory = mkdtempSync(join(tmpdir(), "aspen-probe-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, "ready");
    const [program = "none", ...words] = container?.readinessProbe?.exec?.command ?? [];
    const probe = () =>
      spawnSync(
        program,
        words.map((word) => word.replace(readyFile, file)),
      ).status;
    expect(probe()).toBe(1);
    writeFileSync(file, "");
    expect(probe()).toBe(0);
    utimesSync(file, 0, Date.now() / 1_000 - 60);
    expect(probe()).toBe(1);
  },
);

test("a unit warns if the service could not read its program", () => {
  expect(serviceFile("systemd", { ...PLACE, node: "/usr/bin/node" })).not.toContain("WARNING");
  for (const script of ["/home/me/aspen/main.js", "/tmp/try/main.js"]) {
    expect(serviceFile("systemd", { ...PLACE, node: "/usr/bin/node", script })).toMatch(/^# WARNING/);
  }
});

test("the Dockerfile installs the user's tarball as the image of the manifest, and sets settings of the node", () => {
  const text = serviceFile("docker", PLACE);
  expect(text).toContain(
    "\nCOPY aspen-1.2.3.tgz /opt/\nRUN npm install --global --ignore-scripts /opt/aspen-1.2.3.tgz \\\n",
  );
  expect(text).toContain(`docker build --tag ${kubernetesParts().container?.image} .\n`);
  expect(text).toMatch(/^ENV ASPEN_DATA_DIR=\S+ ASPEN_LISTEN=\S+$/m);
});
