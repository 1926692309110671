/** Checks that the installed package bundles for a web page without Node.js modules or polyfills, and reports its sizes. */
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { build, type BuildOptions } from "esbuild";
import { record } from "./checks.ts";

/** The entry of the core client, for the packages that have none of their own. */
const CORE_ENTRIES: Readonly<Record<string, string>> = {
  aspen: "aspen/client/core",
  "@aspenjs/embedded": "@aspenjs/client/core",
};

export async function checkClientSize(project: string, name: string): Promise<void> {
  const stdin = { contents: `export { connect } from "${name}";`, resolveDir: project };
  await checkSize(`connect of ${name} in a page, as one file`, { stdin });
  await checkSize(`connect of ${name} in a page, at first`, { stdin, splitting: true });
  const core = CORE_ENTRIES[name] ?? `${name}/core`;
  const contents = `export { connect } from "${core}";`;
  await checkSize(`connect of ${core} in a page`, { stdin: { contents, resolveDir: project } });
}

/** @param main `aspen` or `@aspenjs/embedded` @param documents `aspen/docs-crdt` or `@aspenjs/docs-crdt` */
export async function checkDocumentsSize(project: string, main: string, documents: string): Promise<void> {
  const contents = `export { syncDocument } from "${main}";
    export { viewPrefix } from "${documents}";
    export { openDocument } from "${documents}/indexeddb";`;
  const stdin = { contents, resolveDir: project };
  await checkSize(`documents with sync of ${main} in a page`, { stdin });
}

async function checkSize(title: string, input: BuildOptions): Promise<void> {
  const { bytes, problems } = await bundleForPage(input);
  record(`${title}: ${kilobytes(bytes)} gzipped`, problems);
}

export const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;

/**
 * Bundles with esbuild's defaults for browsers, under which importing a Node.js module is an error.
 * @returns the bytes that the page loads at its start. With `splitting`, code behind an `import()` does not count.
 */
export async function bundleForPage(input: BuildOptions): Promise<{ bytes: number; problems: string[] }> {
  try {
    const options = { bundle: true, minify: true, format: "esm", write: false, logLevel: "silent" } as const;
    const output = { outdir: "page", entryNames: "main", metafile: true } as const;
    const { outputFiles, metafile, warnings } = await build({ ...input, ...options, ...output });
    const first = new Set(["page/main.js", "page/main.css"]);
    for (const file of first) {
      for (const { path, kind } of metafile.outputs[file]?.imports ?? []) {
        if (kind !== "dynamic-import") first.add(path);
      }
    }
    const loaded = outputFiles.filter(({ path }) => first.has(`page/${basename(path)}`));
    const bytes = loaded.reduce((sum, { contents }) => sum + gzipSync(contents).byteLength, 0);
    return { bytes, problems: warnings.map(({ text, location }) => `${location?.file}: ${text}`) };
  } catch (error) {
    return { bytes: 0, problems: [String(error)] };
  }
}
