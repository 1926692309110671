/** A page whose bundler has split it at `import()`, and whose server lacks the file that is loaded on demand. */
import { createServer } from "node:http";
import { basename, join } from "node:path";
import { build } from "esbuild";
import { expect, onTestFinished } from "vitest";
import { listenOnLoopback } from "../src/loopback-server.ts";
import { EXPORTS_GLOBAL } from "../src/site.ts";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./schedules.page.ts";

const HTML = `<!doctype html><script type="module">globalThis.${EXPORTS_GLOBAL} = import("/schedules.page.js")</script>`;

async function serveSplitPage(): Promise<{ readonly url: string; isGone: boolean }> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, "schedules.page.ts")],
    bundle: true,
    splitting: true,
    format: "esm",
    conditions: ["@aspenjs/source"],
    outdir: "unused",
    write: false,
  });
  const scripts = new Map(outputFiles.map(({ path, text }) => [`/${basename(path)}`, text]));
  const server = createServer(({ url = "" }, response) => {
    if (url === "/") response.writeHead(200, { "content-type": "text/html" }).end(HTML);
    else if (site.isGone && /^\/(on-demand|probe)/.test(url)) response.writeHead(404).end();
    else response.writeHead(200, { "content-type": "text/javascript" }).end(scripts.get(url));
  });
  onTestFinished(() => server.close().closeAllConnections());
  const site = { url: `http://127.0.0.1:${await listenOnLoopback(server)}`, isGone: true };
  return site;
}

browserTest("queues need a further script, and load it again after a failure", async (browsers) => {
  const [site, cluster, profile] = await Promise.all([serveSplitPage(), browsers.cluster(), browsers.profile()]);
  const tab = await profile.open<typeof Page>(site.url);
  await tab.call("start", cluster.ticket());

  const refusal = { code: "unavailable", message: expect.stringContaining("reload the page") as string };
  await expect(tab.call("schedule", "@daily")).rejects.toMatchObject(refusal);
  expect(await tab.call("canImport", "/probe.js")).toBe(false);

  site.isGone = false;
  // Older versions of Chromium remember every failed import.
  if (!(await tab.call("canImport", "/probe.js"))) {
    await tab.reload();
    await tab.call("start", cluster.ticket());
  }
  expect(await tab.call("useTheRest")).toBe("a job");
  await expect(tab.call("schedule", "every day")).rejects.toMatchObject({ code: "invalid_request" });
  await tab.call("schedule", "@daily");
  expect(await cluster.client.queue("reports").schedules()).toMatchObject([{ id: "daily", cron: "@daily" }]);
});
