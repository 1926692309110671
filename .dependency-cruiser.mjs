// Who may import whom. ARCHITECTURE.md draws the same table; this file is the one that is enforced.

import { clientRules } from "./tools/checks/client-layers.mjs";
import { clusterRules } from "./tools/checks/cluster-layers.mjs";

/** For every package, the packages of lower layers that its sources may import, by their public entry points. */
const layers = {
  // Below all layers: every package may import it
  runtime: [],
  // Layer 0
  ports: [],
  kv: ["ports"],
  "store-kit": ["kv", "ports"],
  "store-tests": ["kv", "ports"],
  linearizability: [],
  // Between the layers 0 and 1: the rows that everybody writes
  codec: ["ports"],
  // Layer 1
  "kv-rules": ["kv", "ports", "store-kit"],
  protocol: ["codec", "kv", "ports"],
  s3: ["ports"],
  steps: ["store-kit"],
  queue: ["kv", "steps", "store-kit"],
  coordination: ["kv", "queue", "store-kit"],
  prometheus: ["coordination", "kv", "ports", "queue", "store-kit"],
  operator: ["kv", "ports", "protocol"],
  // Layer 2: siblings meet in `cluster`, or in a test, never in each other
  raft: ["codec", "ports"],
  "log-store": ["codec", "ports"],
  "state-machine": ["codec", "kv", "kv-rules", "ports", "protocol"],
  tls: ["codec", "ports"],
  // tls has the sessions, and transport adds the other kinds of links
  transport: ["codec", "ports", "tls"],
  discovery: ["codec", "kv", "ports", "protocol"],
  blobs: ["codec", "ports"],
  // blobs: see the rule documents-hash-values-in-pages-alone
  "docs-crdt": ["blobs", "codec", "kv", "ports", "protocol", "store-kit"],
  // embedded: see the rule adapters-take-a-client
  adapters: ["coordination", "embedded", "kv", "queue", "store-kit"],
  // Layer 3
  client: ["blobs", "codec", "coordination", "kv", "ports", "protocol", "store-kit", "transport"],
  connect: ["client", "transport"],
  "data-directory": ["blobs", "docs-crdt", "kv", "log-store", "ports", "protocol", "state-machine", "transport"],
  iroh: ["codec", "ports", "transport"],
  replicate: ["codec", "kv", "log-store", "ports", "protocol", "raft", "transport"],
  // Layer 4: a node has a client for the program that runs it
  cluster: [
    "blobs",
    "client",
    "codec",
    "data-directory",
    "discovery",
    "docs-crdt",
    "kv",
    "log-store",
    "ports",
    "protocol",
    "raft",
    "state-machine",
    "transport",
  ],
  // Layer 5
  embedded: [
    "blobs",
    "client",
    "cluster",
    "data-directory",
    "docs-crdt",
    "kv",
    "log-store",
    "ports",
    "protocol",
    "replicate",
    "state-machine",
    "store-kit",
    "transport",
  ],
  simulation: [
    "blobs",
    "client",
    "cluster",
    "codec",
    "discovery",
    "docs-crdt",
    "kv",
    "linearizability",
    "log-store",
    "ports",
    "protocol",
    "raft",
    "state-machine",
    "transport",
  ],
};

/**
 * Layer 6. An app is a place where parts are put together. Nothing imports it, except that `aspen tui` starts the
 * dashboard.
 */
const appLayers = {
  cli: [
    "blobs",
    "client",
    "coordination",
    "data-directory",
    "docs-crdt",
    "kv",
    "operator",
    "ports",
    "prometheus",
    "protocol",
    "queue",
    "store-kit",
    "transport",
    "apps/tui",
  ],
  node: [
    "cluster",
    "data-directory",
    "discovery",
    "iroh",
    "kv",
    "log-store",
    "operator",
    "ports",
    "protocol",
    "queue",
    "raft",
    "state-machine",
    "transport",
  ],
  tui: ["client", "coordination", "kv", "operator", "ports", "protocol", "queue", "store-kit"],
};

/** Native and network dependencies, and the one folder name that may import each. */
const adapters = {
  lmdb: "^lmdb$",
  sqlite: "^better-sqlite3$",
  libp2p: "^(libp2p|@libp2p/.+|@chainsafe/libp2p-.+|@multiformats/.+|ws)$",
  mdns: "^(dns-packet|@types/dns-packet)$",
  yjs: "^yjs$",
};

const ADAPTER_FOLDERS = `(${Object.keys(adapters).join("|")}|dns|fs|http|segments|system|tls|links)`;
const NATIVE_PACKAGE = "node_modules/(lmdb|better-sqlite3|libp2p|@libp2p/[^/]+|@chainsafe/libp2p-[^/]+)/";
const NETWORK_MODULE = "^(node:)?(child_process|cluster|dgram|dns|http|http2|https|net|tls|worker_threads)(/|$)";
const PORTABLE_PACKAGES =
  "^packages/(runtime|ports|kv|store-kit|store-tests|kv-rules|codec|protocol|tls|transport|client|coordination|queue|steps|blobs|docs-crdt)/src/";
/** The parts of those packages that only Node.js loads. `.oxlintrc.json` has the same list for the globals of Node.js. */
const NODE_FOLDERS =
  "^packages/([^/]+/src/(fs|libp2p|sqlite)|client/src/system|runtime/src/platform/node|(tls|transport)/src/(links|system|testing|tls))/";
/** The build of runtime contains noble, so that it stays without dependencies. */
const USERS_OF_NOBLE = "^packages/runtime/src/platform/portable/(crypto|ed25519|noise)\\.ts$";
const TEST_FILES = "(\\.test\\.ts$|^(packages|apps|tools|tools/[^/]+)/[^/]+/test/)";
/** These benchmarks measure Yjs next to Aspen. */
const YJS_BENCHMARKS = "^tools/bench/(src/browser/page|packages/docs-crdt/editing-trace\\.bench)\\.ts$";
/** This simulation edits shared text through Yjs. */
const YJS_SIMULATION = "^tools/suites/sim/src/simulations/yjs/";
/** The protocol of iroh's relays runs over WebSockets. */
const IROH_RELAY = "^packages/iroh/src/system/relay/";
/** Entries for programs, which need adapters. The tests of `connect` and `embedded` check what those load at once. */
const MAIN_ENTRY = "^packages/(connect|embedded|iroh|replicate|s3|tls)/src/index\\.ts$";

/** @param {string} folder */
const sourcesOf = (folder) => ({ path: `^${folder}/`, pathNot: TEST_FILES });

/**
 * @param {string} folder
 * @param {readonly string[]} allowed
 */
const layerRule = (folder, allowed) => ({
  name: `layer-${folder.replace("/", "-")}`,
  comment: `${folder} may import ${["runtime", ...allowed].join(", ")}`,
  severity: "error",
  from: sourcesOf(folder),
  to: {
    path: "^(packages|apps)/",
    pathNot: [
      `^${folder}/`,
      "^packages/runtime/",
      ...allowed.map((name) => `^${name.startsWith("apps/") ? name : `packages/${name}`}/`),
    ],
  },
});

const unlistedRule = {
  name: "layer-unlisted",
  comment: "a new package must be given its place in the layer table before it imports another one",
  severity: "error",
  from: {
    path: "^(packages|apps)/([^/]+)/",
    pathNot: [
      `^packages/(${Object.keys(layers).join("|")})/`,
      `^apps/(${Object.keys(appLayers).join("|")})/`,
      TEST_FILES,
    ],
  },
  to: { path: "^(packages|apps)/", pathNot: "^$1/$2/" },
};

const adapterRules = Object.entries(adapters).map(([folder, driver]) => ({
  name: `adapter-${folder}`,
  comment: `only src/${folder} knows this driver; everything else goes through the port`,
  severity: "error",
  from: { pathNot: [`^packages/[^/]+/src/${folder}/`, TEST_FILES, YJS_BENCHMARKS, YJS_SIMULATION, IROH_RELAY] },
  to: { path: [`node_modules/${driver.slice(1, -1)}/`, driver] },
}));

export default {
  forbidden: [
    ...Object.entries(layers).map(([name, allowed]) => layerRule(`packages/${name}`, allowed)),
    ...Object.entries(appLayers).map(([name, allowed]) => layerRule(`apps/${name}`, allowed)),
    unlistedRule,
    ...clusterRules(TEST_FILES),
    ...clientRules(TEST_FILES),
    ...adapterRules,
    {
      name: "backends-know-no-keys",
      comment:
        "these work for any state machine, so they must not load or install the key-value store, however indirectly",
      severity: "error",
      from: { path: "^packages/(ports|codec|raft|log-store|tls|transport|blobs|s3)/src/", pathNot: TEST_FILES },
      to: { path: "^packages/(kv|kv-rules|store-kit|store-tests)/", reachable: true },
    },
    {
      name: "documents-hash-values-in-pages-alone",
      comment: "a page has no blob store, so its store of values takes BLAKE3 from blobs; all else uses the ports",
      severity: "error",
      from: { path: "^packages/docs-crdt/src/", pathNot: ["^packages/docs-crdt/src/indexeddb/values/", TEST_FILES] },
      to: { path: "^packages/blobs/" },
    },
    {
      name: "adapters-take-a-client",
      comment: "embedded is an optional peer, which an adapter loads only when it makes a client of its own",
      severity: "error",
      from: { path: "^packages/adapters/src/", pathNot: ["/import-aspen\\.ts$", TEST_FILES] },
      to: { path: "^packages/embedded/", dependencyTypesNot: ["type-only"] },
    },
    {
      name: "codec-depends-on-nothing",
      comment: "the bytes on disk and wire must not change because some other library did",
      severity: "error",
      from: sourcesOf("packages/codec"),
      // Base32 and base58 are standards, and tests compare them with fixed texts.
      to: { pathNot: ["^packages/(codec|ports|runtime)/", "/multiformats/dist/src/bases/"] },
    },
    {
      name: "no-cycles",
      comment: "type imports count too: two files that need each other are one file or three",
      severity: "error",
      from: {},
      to: { circular: true },
    },
    {
      name: "no-own-index",
      comment: "index.ts and internal.ts are the ways in from outside; inside a package the file itself is imported",
      severity: "error",
      from: { path: "^(packages|apps)/([^/]+)/", pathNot: [TEST_FILES, "/type-tests/"] },
      to: { path: ["^$1/$2/src/(index|internal)\\.ts$", "^$1/$2/src/.+/(index|internal)\\.ts$"] },
    },
    {
      name: "no-deep-import",
      comment: "another package is reached by its name and its public entry points, never by a path into it",
      severity: "error",
      from: { path: "^(packages|apps)/([^/]+)/" },
      to: { path: "^(packages|apps)/", pathNot: "^$1/$2/", dependencyTypes: ["local"] },
    },
    {
      name: "no-package-imports-tools",
      comment: "tools build, check and measure the packages; a benchmark belongs in tools/bench",
      severity: "error",
      from: { path: "^(packages|apps)/", pathNot: TEST_FILES },
      to: { path: "^tools/" },
    },
    {
      name: "no-test-imports-tools-by-path",
      comment:
        "a package's tests take helpers from private packages; a test that needs other tools belongs in tools/suites/e2e",
      severity: "error",
      from: { path: "^(packages|apps)/" },
      to: { path: "^tools/", dependencyTypes: ["local"] },
    },
    {
      name: "no-source-imports-test",
      comment: "what tests need from elsewhere is published behind ./testing or ./memory",
      severity: "error",
      from: { path: "^(packages|apps)/", pathNot: TEST_FILES },
      to: { path: TEST_FILES },
    },
    {
      name: "entries-stay-light",
      comment: "the plain, internal, memory and testing entries load no native driver, however indirectly",
      severity: "error",
      from: { path: "^packages/[^/]+/src/((memory|testing)/)?(index|internal)\\.ts$", pathNot: MAIN_ENTRY },
      to: { path: [NATIVE_PACKAGE, `^packages/[^/]+/src/${ADAPTER_FOLDERS}/`], reachable: true },
    },
    {
      name: "entries-open-no-socket",
      comment:
        "the plain, internal and memory entries load nothing that talks to a network or starts a process or thread",
      severity: "error",
      from: { path: "^packages/[^/]+/src/(memory/)?(index|internal)\\.ts$", pathNot: MAIN_ENTRY },
      to: { path: NETWORK_MODULE, reachable: true },
    },
    {
      name: "cluster-wires-adapters-in-default-alone",
      comment: "everything else in cluster knows ports only",
      severity: "error",
      from: { path: "^packages/cluster/src/", pathNot: ["^packages/cluster/src/default/", TEST_FILES] },
      to: { path: `^packages/[^/]+/src/${ADAPTER_FOLDERS}/` },
    },
    {
      name: "lmdb-is-loaded-when-needed",
      comment: "only data directories of version 1 need its native code: import it where it is used",
      severity: "error",
      from: { path: "^(packages|apps)/", pathNot: ["^packages/log-store/src/lmdb/", TEST_FILES] },
      to: { path: "^packages/log-store/src/lmdb/index\\.ts$", dynamic: false, dependencyTypesNot: ["type-only"] },
    },
    {
      name: "simulation-touches-no-network-and-no-disk-log",
      comment: "of the adapters a simulation runs SQLite alone, which is deterministic in memory",
      severity: "error",
      from: sourcesOf("(packages/simulation|tools/suites/sim/src/simulations)"),
      to: { path: "^packages/[^/]+/src/(lmdb|segments|libp2p|tls|links|fs|system|default)/" },
    },
    {
      name: "tls-knows-no-libp2p",
      comment:
        "a client that dials over TLS loads no part of libp2p; what both need is in the package tls, or in src/links",
      severity: "error",
      from: { path: "^packages/transport/src/(tls|links)/", pathNot: TEST_FILES },
      to: { path: "^packages/transport/src/libp2p/", reachable: true },
    },
    {
      name: "raft-core-is-pure",
      comment: "the core is a function of its events: no module of Node",
      severity: "error",
      from: { path: "^packages/raft/src/core/", pathNot: TEST_FILES },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "raft-core-knows-no-shell",
      comment: "the shell runs the core, never the other way round",
      severity: "error",
      from: { path: "^packages/raft/src/core/", pathNot: TEST_FILES },
      to: { path: "^packages/raft/src/(?!core/)[^/]+/" },
    },
    {
      name: "cores-run-anywhere",
      comment: "a page loads these: take bytes and cryptography from runtime, and keep the rest in an adapter's folder",
      severity: "error",
      from: { path: PORTABLE_PACKAGES, pathNot: [TEST_FILES, NODE_FOLDERS] },
      to: { dependencyTypes: ["core"], dependencyTypesNot: ["type-only"] },
    },
    {
      name: "contracts-are-pure",
      comment: "contracts and bytes do no I/O",
      severity: "error",
      from: {
        path: "^packages/(ports|kv|store-kit|store-tests|codec|coordination|queue|steps|kv-rules|protocol|linearizability)/src/",
        pathNot: TEST_FILES,
      },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "contracts-hash-nothing",
      comment:
        "of the contracts and bytes only protocol knows of keys and signatures; one file of queue hashes job ids",
      severity: "error",
      from: {
        path: "^packages/(ports|kv|store-kit|store-tests|codec|coordination|queue|steps|kv-rules|linearizability)/src/",
        pathNot: [TEST_FILES, "^packages/queue/src/jobs/derived-ids\\.ts$"],
      },
      to: { path: "^packages/runtime/src/crypto/" },
    },
    {
      name: "no-development-dependency-in-sources",
      comment: "what published code imports must be a dependency, or one that its user installs",
      severity: "error",
      from: { path: "^(packages|apps)/[^/]+/src/", pathNot: [TEST_FILES, USERS_OF_NOBLE] },
      to: { dependencyTypes: ["npm-dev", "npm-no-pkg"], dependencyTypesNot: ["npm", "npm-peer", "type-only"] },
    },
    {
      name: "resolvable",
      comment: "an import that resolves to nothing, such as one that no exports map offers",
      severity: "error",
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    // What benchmarks compare with is installed on its own.
    exclude: { path: "^((packages|apps|tools|tools/[^/]+)/[^/]+/dist|tools/bench/packages/[^/]+/rivals)/" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.base.json" },
    builtInModules: { add: ["node:sqlite"] },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["@aspenjs/source", "import", "node", "default", "types"],
    },
  },
};
