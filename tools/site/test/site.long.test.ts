import { execFile } from "node:child_process";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");
const SITE = join(ROOT, "tools/site/dist/html");

test("the site has all that its pages name, and loads nothing from elsewhere", { timeout: 900_000 }, async () => {
  await promisify(execFile)(process.execPath, ["tools/site/src/main.ts"], { cwd: ROOT });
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
