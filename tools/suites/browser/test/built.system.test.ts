/** The other tests bundle the sources. These bundle the built packages, as a user does, and run them in a page. */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect } from "vitest";
import { buildCode } from "../../../packaging/bundling/build-packages.ts";
import { publishedManifest } from "../../../packaging/bundling/published-manifest.ts";
import { readWorkspace } from "../../../support/helpers/workspace.ts";
import type { Site, SiteOptions } from "../src/harness.ts";
import { browserTest, type Browsers } from "./browser-test.ts";
import type * as ClientPage from "./built-client.page.ts";
import type * as CorePage from "./built-core.page.ts";
import type * as ErrorsPage from "./built-errors.page.ts";
import type * as LockPage from "./built-lock.page.ts";

const PACKAGES = readWorkspace().filter(({ folder }) =>
  /^packages\/(api|blobs|client|codec|connect|coordination(-core)?|protocol|queue|runtime|transport)$/.test(folder),
);
/** Makes a page script use the light client. */
const LIGHT = { "@aspenjs/client/libp2p": "@aspenjs/connect", "@aspenjs/client/core": "@aspenjs/connect/core" };
const MESSAGES = { assertion: "lease ids ascend", malformed: "lease ids must ascend", noble: "invalid tag" };
/** Texts of the primitives, which survive minifying: the prefix of their keys, and the name of a method. */
const OF_PRIMITIVES = ['"coordination/"', "inspectLock"];

const project = mkdtempSync(join(tmpdir(), "aspen-built-page-"));

beforeAll(async () => {
  const builds = PACKAGES.map(async (each) => {
    const installed = join(project, "node_modules", each.manifest.name ?? "");
    await buildCode(each, join(installed, "dist"));
    writeFileSync(join(installed, "package.json"), JSON.stringify(publishedManifest(each.manifest)));
  });
  await Promise.all(builds);
}, 300_000);

afterAll(() => rmSync(project, { recursive: true }));

/** Bundles a copy of the script in the project, where it finds the built packages. Other libraries come from the checkout. */
function serve<Page>(browsers: Browsers, name: string, options: SiteOptions = {}): Promise<Site<Page>> {
  const script = join(project, name);
  copyFileSync(join(import.meta.dirname, name), script);
  const nodePaths = PACKAGES.map(({ directory }) => join(directory, "node_modules"));
  return browsers.site(pathToFileURL(script), { absWorkingDir: project, nodePaths, minify: true, ...options });
}

function foundIn({ scripts }: Pick<Site<unknown>, "scripts">, texts: readonly string[]): string[] {
  return texts.filter((text) => [...scripts.values()].some((script) => script.includes(text)));
}

browserTest("the client works as one file, with splitting, and as the light client", async (browsers) => {
  const [cluster, profile] = await Promise.all([browsers.cluster(), browsers.profile()]);
  for (const [position, options] of [{}, { splitting: true }, { alias: LIGHT }].entries()) {
    const site = await serve<typeof ClientPage>(browsers, "built-client.page.ts", options);
    expect(foundIn(site, OF_PRIMITIVES)).toEqual(OF_PRIMITIVES);
    const tab = await profile.open(site);
    expect(await tab.call("tour", cluster.ticket(), `queue-${position}`)).toMatchObject({
      hasLargeValue: true,
      longKey: { code: "key_too_large", details: { max: 1_024 } },
      wrongCron: { code: "invalid_request" },
      job: "scheduled",
    });
    await tab.close();
  }
});

browserTest("the core client lacks the primitives, which a page can import later", async (browsers) => {
  const [cluster, profile] = await Promise.all([browsers.cluster(), browsers.profile()]);
  for (const [position, alias] of [{}, LIGHT].entries()) {
    const site = await serve<typeof CorePage>(browsers, "built-core.page.ts", { alias });
    expect(foundIn(site, OF_PRIMITIVES)).toEqual([]);
    const tab = await profile.open(site);
    expect(await tab.call("tour", cluster.ticket(), `user-${position}`)).toEqual({
      mirrored: { name: "Ada" },
      hasLock: false,
      isRefusalKnown: true,
    });
    expect(await cluster.client.get(`user-${position}/profile`)).toBe('{"name":"Ada"}');
    await tab.close();
  }

  const site = await serve<typeof LockPage>(browsers, "built-lock.page.ts", { splitting: true });
  const tab = await profile.open(site);
  const loaded = await tab.call("start", cluster.ticket());
  expect(loaded).toContain("/page.js");
  const scripts = new Map([...site.scripts].filter(([path]) => loaded.includes(path)));
  expect(foundIn({ scripts }, OF_PRIMITIVES)).toEqual([]);
  await tab.call("takeLock", "editor");
  expect(await cluster.client.tryLock("editor")).toBeUndefined();
});

browserTest("a failed assertion, a malformed message and an error of noble have their messages", async (browsers) => {
  const [site, profile] = await Promise.all([
    serve<typeof ErrorsPage>(browsers, "built-errors.page.ts"),
    browsers.profile(),
  ]);
  const tab = await profile.open(site);
  await expect(tab.call("failAssertion")).rejects.toMatchObject({
    name: "AssertionFailure",
    message: MESSAGES.assertion,
  });
  await expect(tab.call("decodeMalformed")).rejects.toMatchObject({ name: "DecodeError", message: MESSAGES.malformed });
  await expect(tab.call("decryptForgery")).rejects.toMatchObject({ message: MESSAGES.noble });

  // The light client exports nothing that fails in these ways, so only its text can be checked.
  const light = await serve(browsers, "built-client.page.ts", { alias: LIGHT });
  expect(foundIn(light, Object.values(MESSAGES))).toEqual(Object.values(MESSAGES));
});
