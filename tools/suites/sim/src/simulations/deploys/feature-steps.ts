import { encodeDirectoryIndex } from "@aspenjs/blobs/internal";
import { MemoryStorage } from "@aspenjs/cluster/internal";
import { ClusterSecret, readBackup } from "@aspenjs/protocol";
import { ignoreAspenErrors } from "@aspenjs/simulation/internal";
import { expectSoon } from "./acknowledged.ts";
import { Copy, type Running } from "./copy.ts";
import type { Deployment, Step } from "./deployment.ts";

/** Steps that use backups, secrets, leases, blobs and documents. Most of them replace an instance half-way through. */
export const FEATURE_STEPS: Readonly<Record<string, Step>> = {
  async "back up"(deployment) {
    // All instances write to documents meanwhile, so that the backup meets entries whose content has not arrived yet.
    for (const { running } of deployment.copies) {
      running?.process.run(
        () =>
          void ignoreAspenErrors(async () => {
            for (let count = 0; count < 15; count += 1) await deployment.load.putEntry(running);
          }),
      );
    }
    await deployment.use("backup", async (running) => {
      await deployment.load.putEntry(running);
      await deployment.load.putLargeValue(running);
      const keys = new Set(deployment.load.values.keys());
      const contents = new Set(
        [...deployment.load.values.values(), ...deployment.load.entries.values()].filter(
          ({ length }) => length > 1_000,
        ),
      );
      let content = "";
      for await (const item of readBackup(running.client.backup())) {
        if (item.kind === "entries") for (const { key } of item.entries) keys.delete(key);
        content = item.kind === "content" ? content + new TextDecoder().decode(item.bytes) : "";
        contents.delete(content);
      }
      deployment.expect(
        "backup",
        keys.size + contents.size === 0,
        `${keys.size} keys and ${contents.size} large values are missing`,
      );
    });
  },

  async "replace the secret"(deployment) {
    const { rotation } = await deployment.use("secrets", ({ client }) => client.rotateSecret({ step: "look" }));
    const secretName = rotation.current;
    await deployment.use("secrets", ({ client }) => client.rotateSecret({ step: "begin", secretName }));
    const copy = await replaceOne(deployment);
    // The rotation is finished by a new client, because only that has a ticket made with the new secret.
    const finish = async (): Promise<void> => {
      await using client = copy.machine.node?.createClient();
      await client?.rotateSecret({ step: "finish", secretName });
    };
    await deployment.use("secrets", finish, copy);
    await deployment.until("secrets", () => {
      const held = new Set(
        deployment.copies.flatMap(({ machine }) => machine.storage.secrets.held.secrets.map((secret) => secret.name())),
      );
      return held.size === 1 && !held.has(secretName) ? undefined : "a copy keeps the retired secret";
    });
    [deployment.secret] = copy.machine.storage.secrets.held.secrets;
    deployment.retired.length = 0;
  },

  async "let keys expire"(deployment) {
    const holder = await deployment.use("leases", async ({ client }) => {
      await client.put("brief", "value", { ttlMs: 2_000 });
      await client.put("lasting", "value", { ttlMs: 3_600_000 });
      return client.issueTicket({ access: "write", keyPrefixes: ["held/"] });
    });
    const outsider = deployment.world.addClient(`holder-${deployment.newHost()}`);
    let isDone = false;
    outsider.run(async () => {
      await using client = await outsider.connect({ ticket: holder });
      await using lease = await client.lease({ ttlMs: 5_000 });
      await client.put("held/key", "value", { lease });
      await outsider.sleep(8_000);
      deployment.expect("leases", (await client.ttl("held/key")) !== undefined, "a lease ends although it is renewed");
      isDone = true;
    });
    await replaceOne(deployment);
    await deployment.until("leases", () => (isDone ? undefined : "the holder of a lease waits"));
    await deployment.use("leases", async ({ client }) => {
      deployment.expect("leases", (await client.get("lasting")) !== undefined, "a key ends early");
      expectSoon((await client.get("brief")) === undefined, "a key does not expire");
    });
  },

  async "store a directory, and collect garbage"(deployment) {
    const file = deployment.random.bytes(20_000);
    const index = encodeDirectoryIndex([{ name: "file", byteLength: file.byteLength, isExecutable: false }]);
    const stream = Buffer.concat([index, file]);
    const { hash } = await deployment.use("large-values", ({ client }) =>
      client.blobs.add(stream, { isDirectory: true, tag: "site" }),
    );
    await replaceOne(deployment);
    await deployment.use("large-values", async ({ client: { blobs } }) => {
      await blobs.collect();
      let read = Buffer.alloc(0);
      for await (const bytes of (await blobs.getDirectory(hash)) ?? []) read = Buffer.concat([read, bytes]);
      const isListed = (await blobs.list({ limit: 1_000 })).items.some((blob) => blob.hash === hash);
      deployment.expect("large-values", isListed && read.equals(stream), "a directory is lost");
    });
    await deployment.use("large-values", async ({ client: { blobs } }) => {
      await blobs.tags.delete("site");
      await blobs.delete(hash);
      expectSoon((await blobs.status(hash)) === undefined, "a deleted blob stays");
    });
  },

  async "copy keys to another cluster"(deployment) {
    const other = await startOtherCluster(deployment);
    const name = `export-${other.host}`;
    const [key, value] = [`${name}/key`, name.padEnd(6_000, ".")];
    const ticket = await deployment.use("documents", async ({ client }) => {
      await client.documents.create(name, { exportedPrefixes: [`${name}/`] });
      await client.put(`${name}/deleted`, "value");
      return client.documents.open(name).createTicket({ ttlMs: 3_600_000 });
    });
    await deployment.use("documents", ({ client }) => client.documents.create(name, { ticket, priority: 1 }), other);
    await replaceOne(deployment);
    await deployment.use("documents", ({ client }) =>
      Promise.all([client.delete(`${name}/deleted`), client.put(key, value)]),
    );
    const expectImport = async ({ client }: Running): Promise<void> => {
      const imported = await client.scan(`${name}/`);
      expectSoon(imported.length === 1 && imported[0]?.value === value, "the keys are not imported");
      const document = client.documents.open(name);
      expectSoon((await document.synchronize()).equalPeers > 0, "the clusters have different copies");
      expectSoon((await document.list()).values.length === 1, "the document has other entries");
      expectSoon((await client.documents.originOf(key))?.document === name, "the key has no origin");
    };
    await deployment.use("documents", expectImport, other);
    await deployment.use("documents", async ({ client: { documents } }) => {
      await documents.change(name, { exportedPrefixes: [] });
      await documents.revokeTicket(name, ticket);
      await documents.remove(name);
      expectSoon(
        (await documents.list()).every((listed) => listed.name !== name),
        "a removed document stays",
      );
    });
    await deployment.stop([other], "close");
  },
};

async function replaceOne(deployment: Deployment): Promise<Copy> {
  await deployment.remove([deployment.random.pick(deployment.copies)], "close");
  const copy = deployment.add();
  deployment.start(copy);
  await deployment.ready();
  return copy;
}

async function startOtherCluster(deployment: Deployment): Promise<Copy> {
  const { world, random } = deployment;
  const host = deployment.newHost();
  const machine = world.createNode(1, `other cluster ${host}`);
  machine.storage = new MemoryStorage(machine.nodeId, machine.peerId, ClusterSecret.generate(random));
  const copy = new Copy(world, machine, host, { onWaiting: () => {}, onReady: () => {} });
  copy.open([], {});
  await deployment.until("liveness", () => (copy.running ? undefined : "a node alone is not ready"));
  return copy;
}
