import { expect, test } from "vitest";
import { MemoryHost } from "../../../test/memory-host.ts";

test("a peer cluster is added, changed, listed and removed", async () => {
  const other = new MemoryHost();
  await other.run("doc", "create", "shared", "--export", "app/");
  const ticket = (await other.run("doc", "share", "shared", "-o", "raw")).output.trim();
  const host = new MemoryHost();
  const run = async (...words: readonly string[]) => host.run("peer-cluster", ...words);
  expect((await run("add", "berlin", ticket, "--prefix", "app/", "--priority", "5")).exitCode).toBe(0);
  expect((await run("ls")).output).toMatch(/berlin +5 .*app\//);
  await run("filter", "berlin", "--exclude", "app/tmp/");
  await run("priority", "berlin", "7");
  await run("disable", "berlin");
  const { output } = await run("ls", "-o", "json");
  expect(JSON.parse(output)).toMatchObject({
    peerClusters: [{ imported: { priority: 7, isEnabled: false, prefixes: [""], excludedPrefixes: ["app/tmp/"] } }],
  });
  await run("enable", "berlin");
  expect((await run("status", "berlin")).output).toContain("berlin");
  expect(await run("status", "--key", "app/a")).toMatchObject({ exitCode: 3 });
  await host.run("doc", "create", "notes");
  expect(await run("rm", "notes")).toMatchObject({ exitCode: 3 });
  expect(await run("rm", "berlin")).toMatchObject({ exitCode: 0 });
  expect(await run("status", "berlin")).toMatchObject({ exitCode: 3 });
});

test("a second ticket replaces the first, and keeps the settings that are not given", async () => {
  const other = new MemoryHost();
  await other.run("doc", "create", "shared");
  const share = async () => (await other.run("doc", "share", "shared", "-o", "raw")).output.trim();
  const host = new MemoryHost();
  await host.run("peer-cluster", "add", "berlin", await share(), "--prefix", "app/", "--priority", "5", "--disabled");
  const replaced = await host.run("peer-cluster", "add", "berlin", await share(), "--exclude", "app/tmp/");
  expect(replaced.output).toBe("berlin has the new ticket\n");
  expect(await host.documents.client.list()).toMatchObject([
    { imported: { priority: 5, isEnabled: false, prefixes: ["app/"], excludedPrefixes: ["app/tmp/"] } },
  ]);
});
