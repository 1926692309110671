import { createHash } from "node:crypto";
import {
  chmod,
  cp,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  utimes,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { examineDataDirectory, type DirectoryExamination, type Finding } from "@aspenjs/data-directory/fs";
import { DIRECTORY_VERSION, examine } from "@aspenjs/data-directory/internal/fs";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { encodeHeader, loadChainHasher } from "@aspenjs/log-store";
import { emptyHeader, encodeEntry } from "@aspenjs/log-store/internal";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import { StoppedCluster, WRITE_COUNT } from "./stopped-cluster.ts";

let cluster: StoppedCluster;

beforeAll(async () => {
  cluster = await StoppedCluster.create();
});

afterAll(() => cluster.dispose());

const LOG = "log/0000000000000000.segment";
/** Text in the place of the log of version 1. */
const STAND_IN = "log/raft-log.mdb";
const STATE = "state/state.sqlite";

/** Flips one bit of the last copy of the text in the file. Earlier copies may be in unused pages. */
async function flipBit(path: string, marker: string): Promise<void> {
  const bytes = await readFile(path);
  const place = bytes.lastIndexOf(marker);
  if (place < 0) throw new Error(`"${marker}" is not in ${path}`);
  bytes.writeUInt8(bytes.readUInt8(place) ^ 1, place);
  await writeFile(path, bytes);
}

/** Examines the directory in this process, which is faster than starting one for each test. */
async function examineHere(directory: string): Promise<DirectoryExamination> {
  const scratchDirectory = await mkdtemp(join(cluster.root, "scratch-"));
  return examine({ directory, scratchDirectory }, () => {});
}

/** Every name below the directory with its content, mode and times. */
async function pictureOf(directory: string): Promise<readonly string[]> {
  const paths = (await readdir(directory, { recursive: true })).toSorted();
  return Promise.all(
    ["", ...paths].map(async (name) => {
      const path = join(directory, name);
      const stats = await stat(path);
      const bytes = stats.isFile() ? await readFile(path) : "";
      const { mode, size, mtimeMs, ctimeMs } = stats;
      return [name, mode, size, mtimeMs, ctimeMs, createHash("sha256").update(bytes).digest("hex")].join(" ");
    }),
  );
}

interface Case {
  readonly title: string;
  /** Node 1 has compacted its log, node 2 has all of it. */
  readonly nodeId: 1 | 2;
  readonly damage: (directory: string) => Promise<void>;
  readonly found: readonly [Finding["severity"], Finding["kind"]];
  /** Whether a node still starts with it. */
  readonly doesStart: boolean;
}

/** Replaces a part of `identity.json`. */
const identify = (from: string, to: string) => async (directory: string) => {
  const path = join(directory, "identity.json");
  const text = await readFile(path, "utf8");
  if (!text.includes(from)) throw new Error(`${path} has no ${from}`);
  await writeFile(path, text.replace(from, to));
};

const remove = (name: string) => (directory: string) => rm(join(directory, name), { recursive: true });

const CASES: readonly Case[] = [
  {
    title: "a flipped bit in an entry of the log",
    nodeId: 2,
    damage: (directory) => flipBit(join(directory, LOG), "easy to find, number 150"),
    found: ["damage", "logDamaged"],
    doesStart: false,
  },
  {
    title: "a truncated log",
    nodeId: 2,
    damage: (directory) => truncate(join(directory, LOG), 20_480),
    found: ["damage", "logDamaged"],
    doesStart: false,
  },
  {
    title: "a missing log",
    nodeId: 2,
    damage: remove("log"),
    found: ["damage", "logMissing"],
    doesStart: false,
  },
  {
    title: "another node's log",
    nodeId: 2,
    damage: (directory) => cp(join(cluster.directory(3), LOG), join(directory, LOG)),
    found: ["damage", "logOfAnotherNode"],
    doesStart: false,
  },
  {
    title: "a log that is older than the state, with which the node could vote twice",
    nodeId: 2,
    damage: async (directory) => {
      const { storeId } = JSON.parse(await readFile(join(directory, "identity.json"), "utf8")) as { storeId: string };
      await rm(join(directory, "log"), { recursive: true });
      const opened = await openSegmentLogStore({ directory: join(directory, "log"), storeId });
      if (opened.kind === "fault") throw new Error(opened.fault.message);
      await opened.store.append({ entries: [{ term: 1, index: 1, payload: { kind: "blank" } }] });
      await opened.store.close();
    },
    found: ["damage", "logBehindState"],
    doesStart: false,
  },
  {
    title: "a state that is no database",
    nodeId: 1,
    damage: (directory) => writeFile(join(directory, STATE), "not a database, but long enough ".repeat(500)),
    found: ["damage", "stateDamaged"],
    doesStart: false,
  },
  {
    title: "an overwritten page of the state, which a node notices when it reads the page",
    nodeId: 1,
    damage: async (directory) => {
      const path = join(directory, STATE);
      const bytes = await readFile(path);
      // The header of the file has the size of its pages.
      const pageBytes = bytes.readUInt16BE(16);
      await writeFile(path, bytes.fill(0xff, pageBytes, pageBytes + 100));
    },
    found: ["damage", "stateDamaged"],
    doesStart: true,
  },
  {
    title: "a changed value in the state, which a node notices when it reads the value",
    nodeId: 1,
    damage: async (directory) => {
      const database = new DatabaseSync(join(directory, STATE));
      database.exec("UPDATE entries SET value = x'00' WHERE key = 'key/0007'");
      database.close();
    },
    found: ["damage", "stateDamaged"],
    doesStart: true,
  },
  {
    title: "a missing state, of which the log has compacted entries",
    nodeId: 1,
    damage: remove("state"),
    found: ["damage", "entriesMissing"],
    doesStart: false,
  },
  {
    title: "a missing state with a complete log",
    nodeId: 2,
    damage: remove("state"),
    found: ["notice", "stateMissing"],
    doesStart: true,
  },
  {
    title: "an identity that others can read",
    nodeId: 2,
    damage: (directory) => chmod(join(directory, "identity.json"), 0o644),
    found: ["damage", "secretOpenToOthers"],
    doesStart: false,
  },
  {
    title: "a missing identity",
    nodeId: 2,
    damage: remove("identity.json"),
    found: ["damage", "identityMissing"],
    doesStart: false,
  },
  {
    title: "a damaged identity",
    nodeId: 2,
    damage: (directory) => truncate(join(directory, "identity.json"), 100),
    found: ["damage", "identityDamaged"],
    doesStart: false,
  },
  {
    title: "a directory of a later version",
    nodeId: 2,
    damage: identify('"version": 6', '"version": 9'),
    found: ["damage", "laterVersion"],
    doesStart: false,
  },
  {
    title: "an identity of version 1, which names a log in LMDB",
    nodeId: 2,
    damage: identify('"version": 6', '"version": 1'),
    found: ["damage", "logDamaged"],
    doesStart: false,
  },
  {
    title: "an interrupted upgrade",
    nodeId: 2,
    damage: identify('"version": 6', '"version": 6, "pending": { "replaced": [], "removed": ["old"] }'),
    found: ["omission", "upgradeInterrupted"],
    doesStart: true,
  },
  {
    title: "a snapshot whose installation was interrupted",
    nodeId: 2,
    damage: (directory) => cp(join(directory, STATE), join(directory, `${STATE}.staged`)),
    found: ["notice", "snapshotInterrupted"],
    doesStart: true,
  },
  {
    title: "a changed blob, which a node notices when it reads the blob",
    nodeId: 2,
    damage: async (directory) => {
      const blobs = join(directory, "blobs");
      const store = await openBlobStore({ directory: blobs });
      for (const byte of [1, 2]) await store.add(new Uint8Array(100_000).fill(byte));
      await store.close();
      const [data = ""] = (await readdir(blobs, { recursive: true })).filter((name) => name.endsWith(".data"));
      await writeFile(join(blobs, data), new Uint8Array(100_000).fill(3));
    },
    found: ["damage", "blobsDamaged"],
    doesStart: true,
  },
  {
    title: "a list of blobs that is no database",
    nodeId: 2,
    damage: (directory) => writeFile(join(directory, "blobs/catalog.sqlite"), "no database ".repeat(500)),
    found: ["damage", "blobCatalogDamaged"],
    doesStart: false,
  },
  {
    title: "a document that is no database",
    nodeId: 2,
    damage: async (directory) => {
      await mkdir(join(directory, "documents"), { recursive: true });
      await writeFile(join(directory, "documents/a.sqlite"), "no database ".repeat(500));
    },
    found: ["damage", "documentDamaged"],
    doesStart: true,
  },
  {
    title: "a changed value in a document",
    nodeId: 2,
    damage: async (directory) => {
      const path = join(directory, "documents", "new.sqlite");
      const document = await openDocument({ path });
      await document.put("title", "easy to find");
      await document.close();
      await flipBit(path, "easy to find");
      await rename(path, join(directory, "documents", `${document.id}.sqlite`));
    },
    found: ["damage", "documentDamaged"],
    doesStart: true,
  },
  {
    title: "a directory with a state that others can read",
    nodeId: 2,
    damage: async (directory) => {
      for (const [name, mode] of [["", 0o755] as const, ["state", 0o755] as const, [STATE, 0o644] as const]) {
        await chmod(join(directory, name), mode);
      }
    },
    found: ["notice", "dataOpenToOthers"],
    doesStart: true,
  },
];

describe("examining a data directory", () => {
  test("KE1: finds nothing in a healthy one, and changes nothing", async () => {
    const checksums = new Set<string>();
    for (const nodeId of [1, 2, 3]) {
      const directory = cluster.directory(nodeId);
      const before = await pictureOf(directory);
      const examination = await examineHere(directory);
      expect(examination).toMatchObject({ nodeId, version: 6, findings: [], state: { keyCount: WRITE_COUNT } });
      expect((examination.log?.purged.index ?? 0) > 0).toBe(nodeId === 1);
      expect(await pictureOf(directory)).toEqual(before);
      checksums.add(`${examination.state?.lastApplied.index} ${examination.state?.checksum}`);
    }
    // Nodes at the same entry hold the same state.
    const positions = new Set([...checksums].map((checksum) => checksum.split(" ")[0]));
    expect(checksums.size).toBe(positions.size);
  });

  test.each(CASES)("KE3: finds $title, and a start judges the same", async ({ nodeId, damage, found, doesStart }) => {
    const directory = await cluster.copy(nodeId);
    await damage(directory);
    const before = await pictureOf(directory);
    const { findings } = await examineHere(directory);
    expect(findings.map(({ severity, kind }) => [severity, kind])).toEqual([found]);
    expect(await pictureOf(directory)).toEqual(before);
    const start = cluster.openAlone(directory).then((node) => node.stop());
    if (doesStart) await start;
    else await expect(start).rejects.toMatchObject({ code: expect.stringMatching(/corrupt|forbidden|unsupported/) });
  });

  test("with a damaged state and a complete log: without that state, the node builds a new one", async () => {
    const directory = await cluster.copy(2);
    await truncate(join(directory, STATE), 5_000);
    const { findings } = await examineHere(directory);
    expect(findings).toMatchObject([{ kind: "stateDamaged", isRepeatable: true }]);
    await rm(join(directory, "state"), { recursive: true });
    const node = await cluster.openAlone(directory);
    await node.stop();
    expect((await examineHere(directory)).findings.filter(({ severity }) => severity === "damage")).toEqual([]);
  });

  test("KE1: does not miss the text in the place of an earlier log, which the next start writes again", async () => {
    const directory = await cluster.copy(2);
    await rm(join(directory, STAND_IN));
    expect((await examineHere(directory)).findings).toEqual([]);
    await (await cluster.openAlone(directory)).stop();
    expect(await readFile(join(directory, STAND_IN), "utf8")).toContain("not the Raft log");
  });

  test("knows these formats of version 6: a part with another format needs a new version", async () => {
    const state = await readFile(join(cluster.directory(2), STATE));
    const header = encodeHeader(await loadChainHasher(), emptyHeader("store"));
    const entry = encodeEntry({ term: 1, index: 1, payload: { kind: "blank" } });
    const segment = await readFile(join(cluster.directory(2), LOG));
    // SQLite keeps `user_version` at byte 60, and a segment its version at byte 8; the others begin with theirs.
    const formats = { state: state.readUInt32BE(60), segment: segment.readUInt32LE(8) };
    expect({ version: DIRECTORY_VERSION, ...formats }).toEqual({ version: 6, state: 7, segment: 1 });
    expect([header[0], entry[0]]).toEqual([1, 1]);
  });

  test("KE2: leaves log and state alone while a node uses them", async () => {
    const directory = await cluster.copy(2);
    const node = await cluster.openAlone(directory);
    const examination = await examineDataDirectory({ directory });
    expect(examination).toMatchObject({
      nodeId: 2,
      log: undefined,
      findings: [{ severity: "omission", kind: "inUse" }],
    });
    await node.stop();
    expect((await examineHere(directory)).findings).toEqual([]);
  });

  test("ends at once when it is aborted, and leaves no file, also none of a killed one", async () => {
    const temporary = await mkdtemp(join(cluster.root, "temporary-"));
    vi.stubEnv("TMPDIR", temporary);
    const abandoned = join(temporary, "aspen-doctor-killed");
    await mkdir(abandoned);
    await utimes(abandoned, 0, 0);
    const aborting = new AbortController();
    const reason = new Error("enough");
    const examining = examineDataDirectory({
      directory: cluster.directory(1),
      signal: aborting.signal,
      onProgress: () => aborting.abort(reason),
    });
    await expect(examining).rejects.toBe(reason);
    await expect(examineDataDirectory({ directory: cluster.directory(1), signal: aborting.signal })).rejects.toBe(
      reason,
    );
    expect(await readdir(temporary)).toEqual([]);
    vi.unstubAllEnvs();
  });
});
