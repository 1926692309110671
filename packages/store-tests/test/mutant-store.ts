import type { KeyValueStore, WriteCommand, WriteResult, WriteResultOf } from "@aspenjs/kv";
import { failingCases } from "@aspenjs/ports/testing";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { keyValueStoreCases } from "../src/key-value-store-cases.ts";
import type { KeyValueStoreSubject } from "../src/key-value-store-subject.ts";
import { memorySubject } from "./memory-subject.ts";

type Call<Name extends Exclude<keyof KeyValueStore, "write">> = (
  request: NonNullable<Parameters<KeyValueStore[Name]>[0]>,
  store: KeyValueStore,
) => ReturnType<KeyValueStore[Name]>;

/** Methods of a faulty store. It passes other calls on to a correct store. */
export interface StoreFault {
  readonly write?: (command: WriteCommand, store: KeyValueStore) => Promise<WriteResult>;
  readonly get?: Call<"get">;
  readonly getMulti?: Call<"getMulti">;
  readonly scan?: Call<"scan">;
  readonly keepLeaseAlive?: Call<"keepLeaseAlive">;
  readonly getLease?: Call<"getLease">;
  readonly listLeases?: Call<"listLeases">;
  readonly watch?: Call<"watch">;
}

/** A fault that a real store could have, the name of the case that must find it, and a new store with the fault. */
export type StoreMutant = readonly [fault: string, caseName: RegExp, newFault: () => StoreFault];

export function mutantSubject(fault: StoreFault): KeyValueStoreSubject {
  return memorySubject((store) => ({
    async write<Command extends WriteCommand>(command: Command): Promise<WriteResultOf<Command>> {
      const result = fault.write === undefined ? store.write(command) : fault.write(command, store);
      return (await result) as WriteResultOf<Command>;
    },
    get: (request) => fault.get?.(request, store) ?? store.get(request),
    getMulti: (request) => fault.getMulti?.(request, store) ?? store.getMulti(request),
    scan: (request) => fault.scan?.(request, store) ?? store.scan(request),
    keepLeaseAlive: (leaseId) => fault.keepLeaseAlive?.(leaseId, store) ?? store.keepLeaseAlive(leaseId),
    getLease: (request) => fault.getLease?.(request, store) ?? store.getLease(request),
    listLeases: (request = {}) => fault.listLeases?.(request, store) ?? store.listLeases(request),
    watch: (request, options) => fault.watch?.(request, store) ?? store.watch(request, options),
  }));
}

type CommandOf<Kind extends WriteCommand["kind"]> = Extract<WriteCommand, { kind: Kind }>;

/** A fault in the commands of one kind. */
export function inCommands<Kind extends WriteCommand["kind"]>(
  kind: Kind,
  change: (command: CommandOf<Kind>, store: KeyValueStore) => Promise<WriteResult>,
): () => StoreFault {
  const isChanged = (command: WriteCommand): command is CommandOf<Kind> => command.kind === kind;
  return () => ({
    write: async (command, store) => (isChanged(command) ? await change(command, store) : await store.write(command)),
  });
}

/** Returns the result of the call. If the call fails with this code, returns that of `otherwise`. */
export async function onRefusal<Result>(
  call: Promise<Result>,
  code: ErrorCode,
  otherwise: () => Promise<Result>,
): Promise<Result> {
  return await call.catch(async (error: unknown) => {
    if (!AspenError.isCode(error, code)) throw error;
    return await otherwise();
  });
}

/** One test for each mutant: the named case must fail. */
export function testMutants(mutants: readonly StoreMutant[]): void {
  test.each(mutants)("fail on a store that %s", async (_fault, caseName, newFault) => {
    const cases = keyValueStoreCases.filter(({ name }) => caseName.test(name));
    expect(cases.map(({ name }) => name)).toHaveLength(1);
    expect(await failingCases(cases, () => mutantSubject(newFault()))).toHaveLength(1);
  });
}
