import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { START_LIMIT_VARIABLE, startLimit } from "./tools/search/src/start-limit.ts";

// Tests run on the TypeScript sources: the source condition of every workspace package wins over its build.
const conditions = ["@aspenjs/source", "node", "import", "default"];

/** For suites that start the programs of `apps`. */
const globalSetup = ["./tools/test-runner/bundle-programs.ts", "./tools/test-runner/run-directory.ts"];

const everywhere = "{packages,apps,tools}/*/{src,test}/**";
const foreign = ["**/node_modules/**", "**/dist/**"];

/** Suites that try new seeds for as long as they are given, and networks of many nodes: `pnpm test:search`. */
const searches = [`${everywhere}/*.search.test.ts`];

/** The part of `pnpm test:search` that runs in Chromium. It comes first, and no time limit skips it. */
const browser = ["tools/browser/test/*.search.test.ts"];

/** Suites that start processes, open sockets or kill what they test. */
const system = [
  `${everywhere}/libp2p/**/*.test.ts`,
  `${everywhere}/*{crash,kill,libp2p,network,e2e,soak,process}*.test.ts`,
  "packages/{cluster,simulation}/test/**/*.test.ts",
  "{apps,tools}/*/test/**/*.test.ts",
  "tools/gates/gates.test.ts",
  // These replace modules, and need modules of their own for it.
  "packages/runtime/src/**/aspen-error.test.ts",
];

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    execArgv: ["--conditions=@aspenjs/source"],
    // Threads and processes that tests start run the sources. Each would strip the types from them again, in WebAssembly,
    // which takes longer than most tests; and V8 sometimes crashes where many such threads come and go.
    env: { NODE_COMPILE_CACHE: fileURLToPath(new URL("node_modules/.cache/compiled-sources", import.meta.url)) },
    // Native bindings need processes of their own. CI and most laptops that build this have two cores.
    pool: "forks",
    maxWorkers: 2,
    // Limits for what hangs, not for what is slow: a busy machine may take many times what an idle one does.
    hookTimeout: 120_000,
    teardownTimeout: 30_000,
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          include: [`${everywhere}/*.test.ts`, "tools/{api-report,gates,manual,workspace}/*.test.ts"],
          exclude: [...foreign, ...system, ...searches],
          // Files of one worker share their modules, which takes half the CPU time.
          isolate: false,
          testTimeout: 60_000,
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: "system",
          globalSetup,
          // Processes wait for each other much of the time.
          maxWorkers: 3,
          include: system,
          exclude: [...foreign, ...searches],
          testTimeout: 180_000,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: { name: "search-browser", globalSetup, include: browser, sequence: { groupOrder: 2 } },
      },
      {
        extends: true,
        plugins: [startLimit(Number(process.env[START_LIMIT_VARIABLE] ?? Infinity), Date.now)],
        test: {
          name: "search",
          globalSetup,
          maxWorkers: 4,
          include: searches,
          exclude: [...foreign, ...browser],
          testTimeout: 1_200_000,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
