/**
 * A program that opens copies of a sample on a small file system, with more and more free space, until the node opens.
 * After each attempt it frees the disk, opens the node again, and prints a line of JSON with the outcome and the data.
 */
import { cpSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openDefaultNode, readOrCreateSecretFile } from "@aspenjs/cluster/default";
import { examineDataDirectory } from "@aspenjs/data-directory/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";

const [sample = "", disk = ""] = process.argv.slice(2);
const [dataDirectory, ballast] = [join(disk, "node"), join(disk, "ballast")];
const secret = await readOrCreateSecretFile(join(sample, "cluster.secret"), createSystemRandom());
const PAGE_BYTES = 4_096;

async function openAndStop(): Promise<void> {
  const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  await node.stop();
}

let outcome: unknown;
for (let pages = 0; outcome !== "opened" && pages < 2_000; pages += 1 + Math.floor(pages / 4)) {
  rmSync(dataDirectory, { recursive: true, force: true });
  cpSync(join(sample, "node"), dataDirectory, { recursive: true });
  const { bavail, bsize } = statfsSync(disk);
  writeFileSync(ballast, new Uint8Array(bavail * bsize - pages * PAGE_BYTES));
  outcome = await openAndStop().then(
    () => "opened",
    (error: unknown) => (error as { readonly code?: string }).code ?? String(error),
  );
  rmSync(ballast);
  await openAndStop();
  const { version, findings, log, state } = await examineDataDirectory({ directory: dataDirectory });
  const damage = findings.filter(({ severity }) => severity === "damage");
  console.log(JSON.stringify({ outcome, version, damage, last: log?.last, checksum: state?.checksum }));
}
