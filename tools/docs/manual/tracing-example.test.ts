import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, test } from "vitest";

test("the tracing example pins each package that it imports, and the API in the version of the node", () => {
  const page = readFileSync(new URL("../../../docs/operations/monitor.md", import.meta.url), "utf8");
  const { version } = createRequire(import.meta.url)(
    "../../../apps/node/node_modules/@opentelemetry/api/package.json",
  ) as {
    readonly version: string;
  };
  const installed = /^npm install .*@opentelemetry.*$/m.exec(page)?.[0] ?? "";
  const imported = page.match(/(?<=from ")@opentelemetry\/[^"]+/g) ?? [];
  expect(imported).toHaveLength(2);
  for (const name of imported) expect(installed).toMatch(new RegExp(` ${name}@\\d+\\.\\d+\\.\\d+`));
  expect(installed).toContain(` @opentelemetry/api@${version} `);
});
