/** Checks the properties of one call. The README lists them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import { AspenError } from "@aspenjs/runtime";
import { ignorableValue, type IgnorableKind } from "./ignored-input.ts";
import { overwrite } from "./overwrite.ts";
import type { Call, Subject } from "./table.ts";
import { placesIn, replaced, sampleOf, wrongKinds, type Kind } from "./wrong-values.ts";

export interface Sampling {
  readonly seed: number;
  /** How many values of each wrong kind are tried in each place. */
  readonly samples: number;
}

export interface CallReport {
  readonly wrongCalls: number;
  readonly problems: readonly string[];
}

/** This limit is generous, because it should catch only a call that hangs. */
const CALL_TIMEOUT_MS = 30_000;
const ITEMS_MAX = 10_000;
const REFUSAL_CODE = /^invalid_request$|_too_large$/;

/** @param name the name of the row, such as `Store.deletePrefix` */
export async function checkCall(
  name: string,
  subject: Subject,
  call: Call<unknown>,
  sampling: Sampling,
): Promise<CallReport> {
  const directory = mkdtempSync(join(tmpdir(), "aspen-entries-"));
  const world: unknown = await subject.setUp({ directory });
  const stored = async (result?: unknown): Promise<unknown> =>
    structuredClone(await subject.stored?.(world, result as never));
  const problems: string[] = [];
  let wrongCalls = 0;
  try {
    const before = await stored();
    const thrown: string[] = [];
    for await (const [label, args] of wrongArguments(name, world, call, sampling)) {
      wrongCalls += 1;
      const outcome = await attempt(() => call.run(world, ...(args as never[])));
      if (outcome.kind === "returned") await call.dispose?.(outcome.result as never);
      if (outcome.kind === "threw") thrown.push(label);
      const problem = refusalProblem(outcome);
      if (problem !== undefined) problems.push(`${label}: ${problem}`);
    }
    if (!isDeepStrictEqual(await stored(), before)) problems.push("the wrong calls changed what is stored");

    const args = await call.args(world);
    const returned = call.run(world, ...(args as never[]));
    if (returned instanceof Promise && thrown.length > 0) problems.push(`${thrown[0]}: threw, and did not reject`);
    const result = await withinTime(settled(returned));
    const after = await stored(result);
    overwrite(args, "bytes");
    if (!isDeepStrictEqual(await stored(result), after)) problems.push("it keeps the caller's bytes");
    else {
      overwrite(result, "all data");
      if (!isDeepStrictEqual(await stored(result), after)) problems.push("changing its result changes what is stored");
    }
    await call.dispose?.(result as never);
  } catch (error) {
    problems.push(`the valid call, or a read of what is stored, failed: ${inspect(error)}`);
  } finally {
    await subject.tearDown?.(world);
    rmSync(directory, { recursive: true });
  }
  return { wrongCalls, problems };
}

async function* wrongArguments(
  name: string,
  world: unknown,
  call: Call<unknown>,
  { seed, samples }: Sampling,
): AsyncGenerator<[string, readonly unknown[]]> {
  const valid = await call.args(world);
  for (const [position, [path, value]] of [...placesIn(valid)].entries()) {
    for (const kind of wrongKinds(value).filter((wrong) => !isAccepted(call, path, wrong))) {
      for (const wrong of await sampleOf(kind, seed + position, samples)) {
        yield [`${path.join(".")} as ${kind} ${shown(wrong)}`, replaced(valid, path, wrong) as unknown[]];
      }
    }
    const isOptional = isAccepted(call, path, "undefined");
    const [kind, changed] = ignorableValue({ label: `${name} ${path.join(".")}`, value, isOptional }) ?? [];
    if (kind === undefined || isAccepted(call, path, kind)) continue;
    yield [`${path.join(".")} as ${kind} ${shown(changed)}`, replaced(valid, path, changed) as unknown[]];
  }
  for (const [position, args] of (call.refused?.(world) ?? []).entries()) yield [`refused[${position}]`, args];
}

function isAccepted(call: Call<unknown>, path: readonly string[], kind: Kind | IgnorableKind): boolean {
  return Object.entries(call.accepts ?? {}).some(([pattern, kinds]) => {
    const names = pattern.split(".");
    if (!names.every((name, depth) => depth < path.length && (name === "*" || name === path[depth]))) return false;
    return kinds === "anything" || (names.length === path.length && kinds.includes(kind));
  });
}

type Outcome =
  | { readonly kind: "returned"; readonly result: unknown }
  | { readonly kind: "threw" | "rejected"; readonly error: unknown };

async function attempt(run: () => unknown): Promise<Outcome> {
  let returned: unknown;
  try {
    returned = run();
  } catch (error) {
    return { kind: "threw", error };
  }
  return withinTime(settled(returned)).then(
    (result) => ({ kind: "returned", result }),
    (error: unknown) => ({ kind: "rejected", error }),
  );
}

function refusalProblem(outcome: Outcome): string | undefined {
  if (outcome.kind === "returned") return "was accepted";
  const { error } = outcome;
  if (!(error instanceof AspenError)) return `failed without a code: ${String(error)}`;
  return REFUSAL_CODE.test(error.code) ? undefined : `failed with ${error.code}: ${error.message}`;
}

/** Awaits a promise, and reads an iterator to its end, because a generator checks its arguments only then. */
async function settled(returned: unknown): Promise<unknown> {
  const result: unknown = await returned;
  const isIterator = typeof (result as Partial<Iterator<unknown>> | null | undefined)?.next === "function";
  if (!isIterator || !(Symbol.asyncIterator in Object(result) || Symbol.iterator in Object(result))) return result;
  const items: unknown[] = [];
  for await (const item of result as AsyncIterable<unknown>) {
    if (items.push(item) > ITEMS_MAX) throw new Error("the iterator does not end");
  }
  return items;
}

function withinTime(running: Promise<unknown>): Promise<unknown> {
  const { promise, reject } = Promise.withResolvers();
  const timer = setTimeout(() => reject(new Error("the call hangs")), CALL_TIMEOUT_MS);
  return Promise.race([running, promise]).finally(() => clearTimeout(timer));
}

function shown(value: unknown): string {
  return inspect(value, { breakLength: Infinity, maxArrayLength: 3, compact: true });
}
