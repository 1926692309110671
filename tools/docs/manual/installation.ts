/** The project in which the manual's programs run. */
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { oldestNodeDirectory } from "../../suites/help-examples/src/oldest-node.ts";
import { installedName } from "../../support/helpers/installed-names.ts";
import {
  entryPoints,
  readManifest,
  readWorkspace,
  ROOT_DIRECTORY,
  SOURCE_CONDITION,
} from "../../support/helpers/workspace.ts";

export interface Installation {
  /** The project's directory. Programs in and below it can import `aspen`, and each package by its own name. */
  readonly directory: string;
  /** The arguments for Node.js that run the command `aspen`: any flags, and then its main file. */
  readonly aspen: readonly string[];
  /** The `node` for programs of users, and its flags. */
  readonly node: Command;
  /** TypeScript options that this installation needs in addition to those of a user. */
  readonly compilerOptions?: Readonly<Record<string, boolean>>;
}

export type Command = readonly [string, ...string[]];

export const NODE_WITH_SOURCES: Command = [process.execPath, `--conditions=${SOURCE_CONDITION}`];

/** Further packages that the manual's programs import, each with the folder in whose `node_modules` it is found. */
const ADDITIONS = {
  yjs: "packages/docs-crdt",
  "@aws-sdk/client-s3": "packages/s3",
  "prom-client": "tools/suites/e2e",
  "@types/react": ".",
  "y-protocols": "examples/notes",
  vite: "examples/notes",
  "@bull-board/api": "examples/express",
  "@bull-board/express": "examples/express",
  "@types/express": "examples/express",
  "@types/express-session": "examples/express",
  express: "examples/express",
  "express-rate-limit": "examples/express",
  "express-session": "examples/express",
  keyv: "examples/express",
  "socket.io": "examples/express",
  ioredis: "examples/from-redis",
  "@fastify/cookie": "packages/adapters",
  "@fastify/rate-limit": "packages/adapters",
  "@fastify/session": "packages/adapters",
  "@nestjs/throttler": "packages/adapters",
  "better-auth": "packages/adapters",
  "cache-manager": "packages/adapters",
  fastify: "packages/adapters",
  "graphql-subscriptions": "packages/adapters",
  "rate-limiter-flexible": "packages/adapters",
  "socket.io-adapter": "packages/adapters",
  unstorage: "packages/adapters",
  "@opentelemetry/api": "tools/suites/e2e",
  "@opentelemetry/context-async-hooks": "tools/suites/e2e",
  "@opentelemetry/core": "tools/suites/e2e",
  "@opentelemetry/exporter-trace-otlp-http": "tools/suites/e2e",
  "@opentelemetry/sdk-trace": "tools/suites/e2e",
  "fast-check": ".",
  "@aspenjs/canary": ".",
  "@aspenjs/fuzz": ".",
};

/**
 * Prepares a project for the manual's programs, which then run on the oldest supported Node.js.
 * @param directory a project in which `aspen` was installed from git
 */
export function useInstallation(directory: string): Installation {
  const dist = join(directory, "node_modules/aspen/dist");
  const bundled = new Set(Object.keys(readManifest(ROOT_DIRECTORY).devDependencies ?? {}));
  for (const { directory: source, manifest } of readWorkspace()) {
    link(directory, manifest.name ?? "", join(dist, "node_modules", manifest.name ?? ""));
    // `aspen` has libp2p only inside its bundles, whereas a single package brings it along as a dependency.
    for (const name of Object.keys(manifest.dependencies ?? {})) {
      const isMissing = bundled.has(name) && !existsSync(join(dist, "node_modules", name));
      if (isMissing) link(dist, name, join(source, "node_modules", name));
    }
  }
  linkAdditions(directory);
  const node = join(oldestNodeDirectory() ?? dirname(process.execPath), "node");
  return { directory, aspen: [join(directory, "node_modules/.bin/aspen")], node: [node] };
}

/** Imitates the installation from git without a build. */
export function linkSources(directory: string): Installation {
  const aspen = join(directory, "node_modules/aspen");
  mkdirSync(aspen, { recursive: true });
  const exports: Record<string, string> = {};
  for (const { directory: source, manifest } of readWorkspace()) {
    link(directory, manifest.name ?? "", source);
    for (const entryPoint of entryPoints(manifest)) {
      const name = installedName(entryPoint);
      const file = name.replaceAll("/", "-");
      exports[name.replace("aspen", ".")] = `./${file}.js`;
      for (const end of ["js", "d.ts"]) {
        writeFileSync(join(aspen, `${file}.${end}`), `export * from "${entryPoint}";\n`);
      }
    }
  }
  writeFileSync(join(aspen, "package.json"), JSON.stringify({ name: "aspen", type: "module", exports }));
  linkAdditions(directory);
  const main = join(ROOT_DIRECTORY, "apps/cli/src/main.ts");
  return {
    directory,
    aspen: [`--conditions=${SOURCE_CONDITION}`, main],
    node: NODE_WITH_SOURCES,
    compilerOptions: { exactOptionalPropertyTypes: true },
  };
}

/** Copies a folder of the checkout as a user would, without what was installed or built in it. */
export function copyExamples(folder: string, target: string): void {
  const filter = (path: string): boolean => !["node_modules", "dist", ".aspen"].includes(basename(path));
  cpSync(join(ROOT_DIRECTORY, folder), target, { recursive: true, filter });
}

function linkAdditions(project: string): void {
  for (const [name, folder] of Object.entries(ADDITIONS)) {
    link(project, name, join(ROOT_DIRECTORY, folder, "node_modules", name));
  }
}

function link(project: string, name: string, target: string): void {
  const path = join(project, "node_modules", name);
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path, "junction");
}
