/** What the compiler accepts and rejects in calls with keys. This file is never run: the `types` step checks it. */
import type {
  AspenClient,
  CallOptions,
  KeyValueEntry,
  KeyValueStore,
  ScanRequest,
  StandardSchema,
  WriteCommand,
  WriteResultOf,
} from "@aspenjs/client/libp2p";

interface User {
  readonly name: string;
  readonly seen?: boolean;
}

declare const aspen: AspenClient;
declare const entry: KeyValueEntry;
declare const anyCommand: WriteCommand;
declare const schema: StandardSchema<unknown, User>;
declare function is<Type>(value: Type): void;

const { store } = aspen;
const users = aspen.namespace("users").json<User>();
const [key, value, ada] = ["a", new Uint8Array(), { name: "Ada" }];
const expected = { kind: "absent" } as const;
const range = { kind: "prefix", prefix: "a" } as const;

// Convenience methods and requests have different result types.
is<string | undefined>(await aspen.get(key));
is<string | undefined>(await aspen.namespace("a").get(key));
is<Uint8Array | undefined>((await aspen.namespace("a").get({ key })).entry?.value);
is<User | undefined>(await users.get(key));
is<User | undefined>(await aspen.json(schema).get(key));
is<User | undefined>((await users.get({ key })).entry?.value);
is<number>(await aspen.json<number>().update(key, (count = 0) => count + 1));
is<User>(await users.update(key, async (user = ada) => ({ ...user, seen: true })));
is<User | undefined>(await users.update(key, (user) => user && { ...user, seen: true }));
for await (const found of users.scan()) is<User>(found.value);
for await (const change of users.watch()) if (change.kind === "put") is<User>(change.value);
// @ts-expect-error: the key may be absent, and then the user has no name
await users.update(key, (user) => ({ ...user, seen: true }));
// @ts-expect-error: the value has another type
await users.put(key, "Ada");
// @ts-expect-error: the option is ttlMs
await users.put(key, ada, { ttl: 5 });
// @ts-expect-error: a put has no condition
await users.put(key, ada, { expected: undefined });

// Fields that would be ignored.
// @ts-expect-error: a set has no condition
await store.write({ kind: "set", key, value, expected });
// @ts-expect-error: the field is ttlMs
await store.write({ kind: "set", key, value, ttl: 5 });
// @ts-expect-error: the field is leaseId
await store.write({ kind: "compareAndSwap", key, value, expected, lease: 5 });
// @ts-expect-error: a delete has no condition
await store.write({ kind: "delete", key, expected });
// @ts-expect-error: setMulti has no lifetime
await store.write({ kind: "setMulti", pairs: [{ key, value }], ttlMs: 500 });
// @ts-expect-error: neither have its pairs
await store.write({ kind: "setMulti", pairs: [{ key, value, leaseId: 5 }] });
// @ts-expect-error: the prefix would not narrow the range
await store.write({ kind: "deleteRange", range, prefix: "a/b" });
// @ts-expect-error: a step has no condition
await store.write({ kind: "transaction", compares: [], success: [{ kind: "set", key, value, nx: true }], failure: [] });
// @ts-expect-error: a lifetime is not an option of the call
await store.write({ kind: "set", key, value }, { ttlMs: 500 });
// @ts-expect-error: a namespace is as strict
await aspen.namespace("a").write({ kind: "set", key, value, ex: 5 });

// The same in variables.
const conditional = { kind: "set", key, value, expected } as const;
const conditionalPut = { key, value: ada, expected };
const expiring = [{ key, value: ada, ttlMs: 500 }];
const narrowed = { range, prefix: "a/b" };
// @ts-expect-error: a set has no condition
await store.write(conditional);
// @ts-expect-error: neither has a put
await users.put(conditionalPut);
// @ts-expect-error: nor a delete
await users.delete(conditionalPut);
// @ts-expect-error: pairs have no lifetime
await users.putMulti(expiring);
// @ts-expect-error: the prefix would not narrow the range
await store.scan(narrowed);

// Any command, and entries that are spread into one.
await store.write(anyCommand);
await store.write({ kind: "set", ...entry });
await store.write({ kind: "delete", ...entry });
await store.write({ kind: "setMulti", pairs: [entry] });
await users.putMulti(await users.scan());

function forward<Command extends WriteCommand>(
  command: Command,
  options?: CallOptions,
): Promise<WriteResultOf<Command>> {
  return store.write(command, options);
}
is<KeyValueStore>({
  write: forward,
  get: (request) => store.get(request),
  getMulti: (request) => store.getMulti(request),
  scan: (request: ScanRequest) => store.scan(request),
  keepLeaseAlive: (leaseId) => store.keepLeaseAlive(leaseId),
  getLease: (request) => store.getLease(request),
  listLeases: () => store.listLeases(),
  watch: (request) => store.watch(request),
});
is<KeyValueStore>(aspen.namespace("a"));
