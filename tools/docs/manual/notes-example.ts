/** Runs `examples/notes` as users do: its files are copied into a project that can import `aspen`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../support/helpers/free-ports.ts";
import { SOURCE_CONDITION } from "../../support/helpers/workspace.ts";
import { copyExamples, linkSources, type Command, type Installation } from "./installation.ts";

export interface NotesCopy {
  readonly directory: string;
  /** The command that starts the example's server. */
  readonly command: Command;
}

export interface NotesServer {
  readonly url: string;
  /** Standard output and standard error until now. */
  output(): string;
  /** Does what Ctrl-C does. @returns the exit code */
  stop(): Promise<number | null>;
}

const CONFIG_FOR_SOURCES = `import { defaultClientConditions } from "vite";
export default { resolve: { conditions: ["${SOURCE_CONDITION}", ...defaultClientConditions] } };
`;
/** The timeout for starting or stopping the server. It is generous, as it is meant to catch hangs, not slowness. */
const START_MS_MAX = 180_000;

export function copyNotes(installation: Installation): NotesCopy {
  const directory = join(installation.directory, "notes");
  copyExamples("examples/notes", directory);
  return { directory, command: [...installation.node, join(directory, "server.ts")] };
}

/** Copies the notes example into an empty folder, where it imports `aspen` from the sources of this checkout. */
export function copyNotesOnSources(project: string): NotesCopy {
  const copy = copyNotes(linkSources(project));
  writeFileSync(join(copy.directory, "vite.config.js"), CONFIG_FOR_SOURCES);
  return copy;
}

/** Returns flags that give the example's server free ports, so that it does not collide with another one. */
export async function freePortFlags(): Promise<string[]> {
  const [port, nodePort] = await Promise.all([freePort(), freePort()]);
  return ["--port", String(port), "--node-port", String(nodePort)];
}

export async function startNotes({ directory, command }: NotesCopy, flags: readonly string[]): Promise<NotesServer> {
  const [node, ...start] = command;
  // Test runners set NODE_ENV, which changes what Vite builds.
  const env = { ...process.env, ASPEN_TICKET: undefined, NODE_ENV: undefined };
  const child = spawn(node, [...start, ...flags], { cwd: directory, env });
  const closed = once(child, "close");
  const ready = Promise.withResolvers<string>();
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      const url = /^Open (\S+) in/m.exec(output)?.[1];
      if (url !== undefined) ready.resolve(url);
    });
  }
  const killedIfLate = async <Value>(awaited: Promise<Value>): Promise<Value> => {
    const timer = setTimeout(() => child.kill("SIGKILL"), START_MS_MAX);
    return awaited.finally(() => clearTimeout(timer));
  };
  const url = await killedIfLate(Promise.race([ready.promise, closed.then(() => undefined)]));
  if (url === undefined) throw new Error(`the notes example has not started\n${output}`);
  const stop = async (): Promise<number | null> => {
    child.kill("SIGINT");
    await killedIfLate(closed);
    return child.exitCode;
  };
  return { url, output: () => output, stop };
}
