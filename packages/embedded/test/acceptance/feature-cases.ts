import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { expect } from "vitest";
import { open } from "../../src/index.ts";
import { bytesOf, clientCase, DEADLINE_MS, LONG_MS, passUntil, refused, take, type ClientCase } from "./client-case.ts";

const SQL_OPTIONS = { deadlineMs: 30_000 };
const LARGE = "0123456789".repeat(150_000);
const textOf = async (chunks: AsyncIterable<Uint8Array>) => Buffer.concat(await take(chunks)).toString();

const contentCases: readonly ClientCase[] = [
  clientCase("a large value is written and read whole, and as a stream", async ({ aspen }, key) => {
    await aspen.put(key, LARGE);
    expect((await aspen.get(key)) === LARGE).toBe(true);
    const source = async function* () {
      yield* [bytesOf("abc"), bytesOf(LARGE)];
    };
    expect(await aspen.store.putStream({ key, source: source() })).toMatchObject({ byteLength: LARGE.length + 3 });
    const stream = await aspen.store.getStream({ key, start: 1, end: 6 });
    expect(stream && (await textOf(stream))).toBe("bc012");
    await aspen.delete(key);
  }),
  clientCase("a blob is kept under its hash and its tag", async ({ aspen }, tag) => {
    const { hash } = await aspen.blobs.add(bytesOf(tag), { tag });
    expect(await textOf(await aspen.blobs.get(hash))).toBe(tag);
    expect(await aspen.blobs.tags.get(tag)).toMatchObject({ hash, byteLength: tag.length });
    await refused(aspen.blobs.delete(hash), "conflict");
    await refused(aspen.blobs.get("0".repeat(64)), "not_found");
  }),
  clientCase("a document is changed, listed and removed, and gets exported keys", async ({ aspen, pass }, name) => {
    await aspen.documents.create(name, { exportedPrefixes: [`${name}/`] });
    const document = aspen.documents.open(name);
    await document.put("title", "Trees");
    await aspen.put(`${name}/exported`, "Aspen");
    while ((await document.list()).values.length < 2) await pass(25);
    const { values } = await document.list();
    expect(values.map(({ value }) => value)).toEqual([bytesOf("Aspen"), bytesOf("Trees")]);
    await aspen.documents.remove(name);
    await refused(document.get("title"), "not_found");
  }),
  clientCase("a backup restores keys, large values and documents", async ({ openOwn }, name) => {
    await using aspen = await openOwn();
    await aspen.put(name, LARGE, { ttlMs: LONG_MS });
    await aspen.documents.create(name);
    await aspen.documents.open(name).put("title", "Trees");
    const directory = await mkdtemp(join(tmpdir(), "aspen-restored-"));
    try {
      await restoreBackup({ directory, source: aspen.backup() });
      await using restored = await open({ directory, callDeadlineMs: DEADLINE_MS });
      expect((await restored.get(name)) === LARGE).toBe(true);
      expect((await restored.store.get({ key: name })).entry?.expiry?.ttlMs).toBe(LONG_MS);
      expect((await restored.documents.open(name).get("title"))?.value).toEqual(bytesOf("Trees"));
    } finally {
      await rm(directory, { recursive: true });
    }
  }),
];

const clusterCases: readonly ClientCase[] = [
  clientCase("SQL reads the current keys and leases, and nothing else", async ({ aspen }, name) => {
    await using lease = await aspen.lease({ ttlMs: LONG_MS });
    const rowsOf = async (sql: string, ...parameters: (string | number)[]) =>
      (await aspen.sql.query({ sql, parameters }, SQL_OPTIONS)).rows;
    const ages = "SELECT key, value_text ->> 'age', version, lease_id FROM kv WHERE key LIKE ?";
    expect(await rowsOf(ages, `${name}/%`)).toEqual([]);
    await aspen.namespace(name).json().put("ada", { age: 36 }, { lease });
    expect(await rowsOf(ages, `${name}/%`)).toEqual([[`${name}/ada`, 36, 1, lease.id]]);
    expect(await rowsOf("SELECT ttl_ms, key_count FROM leases WHERE lease_id = ?", lease.id)).toEqual([[LONG_MS, 1]]);
    for (const sql of ["DELETE FROM kv", "SELECT * FROM entries", "SELEC"]) {
      await refused(rowsOf(sql), "invalid_request");
    }
  }),
  clientCase("the log has the commands of a prefix", async ({ aspen }, name) => {
    await using log = await aspen.log.subscribe({ keyPrefixes: [name] });
    await aspen.put(`other-${name}`, "v");
    await aspen.put(name, "v");
    for await (const { records } of log) {
      if (records.length === 0) continue;
      expect(records).toMatchObject([{ kind: "command", action: { kind: "set", key: name } }]);
      break;
    }
  }),
  clientCase("a ticket limits what a client may do, until it is revoked", async (subject, name) => {
    const { aspen, connect } = subject;
    await aspen.put(`${name}/a`, "shown");
    const ticket = await aspen.issueTicket({ access: "read", keyPrefixes: [`${name}/`] });
    await using reader = await connect(ticket);
    expect((await reader.sql.query({ sql: "SELECT value_text FROM kv" }, SQL_OPTIONS)).rows).toEqual([["shown"]]);
    await refused(reader.get("other"), "forbidden");
    await refused(reader.put(`${name}/a`, "changed"), "forbidden");
    const watching = take(await reader.watch(`${name}/`));
    watching.catch(() => undefined);
    await aspen.revokeTicket(ticket);
    await refused(passUntil(subject, watching), "unauthorized");
    await refused(connect(ticket), "unauthorized");
  }),
  clientCase("the cluster describes its only node", async ({ aspen }) => {
    const nodeId = (await aspen.cluster.getLeader())?.nodeId;
    expect(await aspen.listNodes()).toMatchObject([{ nodeId }]);
    const answers = [await aspen.observe(), await aspen.activity(), await aspen.checkState()];
    expect(answers).toMatchObject([{ nodeId }, { nodeId }, { nodeId }]);
  }),
];

export const featureCases: readonly ClientCase[] = [...contentCases, ...clusterCases];
