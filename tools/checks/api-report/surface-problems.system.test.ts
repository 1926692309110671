import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { SOURCE_CONDITION } from "../../support/helpers/workspace.ts";
import { surfaceProblems, writeReports, type Surface } from "./surface-problems.ts";
import { readEntries } from "./surface.ts";

const SHOP = `interface Price { readonly cents: number }
/** Takes the money. */
export function buy(price: Price) { return price.cents > 0; }
/** Holds the goods. */
export class Basket {
  /** @internal */
  readonly owner = "";
  #count = 0;
  add() { this.#count += 1; }
}
export const till = 1;
`;
const INDEX = `export { Basket, buy } from "./shop.ts";\n`;
const FILES = {
  "README.md": 'import { buy } from "@aspenjs/shop";',
  "packages/shop/package.json": '{ "type": "module" }',
  "packages/shop/README.md": "",
  "packages/shop/src/shop.ts": SHOP,
  "packages/shop/src/index.ts": INDEX,
  "packages/shop/src/internal.ts": 'export { till } from "./shop.ts"; export * as all from "./shop.ts";',
  "apps/market/src/main.ts": 'import { till } from "@aspenjs/shop/internal";',
};
const REPORT = "packages/shop/api-report.md";
const OUTDATED = `${REPORT} is outdated: run pnpm tool api-report, and review the difference`;

const root = realpathSync(mkdtempSync(join(tmpdir(), "aspen-surface-")));
let unchanged: Surface;

beforeAll(async () => {
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  unchanged = await readSurface();
  writeReports(unchanged);
});
afterAll(() => rmSync(root, { recursive: true }));

async function readSurface(): Promise<Surface> {
  const exports = {
    ".": { [SOURCE_CONDITION]: "./src/index.ts" },
    "./internal": { [SOURCE_CONDITION]: "./src/internal.ts" },
  };
  const folder = "packages/shop";
  const packages = [{ folder, directory: join(root, folder), manifest: { name: "@aspenjs/shop", exports } }];
  return { root, packages, entries: await readEntries(root, packages) };
}

/** Until the end of the test. */
function change(path: keyof typeof FILES, text: string): void {
  writeFileSync(join(root, path), text);
  onTestFinished(() => writeFileSync(join(root, path), FILES[path]));
}

test("a report has inferred signatures, and the types that they use", () => {
  expect(surfaceProblems(unchanged)).toEqual([]);
  const report = readFileSync(join(root, REPORT), "utf8");
  expect(report).toContain("```ts\nclass Basket {\n  add(): void;\n}\nfunction buy(price: Price): boolean;\n```");
  expect(report).toContain("interface Price {\n  readonly cents: number;\n}");
});

test("a change of a type that a public signature uses outdates the report", async () => {
  change("packages/shop/src/shop.ts", SHOP.replace("cents: number", "cents: bigint"));
  expect(surfaceProblems(await readSurface())).toEqual([OUTDATED]);
});

test("a new public name outdates the report, and needs a doc comment", async () => {
  change("packages/shop/src/index.ts", `${INDEX}export { till } from "./shop.ts";`);
  expect(surfaceProblems(await readSurface())).toEqual([
    OUTDATED,
    "@aspenjs/shop: till is public and has no doc comment",
  ]);
});

test("a README may not import an internal name", () => {
  change("packages/shop/README.md", 'import { till } from "@aspenjs/shop/internal";');
  expect(surfaceProblems(unchanged)).toEqual(["packages/shop/README.md shows users till of @aspenjs/shop/internal"]);
});
