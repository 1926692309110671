import { freeClusterPort } from "../../workspace/free-ports.ts";
import type { Example } from "./help-tree.ts";
import type { Job, Shell } from "./shell.ts";

/** What a reader of an example knows without being told. An example without a note runs as printed, and must succeed. */
export interface Note {
  /**
   * The examples that it is for. With several notes, all `before` and `replace` apply, and the last of each other
   * field.
   */
  readonly when: RegExp;
  /** A line that makes what the example needs. */
  readonly before?: string | ((shell: Shell) => Promise<void>);
  /** Placeholders, and what stands for them. `$PORT` is a free port. */
  readonly replace?: readonly (readonly [string | RegExp, string])[];
  readonly input?: string;
  readonly prints?: RegExp;
  /** It keeps running after it has printed `prints`, until Ctrl-C. */
  readonly isEndless?: boolean;
  /** A line that is repeated until it has printed `prints`. */
  readonly poke?: string;
  /** It runs in a terminal, and ends with these keys after it has printed `prints`. */
  readonly keys?: string;
  /** A line that checks what the example has done. */
  readonly after?: string;
}

/** A directory, and the clusters in it, in which examples run one after the other. */
export interface Scene {
  readonly name: string;
  /** Its examples. The first scene that takes an example gets it. */
  readonly takes: RegExp;
  /** Makes the files and starts the clusters. */
  readonly open: (shell: Shell) => Promise<readonly Note[]>;
}

/** Node.js reports deprecated and experimental features, and errors that nothing has handled. */
const REPORT_OF_NODE = /^\(node:\d+\) .*|^ +at .*:\d+:\d+\)?$|Cannot find (module|package)/m;
/** Another machine, or a path outside the scene. */
const ELSEWHERE =
  /\b(?!127\.)\d+\.\d+\.\d+\.\d+\b|\w+:\/\/(?!127\.)|(?<= )[a-z][\w.-]*:\d+\b|(?<=^|[\s=<>"'])\/(?!ip4\/|dev\/(null|std))\w+/;

/** The line that is run for an example. @throws Error if it would reach beyond the scene */
export function lineOf({ line, remark }: Example, notes: readonly Note[]): string {
  let replaced = line.replaceAll(/(?<= )(?=\/(tmp|var|etc)\/)/g, ".");
  for (const [from, to] of notes.flatMap(({ replace = [] }) => replace)) replaced = replaced.replace(from, () => to);
  const elsewhere = ELSEWHERE.exec(replaced)?.[0];
  if (elsewhere !== undefined) throw new Error(`${line} names ${elsewhere}: replace that in a note of its scene`);
  return remark.startsWith("in the other cluster") ? `cd other; ${replaced}` : replaced;
}

/** @throws Error with the output of what has failed */
export async function runExample(shell: Shell, example: Example, notes: readonly Note[]): Promise<void> {
  const line = lineOf(example, notes);
  const note = notes.reduce<Partial<Note>>((all, each) => ({ ...all, ...each }), {});
  for (const { before } of notes) await (typeof before === "string" ? shell.run(before) : before?.(shell));
  if (line.includes("$PORT")) shell.variables["PORT"] = String(await freeClusterPort());
  const job = shell.start(note.keys === undefined ? line : `script -qec 'stty cols 120 rows 40; ${line}' /dev/null`);
  try {
    await attend(shell, job, note);
  } finally {
    await job.kill();
  }
  if (REPORT_OF_NODE.test(job.output)) throw job.failure("has printed a report of Node.js");
  if (note.after !== undefined) await shell.run(note.after);
}

async function attend(shell: Shell, job: Job, { input, prints, poke, keys, isEndless }: Partial<Note>): Promise<void> {
  if (keys === undefined) job.endInput(input);
  if (prints !== undefined) await job.waitFor(prints, poke === undefined ? undefined : () => shell.run(poke));
  if (keys !== undefined) job.type(keys);
  await (isEndless === true ? job.interrupt() : job.expectExit());
}
