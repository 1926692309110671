import { spawn } from "node:child_process";
import { mkdtemp, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { processScript, rm, temporaryFolder } from "@aspenjs/runtime/internal/fs";
import type { DirectoryExamination, ExaminationProgress, ExaminationTask } from "./examination.ts";
import type { ExaminationMessage } from "./examination-process.ts";
import { script } from "./examination-process.script.ts";

const SCRATCH_PREFIX = "aspen-doctor-";
/** A scratch directory of this age counts as abandoned, because no examination takes so long. */
const SCRATCH_MS_MAX = 24 * 3_600_000;

/** Which stopped node to examine, and how to follow or cancel the examination. */
export interface ExamineDataDirectoryOptions {
  readonly directory: string;
  readonly onProgress?: (progress: ExaminationProgress) => void;
  /** Aborts the examination at once, by killing its process. */
  readonly signal?: AbortSignal;
}

/**
 * Examines the data directory of a node without changing it. While a node uses the directory, log and state are not
 * examined. The state is examined on a copy in the directory for temporary files (`TMPDIR`), which needs room for it.
 * If this user can write no such directory, the copy is made in the data directory, and removed afterwards.
 * @throws the reason of the signal, if that was aborted; AspenError `conflict`: the directory could not be examined, which
 * says nothing about its data
 */
export async function examineDataDirectory(options: ExamineDataDirectoryOptions): Promise<DirectoryExamination> {
  const { directory } = options;
  const folder = temporaryFolder(directory);
  await removeAbandonedCopies(folder);
  const scratchDirectory = await mkdtemp(join(folder, SCRATCH_PREFIX)).catch((cause: unknown) => {
    const remedy = "set TMPDIR to a directory that exists, can be written and has free space";
    throw notExamined(directory, `cannot write temporary files in ${folder}; ${remedy}`, cause);
  });
  try {
    return await runProcess({ directory, scratchDirectory }, options);
  } finally {
    await rm(scratchDirectory, { recursive: true, force: true });
  }
}

/**
 * Removes the scratch directories of examinations that were killed, because their copies of documents contain private
 * keys.
 */
async function removeAbandonedCopies(folder: string): Promise<void> {
  const names = await readdir(folder).catch(() => []);
  for (const name of names.filter((each) => each.startsWith(SCRATCH_PREFIX))) {
    const path = join(folder, name);
    const found = await stat(path).catch(() => undefined);
    const isAbandoned = found !== undefined && found.mtimeMs < Date.now() - SCRATCH_MS_MAX;
    // Errors are ignored, because the scratch directories of other users cannot be removed.
    if (isAbandoned) await rm(path, { recursive: true, force: true }).catch(() => {});
  }
}

function notExamined(directory: string, reason: string, cause?: unknown): AspenError {
  const advice = "This is no sign of damage: keep the directory, and examine it again";
  return new AspenError("conflict", `${directory} could not be examined: ${reason}. ${advice}`, { cause });
}

function runProcess(
  task: ExaminationTask,
  { onProgress, signal }: ExamineDataDirectoryOptions,
): Promise<DirectoryExamination> {
  signal?.throwIfAborted();
  const { command, words, variables, input } = processScript(script);
  const child = spawn(command, words, {
    env: { ...process.env, ...variables },
    serialization: "advanced",
    stdio: ["pipe", "ignore", "inherit", "ipc"],
  });
  // A failed write to the child is ignored here, because the child's exit reports the failure.
  child.stdin?.on("error", () => {}).end(input);
  const kill = (): void => void child.kill("SIGKILL");
  signal?.addEventListener("abort", kill, { once: true });
  let end: Exclude<ExaminationMessage, { kind: "progress" }> | undefined;
  child.on("message", (message: ExaminationMessage) => {
    if (message.kind === "progress") onProgress?.(message.progress);
    else end = message;
  });
  child.send(task);
  return new Promise((resolve, reject) => {
    child.once("error", (cause) => reject(notExamined(task.directory, "its process cannot run", cause)));
    // The promise settles only at the exit, because until then the child may still read the directory or write its
    // scratch copy.
    child.once("exit", (code, endSignal) => {
      signal?.removeEventListener("abort", kill);
      if (signal?.aborted === true) return reject(signal.reason);
      if (end?.kind === "done") return resolve(end.examination);
      const memory = endSignal === "SIGKILL" || endSignal === "SIGABRT" ? ", as happens when memory runs out" : "";
      const reason = end?.reason ?? `its process ended with ${endSignal ?? `exit code ${code}`}${memory}`;
      reject(notExamined(task.directory, reason));
    });
  });
}
