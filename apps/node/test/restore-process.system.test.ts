import { chmod, chown, mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { BackupWriter, encodeBackupHead } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { createProgramFolder, expectSuccess } from "./node-program.ts";

/** A backup of a cluster without keys. */
function emptyBackup(): Uint8Array {
  const writer = new BackupWriter();
  const head = writer.part(
    "head",
    encodeBackupHead({
      clusterId: "old",
      release: "test",
      createdMs: 0,
      lastApplied: { term: 1, index: 3 },
      revision: 0,
      logTimeMs: 0,
      entryCount: 0,
      keyCount: 0,
      entryBytes: 0,
      leaseCount: 0,
      blobCount: 0,
      blobBytes: 0,
      documentCount: 0,
      documentBytes: 0,
    }),
  );
  return Buffer.concat([head, writer.end()]);
}

test("restore makes a node that starts, recover makes it a new cluster, and both explain what they refuse", async () => {
  const { root, start } = await createProgramFolder();
  const backup = emptyBackup();
  await writeFile(join(root, "aspen.backup"), backup);
  await writeFile(join(root, "cut.backup"), backup.subarray(0, backup.byteLength - 1));
  const ends = await Promise.all([
    start("restore", "aspen.backup", "--data-dir", "data").ended,
    start("restore", "cut.backup", "--data-dir", "cut").ended,
    start("restore", "gone.backup", "--data-dir", "gone").ended,
    start("recover", "--new-cluster", "--data-dir", "gone").ended,
  ]);
  expect(ends.map(({ exitCode }) => exitCode)).toEqual([0, 1, 1, 1]);
  expect(ends[0]?.output).toContain("restored: 0 keys");
  expect(ends[1]?.errors).toContain("aspen-node: corrupt: the backup is incomplete");
  expect(ends[2]?.errors).toContain("aspen-node: not_found: there is no backup gone.backup");
  expect(ends[3]?.errors).toContain("aspen-node: not_found: gone is not the data directory of a node");
  expect((await readdir(root)).toSorted()).toEqual(["aspen.backup", "cut.backup", "data"]);

  const node = start("--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0");
  await node.listening(join(root, "data", "node.json"));
  node.child.kill("SIGTERM");
  await expectSuccess(node);
  const unasked = await start("recover", "--new-cluster", "--data-dir", "data").ended;
  expect(unasked).toMatchObject({ exitCode: 2, errors: expect.stringContaining("add --yes") });
  const recovered = await start("recover", "--new-cluster", "--yes", "--data-dir", "data").ended;
  expect(recovered).toMatchObject({ exitCode: 0, output: expect.stringContaining("only voter of the new cluster") });
});

const OTHER_ID = 65_534;
const OTHER_USER = { userId: OTHER_ID };

test.skipIf(process.getuid?.() !== 0)("another user needs to own the backup, and then the restored files", async () => {
  const { root, start, startWith } = await createProgramFolder();
  await chmod(root, 0o755);
  await writeFile(join(root, "aspen.backup"), emptyBackup(), { mode: 0o600 });
  await mkdir(join(root, "own"));
  await chown(join(root, "own"), OTHER_ID, OTHER_ID);
  const [unreadable, restored] = await Promise.all([
    startWith(OTHER_USER, "restore", "aspen.backup", "--data-dir", "own/data").ended,
    start("restore", "aspen.backup", "--data-dir", "data").ended,
  ]);
  expect(unreadable).toMatchObject({ exitCode: 1, errors: expect.stringContaining("may not read aspen.backup") });
  expect(await readdir(join(root, "own"))).toEqual([]);
  expect(restored).toMatchObject({ exitCode: 0 });

  const words = ["--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0"];
  const refused = await startWith(OTHER_USER, ...words).ended;
  expect(refused).toMatchObject({ exitCode: 1, errors: expect.stringContaining("this user may not write to") });
  for (const name of ["", ...(await readdir(join(root, "data"), { recursive: true }))]) {
    await chown(join(root, "data", name), OTHER_ID, OTHER_ID);
  }
  await startWith(OTHER_USER, ...words).listening(join(root, "data", "node.json"));
});
