import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NameServer } from "@aspenjs/discovery/testing";
import { open } from "@aspenjs/embedded";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";

const SERVICE = "_aspen._tcp.cluster.test";

test("three copies without peers form a cluster by SRV records", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-srv-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const ports = await freePorts(3);
  const server = await NameServer.listen();
  onTestFinished(() => server.close());
  server.setHosts("host.cluster.test", ["127.0.0.1"]);
  server.setServices(
    SERVICE,
    ports.map((port) => ({ host: "host.cluster.test", port })),
  );
  const options = {
    dnsServices: [SERVICE],
    dnsServers: [server.address],
    secret: "5a".repeat(32),
    voters: 3,
    deadlineMs: 120_000,
    callDeadlineMs: 60_000,
  };
  const instances = await Promise.all(
    ports.map((port) => open({ ...options, directory: join(root, String(port)), listen: `127.0.0.1:${port}` })),
  );
  onTestFinished(async () => void (await Promise.all(instances.map((instance) => instance.close()))));
  for (const [position, instance] of instances.entries()) {
    expect(await instance.counter("calls").add(1)).toBe(position + 1);
  }
});
