/** The cores without Node.js, and without a browser: bundled for pages, and run where only the globals of the web exist. */
import { join } from "node:path";
import { constants, createContext, runInContext } from "node:vm";
import { build } from "esbuild";
import { afterAll, expect, test } from "vitest";
import { entrySources, readWorkspace, ROOT_DIRECTORY, SOURCE_CONDITION } from "../../../support/helpers/workspace.ts";
import { checkPortableCores } from "./portable-checks.ts";

const ENTRIES = {
  runtime: [
    "",
    "/deterministic",
    "/internal",
    "/internal/assertions",
    "/internal/crypto",
    "/internal/noise",
    "/system",
  ],
  ports: ["", "/internal", "/testing"],
  kv: ["", "/internal"],
  "store-kit": ["", "/internal", "/internal/primitives"],
  "store-tests": [""],
  "kv-rules": ["", "/internal", "/memory"],
  codec: ["", "/internal"],
  protocol: ["", "/internal"],
  transport: ["", "/internal", "/memory"],
  client: [""],
  coordination: ["", "/internal"],
  steps: ["/internal", "/internal/errors"],
  queue: ["", "/internal"],
  blobs: ["", "/internal", "/memory", "/testing"],
  "docs-crdt": ["", "/indexeddb", "/internal", "/memory", "/testing", "/yjs"],
};

const WEB_GLOBALS = [
  ...["AbortController", "AbortSignal", "TextDecoder", "TextEncoder", "URL", "atob", "btoa", "crypto", "performance"],
  ...["clearTimeout", "queueMicrotask", "setTimeout", "structuredClone"],
  // The globals above make and expect those of this realm.
  ...["ArrayBuffer", "Uint8Array"],
];

const sources = new Map(readWorkspace().flatMap((each) => [...entrySources(each)]));
const channels: MessageChannel[] = [];

afterAll(() => {
  for (const { port1 } of channels) port1.close();
});

/** With this platform, an import of a module of Node.js is an error. */
async function bundle(path: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path],
    bundle: true,
    write: false,
    format: "iife",
    globalName: "bundled",
    platform: "browser",
    target: "es2023",
    conditions: [SOURCE_CONDITION],
    minifyWhitespace: true,
    legalComments: "none",
    logLevel: "silent",
  });
  return outputFiles[0]?.text ?? expect.fail("no output");
}

function run(code: string): Readonly<Record<string, (...parameters: unknown[]) => unknown>> {
  const context = createContext(constants.DONT_CONTEXTIFY);
  for (const name of WEB_GLOBALS) context[name] = Reflect.get(globalThis, name);
  context["MessageChannel"] = class extends MessageChannel {
    constructor() {
      super();
      channels.push(this);
    }
  };
  return runInContext(`${code};bundled`, context);
}

const specifiers = Object.entries(ENTRIES).flatMap(([name, paths]) => paths.map((path) => `@aspenjs/${name}${path}`));

test.each(specifiers)("%s loads without Node.js", async (specifier) => {
  const code = await bundle(join(ROOT_DIRECTORY, sources.get(specifier) ?? expect.fail("no such entry")));
  // Safari has no `Symbol.dispose`. The suite of the key-value store tests `await using` itself.
  expect(code.includes("__using(")).toBe(specifier === "@aspenjs/store-tests");
  expect(Object.keys(run(code))).not.toEqual([]);
});

test("the cores give the results of Node.js without it", async () => {
  const script = run(await bundle(join(import.meta.dirname, "portable.page.ts")));
  const call = async (name: string, ...parameters: unknown[]) => structuredClone(await script[name]?.(...parameters));
  await checkPortableCores(call);
});
