import { execFile } from "node:child_process";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { preview } from "vite";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findChromium, NO_CHROMIUM } from "../../../suites/browser/src/chromium.ts";
import { Profile } from "../../../suites/browser/src/profile.ts";
import { freePort } from "../../../support/helpers/free-ports.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const SITE = join(ROOT, "tools/docs/site/dist/html");

beforeAll(async () => {
  await promisify(execFile)(process.execPath, ["tools/docs/site/src/main.ts"], { cwd: ROOT });
}, 900_000);

test("the site has all that its pages name, and loads nothing from elsewhere", () => {
  const pages = globSync("**/*.html", { cwd: SITE }).filter((page) => !page.startsWith("api/"));
  expect(pages).toContain("packages/raft/SPEC.html");
  const text = [...pages, ...globSync("**/*.css", { cwd: SITE })]
    .map((file) => readFileSync(join(SITE, file), "utf8"))
    .join("");
  const paths = [...new Set(text.match(/(?<=(href|src)=")\/[^"#]*/g))];
  expect(paths).toContain("/api/index.html");
  expect(paths.filter((path) => !existsSync(join(SITE, path.replace(/\/$/, "/index.html"))))).toEqual([]);
  expect(text.match(/(src="|<link[^>]+href="|url\(["']?|@import ?["'])(https?:)?\/\/[^"')]+/g)).toBeNull();
});

test("a browser draws the diagrams, and finds an option by its whole name", async ({ skip }) => {
  skip(findChromium() === undefined, NO_CHROMIUM);
  const address = { host: "127.0.0.1", port: await freePort(), strictPort: true };
  const server = await preview({ configFile: false, appType: "mpa", build: { outDir: SITE }, preview: address });
  onTestFinished(() => server.close());
  const profile = await Profile.create();
  onTestFinished(() => profile.close());
  const { page } = await profile.open(`http://${address.host}:${address.port}/ARCHITECTURE.html`);
  await page.locator(".diagram svg").getByText("linearizability").waitFor();
  await page.locator(".diagram svg").getByText("apply to the memtable").waitFor();

  await page.getByRole("button", { name: "Search" }).click();
  await page.locator("#localsearch-input").fill("--data-dir");
  expect(await page.locator("a.result .excerpt").first().textContent()).toContain("--data-dir");
  expect(profile.errors).toEqual([]);
});
