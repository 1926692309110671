/** The models of the service registry and of partitions. */
import type { Hold, PartitionMember } from "@aspenjs/coordination";
import type { Mirror } from "@aspenjs/store-kit";
import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import type { Program } from "../program.ts";

const SERVICE = "service/a/";
const PARTITIONS = 4;
const WIND_DOWN_MS_MAX = 200;

function listed(pairs: Iterable<readonly [string, unknown]>): string {
  return String(Array.from(pairs, ([id, value]) => `${id}=${String(value)}`).toSorted());
}

/**
 * Checks the service registry. Each program's mirror (its local list of instances) must equal the committed state at
 * the mirror's revision, and must finally list the live programs with their latest values.
 */
export function serviceModel({ ledger, expect, count, riskFault }: ModelTools): Model {
  const mirrors = new Map<Program, Mirror<number>>();
  const values = new Map<Program, number>();
  const stored = new Map<string, number>();
  const follow = async (program: Program): Promise<Mirror<number>> => {
    const mirror = await program.co.service<number>("a").instances({ onError: program.onError });
    mirrors.set(program, mirror);
    program.host.run(async () => {
      let before = 0;
      for await (const _ of mirror.changes()) {
        const { revision } = mirror;
        const state = ledger.under(SERVICE, revision).map((entry) => [entry.key.slice(SERVICE.length), textOf(entry)]);
        const isRight = revision >= before && listed(mirror) === listed(state as [string, string][]);
        expect(isRight, `${program.name} lists ${listed(mirror)} at revision ${revision}, after revision ${before}`);
        count("mirrored", revision);
        before = revision;
      }
    });
    return mirror;
  };
  return {
    prefixes: [SERVICE],
    situations: ["mirrored", "registered again"],
    onCommit(changes) {
      for (const { key, before, after } of changes) {
        if (after === undefined) continue;
        const value = Number(textOf(after));
        expect(value >= (stored.get(key) ?? 0), `${key} gets the older value ${value}`);
        if (before === undefined && stored.has(key)) count("registered again", key);
        stored.set(key, value);
      }
    },
    async round(program) {
      const { co, name, onError } = program;
      await program.keep("instances", () => follow(program));
      const registration = await program.keep("instance", () => co.service("a").register(name, 0, { onError }));
      const value = (values.get(program) ?? 0) + 1;
      values.set(program, value);
      await registration.update(value);
      riskFault(program, ["pause", "cut"]);
      return true;
    },
    pending(programs) {
      const expected = listed(programs.map((program) => [program.name, values.get(program)]));
      const wrong = programs.map((program) => listed(mirrors.get(program) ?? [])).find((list) => list !== expected);
      return wrong === undefined ? undefined : `a mirror lists "${wrong}" instead of "${expected}"`;
    },
  };
}

/**
 * Checks partitions. Two handlers of one partition may overlap only if the lease of the first has ended, and the
 * partitions must finally be spread evenly over the programs.
 */
export function partitionsModel({ ledger, expect, count, riskFault }: ModelTools): Model {
  const members = new Map<Program, PartitionMember>();
  const running = new Set<{ readonly partition: number; readonly leaseId: number }>();
  const tokens = new Map<number, number>();
  const handle = async (program: Program, partition: number, { token, guard, signal }: Hold): Promise<void> => {
    const entry = ledger.entries.get(guard.key);
    const isOwner = entry?.createRevision === token && token > (tokens.get(partition) ?? 0);
    expect(isOwner, `${program.name} handles partition ${partition} with token ${token}, which does not own it`);
    const isBusy = [...running].some((run) => run.partition === partition && ledger.leaseIds.includes(run.leaseId));
    expect(!isBusy, `${program.name} starts partition ${partition} while a live member still handles it`);
    if ([...running].some((run) => run.partition === partition)) count("taken from a member without a lease", token);
    const run = { partition, leaseId: entry?.leaseId ?? 0 };
    tokens.set(partition, token);
    running.add(run);
    count("started", token);
    riskFault(program, ["pause", "cut"]);
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    await program.idle(WIND_DOWN_MS_MAX);
    running.delete(run);
  };
  return {
    prefixes: [],
    situations: ["started", "taken from a member without a lease"],
    async round(program) {
      const { co, random, onError } = program;
      if (random.below(8) === 0) await program.dispose("member");
      const partitions = co.partitions("a", { count: PARTITIONS });
      const join = (): Promise<PartitionMember> => partitions.run((...args) => handle(program, ...args), { onError });
      members.set(program, await program.keep("member", join));
      return true;
    },
    pending(programs) {
      const shares = programs.map((program) => members.get(program)?.held ?? []);
      const sizes = shares.map(({ length }) => length);
      const isEven = new Set(shares.flat()).size === PARTITIONS && Math.max(...sizes) - Math.min(...sizes) <= 1;
      return isEven ? undefined : `the shares are ${JSON.stringify(shares)}`;
    },
  };
}
