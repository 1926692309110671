import { execFile, spawnSync } from "node:child_process";
import dns from "node:dns";
import { cp, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { replicate } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET as secret } from "./places.ts";

const HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
const COUNTER = { initial: 0, apply: (count: number) => ({ state: count + 1, result: count }) };

/** @returns the options of an instance, for a name that has these addresses */
async function shareName(addresses: readonly string[]) {
  const found = addresses.map((address) => ({ address, family: address.includes(":") ? 6 : 4 }));
  const { lookup } = dns;
  vi.spyOn(dns.promises, "lookup").mockResolvedValue(found);
  vi.spyOn(dns, "lookup").mockImplementation((name, ...rest) =>
    lookup(name === "app.test" ? addresses[0] : name, ...rest),
  );
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  const [root, [port]] = [await scratchDirectory(), await freePorts(1)];
  return (host: string) => ({
    directory: join(root, host),
    listen: `${host}:${port}`,
    peers: [`app.test:${port}`],
    secret,
  });
}

/** The thread of a node asks the system, so its program gets an `/etc/hosts` of its own. */
const NAMESPACE = ["--map-root-user", "--mount"];
const hasNamespaces = spawnSync("unshare", [...NAMESPACE, "true"]).status === 0;

test.skipIf(!hasNamespaces)(
  "one name and a number make one cluster, although no instance listens on its IPv6 address",
  async () => {
    const [cwd, [port]] = [await scratchDirectory(), await freePorts(1)];
    await writeFile(join(cwd, "hosts"), [...HOSTS, "::1"].map((host) => `${host} app.test\n`).join(""));
    const all = HOSTS.map((host) => ({
      directory: host,
      listen: `${host}:${port}`,
      peers: [`app.test:${port}`],
      secret,
      voters: 3,
    }));
    const program = `import { open } from "${new URL("../src/index.ts", import.meta.url).href}";
    const instances = await Promise.all(${JSON.stringify(all)}.map((options) => open(options)));
    console.log(String((await Promise.all(instances.map((instance) => instance.counter("invoices").add(1)))).sort()));
    await Promise.all(instances.map((instance) => instance.close()));`;
    const script =
      'mount --bind hosts /etc/hosts && RESOLV_MULTI=on exec "$0" --conditions=@aspenjs/source --input-type=module -e "$1"';
    const words = [...NAMESPACE, "sh", "-c", script, process.execPath, program];
    expect((await promisify(execFile)("unshare", words, { cwd, timeout: 150_000 })).stdout).toBe("1,2,3\n");
  },
);

test("an instance recognises itself at an address that it does not announce, also after a restart", async () => {
  const [directory, [port]] = [await scratchDirectory(), await freePorts(1)];
  const options = { directory, listen: port, peers: [`127.0.0.2:${port}`], secret };
  await (await openForTest(options)).close();
  expect(await (await openForTest(options)).counter("invoices").add(1)).toBe(1);
});

test.each([1, 3])("replicate refuses a shared name that has %i addresses so far", async (count) => {
  const optionsOf = await shareName(HOSTS.slice(0, count));
  await expect(replicate(COUNTER, optionsOf(HOSTS[0]))).rejects.toThrow("may stand for several nodes");
});

test("the clone of a member is refused, also if its list leaves out the original", async () => {
  const root = await scratchDirectory();
  const [added, ...peers] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const names = peers.map((peer) => peer.replace("127.0.0.1", "localhost"));
  const start = (index: number) =>
    openForTest({ directory: join(root, String(index)), listen: peers[index], peers: names, secret });
  const instances = await Promise.all([0, 1, 2].map(start));
  await instances[0].close();
  await cp(join(root, "0"), join(root, "clone"), { recursive: true });
  const original = await start(0);
  const clone = openForTest({ directory: join(root, "clone"), listen: added, peers: peers.with(0, added), secret });
  await expect(clone).rejects.toMatchObject({
    code: "conflict",
    message: expect.stringContaining(`${peers[0]} runs on a clone`),
  });
  expect(await original.counter("invoices").add(1)).toBe(1);
});
