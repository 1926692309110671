/** What a web page gets of an installed package: no module of Node.js, no polyfill, and a small bundle. */
import { gzipSync } from "node:zlib";
import { build, type BuildOptions } from "esbuild";
import { record } from "./checks.ts";

/**
 * Minified and gzipped. The aim for the client is 120 kB, but every client has all coordination primitives as methods, so
 * no bundler can drop them. Its limit only keeps it from growing. Single packages give 10 kB more than the installation
 * from git, mostly because `@aspenjs/runtime` contains its own copy of the curves.
 */
const CLIENT_BYTES_MAX = 190_000;
const DOCUMENTS_BYTES_MAX = 150_000;

export async function checkClientSize(project: string, name: string): Promise<void> {
  await checkSize(`connect of ${name}`, project, `export { connect } from "${name}";`, CLIENT_BYTES_MAX);
}

/** @param main `aspen` or `@aspenjs/embedded` @param documents `aspen/docs-crdt` or `@aspenjs/docs-crdt` */
export async function checkDocumentsSize(project: string, main: string, documents: string): Promise<void> {
  const code = `export { syncDocument } from "${main}";
    export { viewPrefix } from "${documents}";
    export { openDocument } from "${documents}/indexeddb";`;
  await checkSize(`documents with sync of ${main}`, project, code, DOCUMENTS_BYTES_MAX);
}

async function checkSize(title: string, project: string, contents: string, bytesMax: number): Promise<void> {
  const { bytes, problems } = await bundleForPage({ stdin: { contents, resolveDir: project } });
  const excess = bytes > bytesMax ? [`${bytes} bytes are more than ${bytesMax}`] : [];
  record(`${title} in a page: ${kilobytes(bytes)} gzipped`, [...problems, ...excess]);
}

export const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;

/** With esbuild's defaults for browsers, under which an import of a module of Node.js is an error. */
export async function bundleForPage(input: BuildOptions): Promise<{ bytes: number; problems: string[] }> {
  try {
    const options = { bundle: true, minify: true, format: "esm", write: false, logLevel: "silent" } as const;
    const { outputFiles, warnings } = await build({ ...input, ...options });
    const bytes = outputFiles.reduce((sum, { contents }) => sum + gzipSync(contents).byteLength, 0);
    return { bytes, problems: warnings.map(({ text, location }) => `${location?.file}: ${text}`) };
  } catch (error) {
    return { bytes: 0, problems: [String(error)] };
  }
}
