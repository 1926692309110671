import type { KeyValueStateMachine } from "@aspenjs/kv";
import { describe, expect, onTestFinished, test } from "vitest";
import { createMemoryStateMachine } from "../src/memory/index.ts";
import { LogScript } from "../src/testing/index.ts";
import { textOf } from "../src/testing/log-script.ts";
import { SqliteReplica } from "./sqlite/sqlite-subject.ts";

async function openSqlite(): Promise<KeyValueStateMachine> {
  const replica = await SqliteReplica.open({ maintenance: "inline" });
  onTestFinished(() => replica.dispose());
  return replica.machine;
}

const valueOf = (machine: KeyValueStateMachine, key: string): string =>
  textOf(machine.get(key)?.value ?? Uint8Array.of());

describe.each([
  ["memory", () => Promise.resolve(createMemoryStateMachine())],
  ["SQLite", openSqlite],
])("a state in %s", (_name, open) => {
  test("MU2: neither a reused buffer nor a changed result changes a value or the checksum", async () => {
    const [machine, other, log] = [await open(), await open(), new LogScript()];
    const long = "oak".repeat(30_000);
    log.set("long", long);
    log.set("short", "elm");
    await other.apply(structuredClone(log.entries));
    await machine.apply(log.entries);
    for (const { payload } of log.entries) if (payload.kind === "command") payload.command.fill(0);
    for (const key of ["long", "short"]) machine.get(key)?.value.fill(0);
    expect([valueOf(machine, "long") === long, valueOf(machine, "short")]).toEqual([true, "elm"]);
    expect(await machine.checksum()).toBe(await other.checksum());
  });

  test("MU1: a batch with a gap applies nothing, and the machine continues", async () => {
    const [machine, log] = [await open(), new LogScript()];
    const [oak, elm, ash] = [log.set("a", "oak"), log.set("a", "elm"), log.set("a", "ash")];
    await expect(machine.apply([oak, ash])).rejects.toMatchObject({ code: "invalid_request" });
    expect(machine.revision).toBe(0);
    await machine.apply([oak, elm, ash]);
    expect(valueOf(machine, "a")).toBe("ash");
  });

  test("MU1: of calls that overlap, those in order are applied, and a repeated one is refused", async () => {
    const [machine, log] = [await open(), new LogScript()];
    const [oak, elm] = [log.set("a", "oak"), log.set("a", "elm")];
    const outcomes = await Promise.allSettled([[oak], [oak], [elm]].map((entries) => machine.apply(entries)));
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
    expect(valueOf(machine, "a")).toBe("elm");
  });

  test("MU2: a snapshot that arrives through one reused buffer is installed", async () => {
    const [machine, follower, log] = [await open(), await open(), new LogScript()];
    await machine.apply([log.set("a", "oak".repeat(3_000))]);
    await machine.takeSnapshot();
    const source = await machine.openSnapshot();
    if (source === undefined) throw new Error("there is no snapshot");
    const sink = await follower.receiveSnapshot(source.meta);
    const scratch = Buffer.alloc(4_096);
    for (let offset = 0; offset < source.meta.byteLength; offset += scratch.byteLength) {
      const read = await source.read(offset, scratch.byteLength);
      if (read.kind !== "bytes") throw new Error(read.fault.message);
      scratch.set(read.bytes);
      await sink.write(scratch.subarray(0, read.bytes.byteLength));
    }
    await source.close();
    expect(await sink.install()).toEqual({ kind: "installed" });
    expect(await follower.checksum()).toBe(await machine.checksum());
  });
});
