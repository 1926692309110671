/** Checks that the installed package bundles for a web page without Node.js modules or polyfills, and stays small. */
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { build, type BuildOptions } from "esbuild";
import { record } from "./checks.ts";

/**
 * The size limits of the bundles, minified and gzipped. They only keep the client from growing. The aim is 120 kB, but
 * no bundler can drop the coordination primitives, because they are methods of every client.
 */
const CLIENT_BYTES_MAX = 180_000;
const CLIENT_FIRST_BYTES_MAX = 151_000;
const DOCUMENTS_BYTES_MAX = 150_000;

export async function checkClientSize(project: string, name: string): Promise<void> {
  const stdin = { contents: `export { connect } from "${name}";`, resolveDir: project };
  await checkSize(`connect of ${name} in a page, as one file`, { stdin }, CLIENT_BYTES_MAX);
  await checkSize(`connect of ${name} in a page, at first`, { stdin, splitting: true }, CLIENT_FIRST_BYTES_MAX);
}

/** @param main `aspen` or `@aspenjs/embedded` @param documents `aspen/docs-crdt` or `@aspenjs/docs-crdt` */
export async function checkDocumentsSize(project: string, main: string, documents: string): Promise<void> {
  const contents = `export { syncDocument } from "${main}";
    export { viewPrefix } from "${documents}";
    export { openDocument } from "${documents}/indexeddb";`;
  const stdin = { contents, resolveDir: project };
  await checkSize(`documents with sync of ${main} in a page`, { stdin }, DOCUMENTS_BYTES_MAX);
}

async function checkSize(title: string, input: BuildOptions, bytesMax: number): Promise<void> {
  const { bytes, problems } = await bundleForPage(input);
  const excess = bytes > bytesMax ? [`${bytes} bytes are more than ${bytesMax}`] : [];
  record(`${title}: ${kilobytes(bytes)} gzipped`, [...problems, ...excess]);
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
