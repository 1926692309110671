/**
 * What keys with a time to live cost on SQLite, next to plain ones: setting them, memory, and ending all at once.
 *
 *     node --expose-gc --conditions=@aspenjs/source tools/bench/packages/state-machine/expiry.bench.ts [KEYS]
 */
import { setImmediate } from "node:timers/promises";
import type { KeyValueStateMachine, LeaseBinding, LogAction } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { LogEntry } from "@aspenjs/ports";
import { encodeLogCommand } from "@aspenjs/protocol/internal";
import { TemporaryDirectory } from "../../src/harness/clean-up.ts";
import { ownCpuUs } from "../../src/harness/process-usage.ts";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";

const KEYS = Number(process.argv[2] ?? 1_000_000);
const BATCH = 1_000;
const TTL_MS = 60_000;
const value = new Uint8Array(32);

async function apply(machine: KeyValueStateMachine, actions: readonly LogAction[], logTimeMs = 0): Promise<void> {
  const first = machine.appliedState.lastApplied.index + 1;
  const entries = actions.map((action, at): LogEntry => ({
    term: 1,
    index: first + at,
    payload: { kind: "command", command: encodeLogCommand({ logTimeMs, action }) },
  }));
  const outcome = await machine.apply(entries);
  if (outcome.kind !== "applied") throw new Error(outcome.fault.message);
  await setImmediate();
}

async function measure(name: string, machine: KeyValueStateMachine, work: () => Promise<void>): Promise<void> {
  const startMs = performance.now();
  const startUs = ownCpuUs();
  await work();
  await machine.flush();
  const seconds = (performance.now() - startMs) / 1_000;
  const cpuUs = ((ownCpuUs() - startUs) / KEYS).toFixed(1);
  globalThis.gc?.();
  const heapMiB = process.memoryUsage().heapUsed / 2 ** 20;
  const fileMiB = (machine.space?.usedBytes ?? 0) / 2 ** 20;
  console.log(
    `${name}: ${seconds.toFixed(1)} s, ${cpuUs} µs of CPU a key, heap ${heapMiB.toFixed(0)} MiB, file ${fileMiB.toFixed(0)} MiB`,
  );
}

async function run(name: string, binding: LeaseBinding): Promise<void> {
  const { path: directory, remove } = new TemporaryDirectory();
  const opened = await openSqliteStateMachine({ directory });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const { machine } = opened;
  await apply(machine, [{ kind: "raiseWriteLevel", level: WRITE_LEVELS.deadlines }]);
  await measure(name, machine, async () => {
    for (let first = 0; first < KEYS; first += BATCH) {
      const set = (_: unknown, at: number) => ({ kind: "set", key: `rate/${first + at}`, value, ...binding }) as const;
      await apply(machine, Array.from({ length: BATCH }, set));
    }
  });
  if (binding.ttlMs !== undefined) {
    await measure("expiry", machine, async () => {
      const due = () => machine.firstDeadlines(BATCH, TTL_MS).map(({ key }) => key);
      for (let keys = due(); keys.length > 0; keys = due()) {
        await apply(machine, [{ kind: "expireKeys", keys }], TTL_MS);
      }
    });
  }
  await machine.close();
  remove();
}

await run("plain sets", {});
await run("sets with a time to live", { ttlMs: TTL_MS });
