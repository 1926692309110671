/** Runs every example of every help text of the three programs. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { commandTree, distinctExamples, withoutExample, type CommandHelp, type Example } from "./help-tree.ts";
import { runExample, type Scene } from "./scene.ts";
import { dataScene } from "./scenes/data-scene.ts";
import { membershipScene } from "./scenes/membership-scene.ts";
import { stoppedNodesScene } from "./scenes/stopped-nodes-scene.ts";
import { Shell } from "./shell.ts";

export interface Installation {
  /** The folder of the commands `aspen`, `aspen-node` and `aspen-tui`. */
  readonly binDirectory: string;
  /** The folder of the `node` that runs them. */
  readonly nodeDirectory: string;
}

const PROGRAMS = ["aspen", "aspen-node", "aspen-tui"];
/** The order matters: the first scene's nodes stop cleanly, and so leave a compile cache for the second scene. */
const SCENES = [stoppedNodesScene, membershipScene, dataScene];

export async function listCommands(installation: Installation): Promise<CommandHelp[]> {
  return inHome(installation, async (home, variables) => {
    const shell = new Shell(home, variables);
    const trees = PROGRAMS.map((program) => commandTree(program, (command) => shell.run(`${command} --help`)));
    return (await Promise.all(trees)).flat();
  });
}

/** Runs the examples of the chosen scenes, and returns a description of each failure. */
export async function walkCommands(
  installation: Installation,
  tree: readonly CommandHelp[],
  sceneNames: readonly string[] = SCENES.map(({ name }) => name),
): Promise<string[]> {
  const problems = withoutExample(tree).map((command) => `${command} has no example in its help text`);
  const byScene = Map.groupBy(distinctExamples(tree), ({ line }) => SCENES.find(({ takes }) => takes.test(line)));
  await inHome(installation, async (home, variables) => {
    for (const scene of SCENES.filter(({ name }) => sceneNames.includes(name))) {
      // Scenes share a compile cache, because compiling takes a third of a node's start. The data scene starts few
      // nodes, so it lets `aspen` use its own cache.
      const cache = scene === dataScene ? {} : { NODE_COMPILE_CACHE: join(home, "compiled") };
      const shell = new Shell(join(home, scene.name), { ...variables, ...cache });
      mkdirSync(shell.directory);
      try {
        problems.push(...(await play(scene, shell, byScene.get(scene) ?? [])));
      } catch (error) {
        problems.push(`the scene ${scene.name} did not open: ${String(error)}`);
      } finally {
        await shell.close();
      }
    }
  });
  return problems;
}

async function play(scene: Scene, shell: Shell, examples: readonly Example[]): Promise<string[]> {
  const notes = await scene.open(shell);
  const unused = notes.filter(({ when }) => !examples.some(({ line }) => when.test(line)));
  const problems = unused.map(({ when }) => `the scene ${scene.name} has a note for ${when}, but no such example`);
  for (const example of examples) {
    const own = notes.filter(({ when }) => when.test(example.line));
    await runExample(shell, example, own).catch((error: unknown) => problems.push(`${example.line}\n${String(error)}`));
  }
  return problems;
}

/**
 * Calls `use` with a temporary home directory and a clean environment, which isolates the commands from the checkout
 * and its user. Only the PATH to the system's tools is kept.
 */
async function inHome<Result>(
  { binDirectory, nodeDirectory }: Installation,
  use: (home: string, variables: NodeJS.ProcessEnv) => Promise<Result>,
): Promise<Result> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), "aspen-walk-")));
  const system = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => !folder.includes("node_modules"));
  const PATH = [join(home, "bin"), nodeDirectory, binDirectory, ...system].join(delimiter);
  try {
    return await use(home, { PATH, HOME: home, TMPDIR: home, LC_ALL: "C.UTF-8", TERM: "xterm", SHELL: "/bin/sh" });
  } finally {
    // Removal is retried, because the nodes of a killed `aspen up` still write files while they stop by themselves.
    rmSync(home, { recursive: true, force: true, maxRetries: 10 });
  }
}
