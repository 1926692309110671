import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { Shell } from "../suites/help-examples/src/shell.ts";
import { record } from "./checks.ts";

const PROGRAM = `import { open } from "aspen";
const aspen = await open({ directory: "data" });
await aspen.queue("greetings").add({ to: "ada" });
console.log("open");
process.stdin.on("end", () => aspen.close()).resume();`;

/** Checks the installed dashboard in an 80x24 terminal, against an embedded node that has no port and no ticket. */
export async function checkEmbeddedDashboard(project: string): Promise<void> {
  const directory = join(project, "embedded-dashboard");
  mkdirSync(directory);
  writeFileSync(join(directory, "program.mjs"), PROGRAM);
  const PATH = [dirname(process.execPath), join(project, "node_modules/.bin"), process.env["PATH"]].join(delimiter);
  const shell = new Shell(directory, { PATH, HOME: directory, LC_ALL: "C.UTF-8", TERM: "xterm" });
  const problems = await tour(shell).then(
    () => [],
    (error: unknown) => [String(error)],
  );
  await shell.close();
  record("aspen --data-dir data tui", problems);
}

async function tour(shell: Shell): Promise<void> {
  const program = shell.start("node program.mjs");
  await program.waitFor(/^open$/m);
  const dashboard = shell.start("script -qec 'stty cols 80 rows 24; aspen --data-dir data tui' /dev/null");
  await dashboard.waitFor(/Services[^]*healthy/);
  dashboard.type(":queues\r");
  await dashboard.waitFor(/greetings/);
  dashboard.type("\r");
  await dashboard.waitFor(/\{"to":"ada"\}/);
  dashboard.type("q");
  await dashboard.expectExit();
  program.endInput();
  await program.expectExit();
}
