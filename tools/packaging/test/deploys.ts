/** Services that are built in one folder and run in another, where nothing of the project is left. */
import { SERVER, VISIT, type Host } from "./hosts.ts";

const NATIVE = ["better-sqlite3", "lmdb", "@chainsafe/libp2p-quic"];
const esbuild = (flags: string): string =>
  `"$ESBUILD" main.mjs --bundle --platform=node ${NATIVE.map((name) => `--external:${name}`).join(" ")} ${flags}`;

/** Moves the output, and hides the project under an empty file system, which only this namespace sees. */
const deploy = (output: string): string => `mv ${output} "$ELSEWHERE"; cd /; mount -t tmpfs none "$PROJECT"
  export DATA="$HOME/data" HOST=127.0.0.1 PORT=3000`;
/** Like `deploy`, but also copies `better-sqlite3` into the output, for a bundler that copies no packages itself. */
const deployWithSqlite = (output: string): string =>
  `mkdir ${output}/node_modules; cp -r "$PROJECT/node_modules/better-sqlite3" ${output}/node_modules; ${deploy(output)}`;
const ENDS_AT_SIGTERM = `kill $!; SECONDS=0; wait $!; [ $SECONDS -lt 30 ]`;

const LAZY_STORE = `import { openLazily } from "aspen";
  export const aspen = openLazily({ directory: process.env.DATA, shared: true }); export ${VISIT.trim()}`;

const WEBPACK = `
  import webpack from "webpack";
  const output = { path: process.cwd() + "/out", filename: "main.cjs" };
  const externals = Object.fromEntries(${JSON.stringify(NATIVE)}.map((name) => [name, "commonjs " + name]));
  webpack({ mode: "production", target: "node26", entry: "./main.mjs", output, externals }, (error, stats) => {
    if (error || stats.hasErrors()) throw error ?? new Error(stats.toString("errors-only"));
  });`;

/** The esbuild flag that gives a Node.js single executable a full `require`, because its own cannot load packages. */
const REQUIRE_BANNER = `--banner:js='require = require("node:module").createRequire(process.execPath);'`;
const COUNTS_STARTS = `process.getBuiltinModule("fs").appendFileSync(process.env.HOME + "/starts", "start\\n");`;

export const DEPLOYS: Readonly<Record<string, Host>> = {
  "esbuild as a module": {
    files: SERVER,
    script: `${esbuild("--format=esm --outfile=out/main.mjs")}; ${deployWithSqlite("out")}
      node "$ELSEWHERE/main.mjs" & answers first`,
  },
  "esbuild as minified CommonJS": {
    files: SERVER,
    script: `${esbuild("--format=cjs --minify --outfile=out/main.cjs")}; ${deployWithSqlite("out")}
      node "$ELSEWHERE/main.cjs" & answers first`,
  },
  webpack: {
    files: { ...SERVER, "build.mjs": WEBPACK },
    script: `node build.mjs; ${deployWithSqlite("out")}; node "$ELSEWHERE/main.cjs" & answers first`,
  },
  Rolldown: {
    files: SERVER,
    script: `rolldown main.mjs --platform node --format esm --dir out --external ${NATIVE.join()} \\
        --entryFileNames '[name].mjs' --chunkFileNames 'chunks/[name].mjs'
      ${deployWithSqlite("out")}; node "$ELSEWHERE/main.mjs" & answers first`,
  },
  "a single executable": {
    files: {
      "main.mjs": SERVER["main.mjs"] + COUNTS_STARTS,
      "sea.json": JSON.stringify({ main: "main.cjs", output: "out/app", disableExperimentalSEAWarning: true }),
      // The program ends with the error of its query.
      "refused.sh": `timeout 60 "$ELSEWHERE/app" 2> "$HOME/log" & until curl -s 127.0.0.1:3000 || ! kill -0 $!; do sleep 0.2; done`,
    },
    script: `${esbuild(`--format=cjs --outfile=main.cjs ${REQUIRE_BANNER}`)}; mkdir out; node --build-sea sea.json
      mv refused.sh out; ${deployWithSqlite("out")}
      bash "$ELSEWHERE/refused.sh"; grep "set ASPEN_NODE_EXECUTABLE" "$HOME/log"
      ASPEN_NODE_EXECUTABLE=$(command -v node) "$ELSEWHERE/app" & answers first
      [ "$(wc -l < "$HOME/starts")" = 2 ]`,
  },
  "SvelteKit, with Aspen in its bundle": {
    files: {
      "package.json": JSON.stringify({
        type: "module",
        dependencies: { "better-sqlite3": "*" },
        devDependencies: { aspen: "*" },
      }),
      "vite.config.js": `import adapter from "@sveltejs/adapter-node"; import { sveltekit } from "@sveltejs/kit/vite";
        export default { plugins: [sveltekit({ adapter: adapter() })] };`,
      "src/app.html": "<html><head>%sveltekit.head%</head><body>%sveltekit.body%</body></html>",
      "src/store.js": LAZY_STORE,
      "src/routes/visit/+server.js": `import { aspen, visit } from "../../store.js";
        export const GET = async () => new Response(await visit(aspen));`,
    },
    script: `vite build; [ ! -e "$DATA" ]; cp package.json build; ${deployWithSqlite("build")}
      node "$ELSEWHERE/index.js" & answers first; ${ENDS_AT_SIGTERM}`,
  },
  "Nuxt, with a prerendered page": {
    files: {
      "nuxt.config.js": `export default { telemetry: false, nitro: {
        prerender: { routes: ["/"] },
        storage: { carts: { driver: "aspen/adapters/unstorage", directory: process.env.HOME + "/carts", shared: true } },
      } };`,
      "app/app.vue": `<script setup>const { data } = await useFetch("/api/cart");</script><template>{{ data }}</template>`,
      "server/api/cart.js": `export default defineEventHandler(async () => {
        await useStorage("carts").setItem("ada", "a book");
        return useStorage("carts").getItem("ada");
      });`,
      "server/store.js": LAZY_STORE,
      "server/routes/visit.js": `import { aspen, visit } from "../store.js"; export default () => visit(aspen);`,
    },
    script: `nuxt build; grep "a book" .output/public/index.html; ${deploy(".output")}
      node "$ELSEWHERE/server/index.mjs" & answers first; [ "$(curl -s 127.0.0.1:3000/api/cart)" = "a book" ]; ${ENDS_AT_SIGTERM}`,
  },
  "Nitro 3": {
    files: {
      "store.js": LAZY_STORE,
      "routes/visit.js": `import { aspen, visit } from "../store.js"; export default () => visit(aspen);`,
    },
    script: `nitro build; ${deploy(".output")}; node "$ELSEWHERE/server/index.mjs" & answers first`,
  },
};
