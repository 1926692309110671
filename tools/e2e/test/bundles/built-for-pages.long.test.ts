/**
 * The build rewrites the modules that a page gets, and the tests in browsers use the sources. So this bundles the built packages
 * as a user does for a page, and runs the result on the `WebSocket` of Node.js.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as Client from "@aspenjs/client/libp2p";
import { openDefaultNode } from "@aspenjs/cluster/default";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { readWorkspace, ROOT_DIRECTORY } from "@aspenjs/workspace";
import { build, type BuildOptions } from "esbuild";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { buildCode } from "../../../bundling/build-packages.ts";

const PACKAGES = /^packages\/(api|blobs|client|codec|connect|coordination|protocol|runtime|transport)$/;
const ASSERTION = "a write that is sent has a number";
const DETAIL = "lease ids must ascend";

const directory = mkdtempSync(join(tmpdir(), "aspen-page-"));
writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
const node = await openDefaultNode({
  dataDirectory: join(directory, "node"),
  secret: ClusterSecret.generate(createSystemRandom()),
  listen: ["/ip4/127.0.0.1/tcp/0/ws"],
});

beforeAll(async () => {
  const packages = readWorkspace().filter(({ folder }) => PACKAGES.test(folder));
  await Promise.all(packages.map(buildCode));
  await node.start();
  await node.controller.init([node.record]);
}, 300_000);

afterAll(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

async function bundle(entry: string, options: BuildOptions): Promise<string> {
  const outdir = mkdtempSync(join(directory, "bundle-"));
  const entryPoints = { main: join(ROOT_DIRECTORY, "packages", entry) };
  await build({ entryPoints, outdir, bundle: true, minify: true, format: "esm", ...options });
  return join(outdir, "main.js");
}

test.each([
  ["client/dist/libp2p/browser.js", false],
  ["client/dist/libp2p/browser.js", true],
  ["connect/dist/browser.js", false],
])("%s works in a page, with splitting: %s", async (entry, splitting) => {
  const page = createRequire(import.meta.url)(await bundle(entry, { splitting })) as typeof Client;
  const aspen = await page.connect(node.issueTicket({ access: "write" }), { deadlineMs: 60_000 });
  onTestFinished(() => aspen.close());

  const large = "x".repeat(2 * page.limits.valueBytesMax);
  await aspen.put("large", large);
  expect((await aspen.get("large")) === large).toBe(true);
  await expect(aspen.put("k".repeat(1_025), "")).rejects.toMatchObject({
    code: "key_too_large",
    details: { max: 1_024 },
  });

  const queue = aspen.queue<string>(`${entry} ${splitting}`);
  const worked = Promise.withResolvers<string>();
  const worker = queue.work((job) => worked.resolve(job), { onError: worked.reject });
  await expect(queue.schedule("s", { cron: "61 * * * *" }, "")).rejects.toMatchObject({ code: "invalid_request" });
  await queue.schedule("s", { cron: "* * * * * *", timeZone: "Europe/Berlin" }, "scheduled");
  expect(await worked.promise).toBe("scheduled");
  await worker.close();
});

test("Node.js keeps the messages of assertions and the details of malformed messages, and a page does not", async () => {
  const entry = "client/dist/index.js";
  const onNode = readFileSync(await bundle(entry, { platform: "node" }), "utf8");
  const inPage = readFileSync(await bundle(entry, { platform: "browser" }), "utf8");
  expect([onNode.includes(ASSERTION), onNode.includes(DETAIL)]).toEqual([true, true]);
  expect([inPage.includes(ASSERTION), inPage.includes(DETAIL)]).toEqual([false, false]);
  expect(inPage.includes("a message is malformed")).toBe(true);
});
