import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, test } from "vitest";

test("the tracing example pins each package that it imports, and an API that the API of the node accepts", () => {
  const page = readFileSync(new URL("../../../docs/operations/monitor.md", import.meta.url), "utf8");
  const { version } = createRequire(import.meta.url)(
    "../../../apps/node/node_modules/@opentelemetry/api/package.json",
  ) as {
    readonly version: string;
  };
  const installed = /^npm install .*@opentelemetry.*$/m.exec(page)?.[0] ?? "";
  const imported = page.match(/(?<=from ")@opentelemetry\/[^"]+/g) ?? [];
  expect(imported).toHaveLength(4);
  for (const name of imported) expect(installed).toMatch(new RegExp(` ${name}@\\d+\\.\\d+\\.\\d+`));
  // An API uses only an SDK that was registered through the same or a later minor version.
  const minorOf = (text: string) => Number(/@opentelemetry\/api@1\.(\d+)/.exec(text)?.[1]);
  expect(minorOf(installed)).toBeGreaterThanOrEqual(minorOf(`@opentelemetry/api@${version}`));
});
