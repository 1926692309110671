import { readFileSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, type TestProjectInlineConfiguration, type ViteUserConfig } from "vitest/config";
import { FIXED_SEED_ENVIRONMENT } from "./tools/support/seeds/src/search.ts";
import { filesOfTier, FOLDER_VARIABLE, type Tier } from "./tools/support/test-runner/tiers.ts";
import { LARGE_AMOUNTS_VARIABLE } from "./tools/support/helpers/amount.ts";

// Tests run on the TypeScript sources: the source condition of every workspace package wins over its build.
// Node.js gets these too, so with "import" among them, `require` in a dependency would load ES modules.
const conditions = ["@aspenjs/source", "node", "default"];

/** For suites that start the programs of `apps`. */
const globalSetup = ["bundle-programs.ts", "run-directory.ts"].map((name) =>
  join(import.meta.dirname, "tools/support/test-runner", name),
);

/** Unit tests of whole nodes and programs need a process of their own. */
const WHOLE_PROGRAMS = /^(packages\/(cluster|simulation)|apps\/[^/]+|tools\/.+)\/test\//;
/** Tests that replace modules or globals need a process of their own too, and Vitest's loader for all modules. */
const REPLACES_MODULES = /\bvi\.(mock|doMock|resetModules|stubGlobal)\(/;
/** After such a test, the others in its process could no longer use the compile cache. */
const SETS_ENGINE_FLAGS = /\bsetFlagsFromString\(/;
/** Unit and system tests that take the seed of the run. They get a fixed one, and the search tier repeats them with a new one. */
const TAKES_SEED = /from "(fast-check|@aspenjs\/seeds)"/;
/** Unit and system tests that the long tier repeats with large amounts. */
const TAKES_AMOUNT = /from "@aspenjs\/helpers\/amount"/;
/** These long tests compute on both cores, so they run apart from the tests of processes. */
const USES_BOTH_CORES = /^tools\/suites\/(sim|fuzz)\//;
/**
 * These long tests run one file at a time. Each keeps many instances busy, which must hand over their votes and renew
 * their leases within the real deadlines of the product.
 */
const NEEDS_THE_MACHINE = /\/(service-example\/|backups\/lost-disks|embedded-upgrade\.|platforms\/)/;
/**
 * Node.js loads these modules itself, as it does for users. It compiles each once for all processes of a run, whereas Vitest's
 * loader compiles them again for each test file, and makes every use of an import a call.
 */
const SOURCES = /\/(packages\/[^/]+\/src|sim\/src\/simulations)\/.*(?<!\.test)\.ts$/;
/** Node.js loads these in every test, so that `use-build.mjs` can replace them. */
const SCRIPTS = /\.script\.ts$/;

function projectsOf(root: string): TestProjectInlineConfiguration[] {
  const filesOf = (tier: Tier): string[] => filesOfTier(root, tier, process.env[FOLDER_VARIABLE]);
  const textOf = (file: string): string => readFileSync(join(root, file), "utf8");
  const { shared = [], isolated = [] } = Object.groupBy(filesOf("unit"), (file) =>
    WHOLE_PROGRAMS.test(file) || SETS_ENGINE_FLAGS.test(textOf(file)) ? "isolated" : "shared",
  );
  const quick = [...filesOf("unit"), ...filesOf("system")];
  const seeded = quick.filter((file) => TAKES_SEED.test(textOf(file)));
  const sized = quick.filter((file) => TAKES_AMOUNT.test(textOf(file)));
  const {
    computing = [],
    alone = [],
    waiting = [],
  } = Object.groupBy([...filesOf("long"), ...sized], (file) =>
    USES_BOTH_CORES.test(file) ? "computing" : NEEDS_THE_MACHINE.test(file) ? "alone" : "waiting",
  );
  const fixed = { env: FIXED_SEED_ENVIRONMENT };
  const large = { env: { [LARGE_AMOUNTS_VARIABLE]: "1" } };
  // Processes wait for each other much of the time.
  const processes = { globalSetup, maxWorkers: 3, testTimeout: 180_000 };
  const slow = { ...processes, testTimeout: 1_200_000 };
  return [
    // Files of one worker share their modules, which takes half the CPU time.
    { name: "unit", include: shared, isolate: false, testTimeout: 60_000, ...fixed },
    { name: "unit-isolated", include: isolated, testTimeout: 180_000, ...fixed },
    { name: "system", include: filesOf("system"), ...processes, ...fixed },
    { name: "long", include: waiting, ...slow, ...large },
    { name: "long-alone", include: alone, ...slow, ...large, maxWorkers: 1 },
    { name: "long-computing", include: computing, ...slow, ...large, maxConcurrency: 2 },
    { name: "search", include: [...filesOf("search"), ...seeded], ...slow },
    {
      name: "exhaustive",
      include: filesOf("exhaustive"),
      testTimeout: 3_600_000,
      maxConcurrency: 2,
      maxWorkers: 1,
    },
  ].flatMap((project, groupOrder) => {
    const { plain = [], mocking = [] } = Object.groupBy(project.include, (file) =>
      REPLACES_MODULES.test(textOf(file)) ? "mocking" : "plain",
    );
    const test = { ...project, include: plain, server: { deps: { external: [SOURCES] } }, sequence: { groupOrder } };
    if (mocking.length === 0) return [{ extends: true, test }];
    const own = { name: `${test.name}-mocking`, include: mocking, server: { deps: { external: [SCRIPTS] } } };
    return [
      { extends: true, test },
      // Projects share one server, and with it the choice of the loader, unless they set an option of Vite.
      { extends: true, resolve: { conditions }, test: { ...test, ...own, isolate: true } },
    ];
  });
}

/** The tests of the runner use it for another root. */
export const configOf = (root: string): ViteUserConfig =>
  defineConfig({
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      execArgv: ["--conditions=@aspenjs/source"],
      // Threads and processes that tests start may run the sources. Each would strip the types from them again, in WebAssembly,
      // which takes longer than most tests; and V8 sometimes crashes where many such threads come and go.
      env: { NODE_COMPILE_CACHE: join(import.meta.dirname, "node_modules/.cache/compiled-sources") },
      setupFiles: [join(import.meta.dirname, "tools/support/seeds/src/seed-fast-check.ts")],
      // Native bindings need processes of their own. CI and most laptops that build this have two cores.
      pool: "forks",
      maxWorkers: 2,
      // Limits for what hangs, not for what is slow: a busy machine may take many times what an idle one does.
      hookTimeout: 120_000,
      expect: { poll: { timeout: 30_000 } },
      teardownTimeout: 30_000,
      projects: projectsOf(root),
    },
  });

export default configOf(import.meta.dirname);
