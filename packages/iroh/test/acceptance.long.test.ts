import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { transportCases } from "@aspenjs/transport/testing";

// iroh searches for a router, so it runs only where there is none.
const hasNamespaces = spawnSync("unshare", ["--net", "ip", "link"]).status === 0;

test.skipIf(!hasNamespaces)("the backend passes every case of the transport, also in a worker", async () => {
  const program = [
    process.execPath,
    "--conditions=@aspenjs/source",
    join(import.meta.dirname, "programs/acceptance.ts"),
  ];
  const words = ["--net", "sh", "-ec", 'ip link set lo up; exec "$@"', "sh", ...program];
  const { stdout } = await promisify(execFile)("unshare", words, { timeout: 600_000 });
  const lines = transportCases.map(({ name }) => JSON.stringify([name, "passed"]));
  expect(stdout.trim().split("\n")).toEqual([...lines, ...lines]);
});
