import { build } from "esbuild";
import { expect, test } from "vitest";

test("importing the package loads neither the node, nor SQLite, nor libp2p", async () => {
  const { metafile } = await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: ["../src/index.ts"],
    conditions: ["@aspenjs/source"],
    bundle: true,
    platform: "node",
    format: "esm",
    write: false,
    metafile: true,
    plugins: [
      {
        name: "static-imports-only",
        setup: (context) =>
          context.onResolve({ filter: /./ }, ({ kind }) =>
            kind === "dynamic-import" ? { external: true } : undefined,
          ),
      },
    ],
  });
  const loaded = Object.keys(metafile.inputs);
  expect(loaded).toContain("../src/open.ts");
  expect(loaded.filter((path) => /\/cluster\/src\/|sqlite|node_modules\/.*libp2p/.test(path))).toEqual([]);
});
