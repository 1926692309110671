import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backupName, changeName, recordName } from "@aspenjs/data-directory/internal";
import { BackupWriter, encodeBackupHead } from "@aspenjs/protocol/internal";
import { expect, onTestFinished, test } from "vitest";
import { MemoryHost } from "../../../test/memory-host.ts";

const [ONE, TWO] = ["1".repeat(16), "2".repeat(16)];
/** The clock went back between these backups. */
const [OLD, NEW, OTHER] = [backupName(ONE, 1, 9_000), backupName(ONE, 2, 5_000), backupName(TWO, 1, 1_000)];

async function destinationWith(...names: string[]) {
  const directory = await mkdtemp(join(tmpdir(), "aspen-cli-backups-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const counts = { entryCount: 0, keyCount: 0, leaseCount: 0, blobCount: 0, documentCount: 0 };
  const sizes = { entryBytes: 0, blobBytes: 0, documentBytes: 0 };
  const moment = { createdMs: 0, lastApplied: { term: 1, index: 3 }, revision: 1, logTimeMs: 0 };
  const head = encodeBackupHead({ clusterId: "a", release: "0.8.0", ...moment, ...counts, ...sizes });
  const writer = new BackupWriter();
  const bytes = Buffer.concat([writer.part("head", head), writer.end()]);
  const write = (name: string, content: string | Buffer) => writeFile(join(directory, name), content);
  for (const name of names) await write(name, bytes);
  const host = new MemoryHost({ workingDirectory: directory });
  return { host, write, run: (...words: string[]) => host.run("backup", ...words) };
}

test("ls orders backups by their lineage, and verify checks only the latest", async () => {
  const { run, write } = await destinationWith(OLD, NEW, OTHER);
  await write(recordName(TWO), JSON.stringify({ format: 1, secretName: "s", origin: NEW, replaces: [NEW] }));
  expect((await run("ls", ".", "-o", "raw")).output).toBe(`${OTHER}\n${NEW}\n${OLD}\n`);
  expect((await run("ls", ".")).output).toMatch(/^1970-01-01T00:00:01.000Z .+ bytes +22222222 +latest +aspen-2/m);
  expect((await run("verify", ".")).output).toContain(`${OTHER}: complete and intact`);
  await write(OTHER, "this is something else than a backup");
  expect(await run("verify", ".")).toMatchObject({ exitCode: 1, errors: expect.stringContaining(OTHER) });
});

test("with several clusters, the operator chooses", async () => {
  const { run } = await destinationWith(OLD, NEW, OTHER);
  const rows = JSON.parse((await run("ls", ".", "-o", "json")).output);
  expect(rows.map(({ restore }) => restore)).toEqual(["candidate", null, "candidate"]);
  expect(await run("verify", ".")).toMatchObject({ exitCode: 3, errors: expect.stringContaining("/NAME") });
  expect((await run("verify", `./${OLD}`)).output).toContain(`${OLD}: complete and intact`);
});

test("ls sums up the files of changes, and names what it cannot read", async () => {
  const { run, write } = await destinationWith(OLD, NEW);
  const at = (revision: number) => ({ revision, hash: ONE });
  for (const revision of [1, 2, 4, 5]) {
    const named = { seriesId: ONE, backupNumber: 2, from: at(revision), to: at(revision + 1), momentMs: revision };
    await write(changeName(named, "00"), "12345");
  }
  await write(recordName(ONE), "{");
  const [newest, older] = JSON.parse((await run("ls", ".", "-o", "json")).output);
  const gap = { after: "1970-01-01T00:00:00.002Z", before: "1970-01-01T00:00:00.004Z" };
  // This backup has no cursor, so no file continues it.
  expect(newest.changes).toMatchObject({ fileCount: 4, byteLength: 20, restoreName: NEW, gaps: [gap] });
  expect(newest.unreadable).toMatchObject([{ name: recordName(ONE) }]);
  expect(older.changes).toBeNull();
  await write(NEW, "damaged");
  const { output, exitCode } = await run("ls", ".");
  expect(exitCode).toBe(0);
  expect(output).toContain(`series 11111111: 4 files of changes, 20 bytes\n  ${NEW} cannot be read`);
  expect(output).toContain(`warning: ${recordName(ONE)} is damaged`);
});

test("a mistyped directory is an error, and an empty one has nothing to verify", async () => {
  const { run } = await destinationWith();
  expect(await run("ls", "typo")).toMatchObject({ exitCode: 3, errors: expect.stringContaining("no directory") });
  expect(await run("ls", ".", "-o", "json")).toMatchObject({ exitCode: 0, output: "[]\n" });
  expect((await run("verify", ".")).exitCode).toBe(3);
});

test("Ctrl-C is no passed check", async () => {
  const { host, run } = await destinationWith(OLD);
  let pressing: NodeJS.Immediate | undefined;
  const press = (): void => {
    host.interrupt();
    pressing = setImmediate(press);
  };
  press();
  onTestFinished(() => clearImmediate(pressing));
  expect(await run("verify", ".")).toMatchObject({ exitCode: 1, output: "", errors: "aspen: interrupted\n" });
});

test.each([[["ls"]], [["verify"]], [[]]])("backup %j does not repeat credentials", async (words) => {
  const { run } = await destinationWith();
  const { exitCode, errors } = await run(...words, "s3://key:hush/hush@bucket");
  expect(exitCode).toBe(2);
  expect(errors).not.toContain("hush");
});
