import { freeClusterPort } from "../../../support/helpers/free-ports.ts";
import type { Example } from "./help-tree.ts";
import type { Job, Shell } from "./shell.ts";

/** How to run some examples of the help texts. An example without a note runs as printed, and must succeed. */
export interface Note {
  /**
   * Matches the examples that this note applies to. If several notes match, every `before` and `replace` applies, and
   * for each other field the last note wins.
   */
  readonly when: RegExp;
  /** A shell line or a function that prepares what the example needs. */
  readonly before?: string | ((shell: Shell) => Promise<void>);
  /** Pairs of a placeholder in the example and its replacement, in which `$PORT` stands for a free port. */
  readonly replace?: readonly (readonly [string | RegExp, string])[];
  readonly input?: string;
  readonly prints?: RegExp;
  /** Whether the example keeps running after it has printed `prints`, so that it must be ended with Ctrl-C. */
  readonly isEndless?: boolean;
  /** A shell line that provokes the output. It is repeated until the example has printed `prints`. */
  readonly poke?: string;
  /** If set, the example runs in a terminal, and these keys are typed to end it after it has printed `prints`. */
  readonly keys?: string;
  /** A shell line that runs afterwards and checks what the example has done. */
  readonly after?: string;
}

/** A directory, and the clusters in it, in which examples run one after the other. */
export interface Scene {
  readonly name: string;
  /** Matches the examples that run in this scene. An example runs only in the first scene that matches it. */
  readonly takes: RegExp;
  /** Creates the scene's files, starts its clusters, and returns the notes on how to run its examples. */
  readonly open: (shell: Shell) => Promise<readonly Note[]>;
}

/** Matches what Node.js prints about deprecated or experimental features and unhandled errors. It fails an example. */
const REPORT_OF_NODE = /^\(node:\d+\) .*|^ +at .*:\d+:\d+\)?$|Cannot find (module|package)/m;
/** Matches the address of another machine, or an absolute path outside the scene's directory. */
const ELSEWHERE =
  /\b(?!127\.)\d+\.\d+\.\d+\.\d+\b|\w+:\/\/(?!127\.)|(?<= )[a-z][\w.-]*:\d+\b|(?<=^|[\s=<>"'])\/(?!ip4\/|dev\/(null|std))\w+/;

/** Returns the shell line to run for an example. @throws Error if it names another machine or an outside path */
export function lineOf({ line, remark }: Example, notes: readonly Note[]): string {
  let replaced = line.replaceAll(/(?<= )(?=\/(tmp|var|etc)\/)/g, ".");
  for (const [from, to] of notes.flatMap(({ replace = [] }) => replace)) replaced = replaced.replace(from, () => to);
  const elsewhere = ELSEWHERE.exec(replaced)?.[0];
  if (elsewhere !== undefined) throw new Error(`${line} names ${elsewhere}: replace that in a note of its scene`);
  return remark.startsWith("in the other cluster") ? `cd other; ${replaced}` : replaced;
}

/** Runs one example as its notes say. @throws Error with the output of the command that has failed */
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
