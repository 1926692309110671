import type { KeyValueStore } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { SeededRandom, createVirtualClock } from "@aspenjs/runtime/deterministic";
import { ClientEnvironment } from "../src/environment/client-environment.ts";
import { setEnvironment } from "../src/pipeline/keyspace.ts";
import { storeWithScan } from "./store-with-scan.ts";

type Writable<Fields> = { -readonly [Name in keyof Fields]: Fields[Name] };

/** `store` is a client's view of `cluster`, whose methods a test may replace. `time` moves the client's clocks alone. */
export function faultyStore() {
  const clock = createVirtualClock();
  const cluster = createMemoryKeyValueStore({ clock });
  const time = { monotonicMs: 0, wallMs: 0 };
  const environment = new ClientEnvironment({
    clock: { ...clock, nowMs: () => clock.nowMs() + time.monotonicMs, wallMs: () => clock.wallMs() + time.wallMs },
    random: new SeededRandom(1),
  });
  const view = storeWithScan(cluster, (request, options) => cluster.scan(request, options));
  const store: Writable<KeyValueStore> = setEnvironment(view, environment);
  return { clock, cluster, time, environment, store };
}
