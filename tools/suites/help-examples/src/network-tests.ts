/** Runs the tests of sockets on the oldest Node.js that Aspen supports, whose network modules may differ from later ones. */
import { delimiter, join } from "node:path";
import { runCommand } from "../../../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { oldestNodeDirectory } from "./oldest-node.ts";

/** The filters for Vitest, each a part of the paths of test files. */
const NETWORK_TESTS = [
  "packages/tls/src/links/stranded-sockets.",
  "packages/tls/test/tls-transport.",
  "packages/transport/test/libp2p/",
  "packages/client/test/connect-over-libp2p.",
  "packages/discovery/test/",
  "packages/docs-crdt/test/gossipsub-network.",
  "packages/docs-crdt/test/libp2p-sync.",
  "packages/prometheus/src/http/",
];

const directory = oldestNodeDirectory();
if (directory === undefined) {
  console.log("skipped: the oldest Node.js is pinned for Linux only");
} else {
  const vitest = ["node_modules/vitest/vitest.mjs", "run", "--project=unit*", "--project=system*", ...NETWORK_TESTS];
  const env = { PATH: [directory, process.env["PATH"]].join(delimiter) };
  const { exitCode } = await runCommand(join(directory, "node"), vitest, { cwd: ROOT_DIRECTORY, env, isEchoed: true });
  process.exitCode = exitCode ?? 1;
}
