import { cpSync } from "node:fs";
import { rm } from "node:fs/promises";
import type * as FileSystem from "node:fs/promises";
import { join } from "node:path";
import { withSlashes } from "@aspenjs/helpers/windows";
import { expect, test, vi } from "vitest";
import { applied, openedSnapshot, takenSnapshot, transfer } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";

/** Called before every call that creates, renames or removes a file. */
const disk = vi.hoisted(() => ({ onChange: undefined as ((call: string, path: string) => void) | undefined }));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  return {
    ...original,
    rename: (from: string, to: string) => {
      disk.onChange?.("rename", from);
      return original.rename(from, to);
    },
    rm: (path: string, options: object) => {
      disk.onChange?.("rm", path);
      return original.rm(path, options);
    },
    copyFile: (from: string, to: string, mode: number) => {
      disk.onChange?.("copyFile", to);
      return original.copyFile(from, to, mode);
    },
  };
});

test("MQ5: a crash before any file operation of an installation leaves the whole old state or the whole new one", async () => {
  const root = await newDirectory();
  const log = new LogScript();
  const donor = await openMachine({ directory: join(root, "donor"), maintenance: "inline" });
  const early = log.sets(["a", "b", "c"]);
  const late = log.set("during", "the installation");
  await applied(donor, [...early, late, ...log.sets(["d", "e"]), log.membership([1, 2])]);
  await takenSnapshot(donor);

  const target = await openMachine({ directory: join(root, "target"), maintenance: "inline" });
  await applied(target, early);
  await target.flush();
  // Only in memory.
  await applied(target, [late]);
  const source = await openedSnapshot(donor);
  const sink = await target.receiveSnapshot(source.meta);
  await transfer(source, sink);

  const instants: string[] = [];
  disk.onChange = (call, path) => {
    if (!path.startsWith(join(root, "target"))) return;
    const copy = join(root, `instant-${instants.length}`);
    instants.push(`${call} ${withSlashes(path.slice(join(root, "target").length))}`);
    cpSync(join(root, "target"), copy, { recursive: true, filter: (name) => !name.endsWith("-shm") });
  };
  expect(await sink.install()).toEqual({ kind: "installed" });
  disk.onChange = undefined;
  await target.close();
  await source.close();

  const positions: number[] = [];
  const told: boolean[] = [];
  for (const [instant] of instants.entries()) {
    const machine = await openMachine({ directory: join(root, `instant-${instant}`), maintenance: "inline" });
    const { index } = machine.appliedState.lastApplied;
    positions.push(index);
    told.push(machine.latestSnapshot?.lastIncluded.index === index);
    await applied(machine, log.after(index));
    expect(await machine.checksum()).toBe(await donor.checksum());
    await machine.close();
  }
  const swap = instants.indexOf("rename /state.sqlite.staged");
  expect(instants.length).toBeGreaterThan(swap + 1);
  expect(new Set(positions.slice(0, swap + 1))).toEqual(new Set([early.length]));
  expect(new Set(positions.slice(swap + 1))).toEqual(new Set([log.entries.length]));
  // When an installed state is opened again, its snapshot is there.
  expect(told.slice(swap + 1)).not.toContain(false);
  await donor.close();
  await rm(root, { recursive: true });
});
