/** Two instances with `listen: ":7600"` and one name, each in a network namespace of its own. */
import { execFile, spawnSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFinished, test } from "vitest";

const hasNamespaces = spawnSync("unshare", ["-nm", "ip", "link", "add", "type", "veth"]).status === 0;

const PROGRAM = `import { writeFileSync } from "node:fs";
import { open } from "${new URL("../../../../packages/embedded/src/index.ts", import.meta.url).href}";
const directory = process.argv[1];
const onWaiting = () => writeFileSync(directory + ".waits", "");
const cluster = { listen: ":7600", peers: ["app.test:7600"], voters: 2, secret: "ab".repeat(32) };
const aspen = await open({ ...cluster, directory, onWaiting, deadlineMs: 90_000, callDeadlineMs: 60_000 });
console.log(String(await aspen.counter("invoices").add(1)));
await aspen.close();`;

/** The name gets its addresses only when both instances listen. */
const scriptOf = (setUp: string) => `mount -t tmpfs none /run
touch hosts; mount --bind hosts /etc/hosts
echo 'hosts: files' > nsswitch; mount --bind nsswitch /etc/nsswitch.conf
ip netns add m1; ip netns add m2
ip link add eth0 netns m1 type veth peer name eth0 netns m2
for n in 1 2; do
  n=$n ip netns exec m$n sh -ec 'ip link set lo up; ip link set eth0 up; ${setUp}'
  RESOLV_MULTI=on ip netns exec m$n "$0" --conditions=@aspenjs/source --input-type=module -e "$1" data-$n &
done
timeout 90 sh -c 'until [ -e data-1.waits ] && [ -e data-2.waits ]; do sleep 0.1; done'
printf '%s app.test\\n' $2 >> hosts
wait`;

const IP4 = "ip addr add 10.77.0.$n/24 dev eth0";
const IP6 = "ip addr add fd77::$n/64 dev eth0 nodad";
const BOTH = "10.77.0.1 10.77.0.2 fd77::1 fd77::2";

const NETWORKS = [
  [
    "only IPv6 connects the machines",
    `${IP6}; ip addr add 10.77.$n.1/24 dev eth0; ip route add default dev eth0`,
    "fd77::1 fd77::2",
  ],
  ["both versions do", `${IP4}; ${IP6}`, BOTH],
  ["the machines have no IPv6", `${IP4}; echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6`, BOTH],
];

test.skipIf(!hasNamespaces).each(NETWORKS.slice(0, amount({ small: 1, large: NETWORKS.length })))(
  "a port alone forms a cluster if %s",
  async (_name, setUp, addresses) => {
    const cwd = await mkdtemp(join(tmpdir(), "aspen-ip-versions-"));
    onTestFinished(() => rm(cwd, { recursive: true, force: true }));
    const words = ["-nm", "sh", "-ec", scriptOf(setUp), process.execPath, PROGRAM, addresses];
    const { stdout, stderr } = await promisify(execFile)("unshare", words, { cwd });
    expect(stdout.trim().split("\n").toSorted(), stderr).toEqual(["1", "2"]);
  },
);
