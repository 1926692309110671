/**
 * Builds the manual and the API reference as a site in `tools/docs/site/dist/html`. It fails on a dead link.
 *
 *     pnpm docs:site [--serve] [--links-only]
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { preview } from "vite";
import { build } from "vitepress";
import { CONTENTS, isImage, sitePath } from "./config.ts";
import { checkLinks, isPage } from "./links.ts";

const PAGES = join(import.meta.dirname, "../dist/pages");
const OUTPUT = join(import.meta.dirname, "../dist/html");

const { values } = parseArgs({ options: { serve: { type: "boolean" }, "links-only": { type: "boolean" } } });
const listed = execFileSync("git", ["ls-files", "-z", "-co", "--exclude-standard"], { encoding: "utf8" });
const files = listed.split("\0").filter((file) => existsSync(file));
const linked = checkLinks(".", files);
if (values["links-only"] === true) process.exit(0);

rmSync(join(PAGES, ".."), { recursive: true, force: true });
for (const file of files.filter((each) => isPage(each) || linked.has(each))) {
  cpSync(file, join(PAGES, isPage(file) || isImage(file) ? "" : "public", sitePath(file)));
}
cpSync(new URL(import.meta.resolve("@mermaid-js/tiny")), join(PAGES, "public/mermaid.js"));
mkdirSync(join(PAGES, ".vitepress/theme"), { recursive: true });
writeFileSync(join(PAGES, ".vitepress/theme/index.js"), 'export { theme as default } from "../../../../src/theme.ts";');
writeFileSync(
  join(PAGES, ".vitepress/config.mjs"),
  `import { siteConfig } from "../../../src/config.ts";
  export default siteConfig(...${JSON.stringify([files, readFileSync(CONTENTS, "utf8")])});`,
);
await build(PAGES, { outDir: OUTPUT });
execFileSync(process.execPath, ["tools/docs/manual/write-api-reference.ts", join(OUTPUT, "api")], { stdio: "inherit" });

if (values.serve === true) (await preview({ appType: "mpa", build: { outDir: OUTPUT } })).printUrls();
else console.log(`The site is in ${OUTPUT}. It needs a web server, which --serve starts.`);
