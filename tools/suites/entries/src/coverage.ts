/** Finds the public functions of a package that its table does not name. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Table } from "./table.ts";

/** The suites under `/testing` are for the authors of backends, and store nothing. */
const NOT_CHECKED_ENTRY = /^\.\/(internal|testing|package\.json)/;
const BUILT_IN_PROTOTYPES = new Set<unknown>([
  null,
  ...[Object, Function, Array, Error, Map, Set, RegExp, Uint8Array, EventTarget].map((type) => type.prototype),
]);

/** A public function. Several names of one function need only one row. */
export type PublicFunction = readonly [name: string, implementation: unknown];

export async function exportedFunctions(packageName: string): Promise<PublicFunction[]> {
  const manifest = readFileSync(new URL(import.meta.resolve(`${packageName}/package.json`)), "utf8");
  const { exports } = JSON.parse(manifest) as { exports: object };
  const entries = Object.keys(exports).filter((entry) => !NOT_CHECKED_ENTRY.test(entry));
  const modules = await Promise.all(entries.map((entry) => import(packageName + entry.slice(1)) as Promise<object>));
  return modules.flatMap((module) => Object.entries(module).flatMap(([name, value]) => functionsOf(name, value)));
}

export async function coverageProblems(exported: readonly PublicFunction[], table: Table): Promise<string[]> {
  const functions = [...exported];
  for (const subject of Object.values(table.subjects)) {
    if (subject.objects === undefined) continue;
    const directory = mkdtempSync(join(tmpdir(), "aspen-entries-"));
    const world: unknown = await subject.setUp({ directory });
    functions.push(...Object.entries(subject.objects(world)).flatMap(([name, object]) => methodsOf(name, object)));
    await subject.tearDown?.(world);
    rmSync(directory, { recursive: true });
  }
  const rows = Object.values(table.subjects).flatMap(({ calls }) => Object.keys(calls));
  const named = new Set([...rows.map((row) => row.replace(/ .*/, "")), ...Object.keys(table.unchecked ?? {})]);
  const covered = new Set(functions.filter(([name]) => named.has(name)).map(([, implementation]) => implementation));
  const known = new Set(functions.map(([name]) => name));
  const missing = functions.filter(([, implementation]) => !covered.has(implementation)).map(([name]) => name);
  return [
    ...[...new Set(missing)].map((name) => `${name} is public, and has no row`),
    ...[...named].filter((name) => !known.has(name)).map((name) => `${name} is neither exported nor among the objects`),
  ];
}

function functionsOf(name: string, value: unknown): PublicFunction[] {
  if (typeof value === "object" && value !== null) return methodsOf(name, value);
  if (typeof value !== "function") return [];
  return [[name, value], ...methodsOf(name, value), ...methodsOf(name, value.prototype ?? null)];
}

function methodsOf(owner: string, object: unknown): PublicFunction[] {
  const methods = new Map<string, unknown>();
  for (let level = object; !BUILT_IN_PROTOTYPES.has(level); level = Object.getPrototypeOf(level)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(level))) {
      if (name !== "constructor" && typeof value === "function" && !methods.has(name)) methods.set(name, value);
    }
  }
  return [...methods].map(([name, method]) => [`${owner}.${name}`, method]);
}
