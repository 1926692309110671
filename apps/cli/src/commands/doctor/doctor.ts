import type { ExaminationProgress } from "@aspenjs/data-directory/fs";
import { formatBytes, printable } from "@aspenjs/operator/internal";
import { DATA_DIRECTORY_DEFAULT } from "@aspenjs/operator/internal/fs";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { StepStatus } from "../../output/status-line.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { doctorExitCode, doctorReport } from "./doctor-report.ts";

interface DoctorOptions {
  readonly data: string;
}

export function doctorCommand(): AspenCommand {
  return new AspenCommand("doctor")
    .summary("check the data of stopped nodes")
    .description(
      'Checks the data directory of a node, or of all nodes in a directory of "aspen up": identity, log and state, and whether\n' +
        "they are consistent. Prints what each problem means and how to repair it. Does not change any file. The log and state\n" +
        "of a running node are not checked.\n\n" +
        "Exits with 0 when healthy, 1 when data is damaged, 3 when something could not be checked.",
    )
    .option(
      "--data <directory>",
      'data directory of a node, or of "aspen up"',
      argParser(parsePath),
      DATA_DIRECTORY_DEFAULT,
    )
    .examples(
      ["aspen doctor", "all nodes of the cluster in .aspen"],
      ["aspen doctor --data /var/lib/aspen -o json", "one node, for a program"],
    )
    .run((invocation, { data }: DoctorOptions, command: AspenCommand) => {
      // Other commands and `aspen-node` name a node's directory with `--data-dir`, so people use that flag here too.
      const isDefault = command.getOptionValueSource("data") === "default";
      refuseOptions(command, ["endpoint"], 'on "aspen doctor", which reads files; "aspen health" asks a node');
      if (!isDefault) refuseOptions(command, ["dataDir"], "with --data");
      return examineAndPrint(invocation, isDefault ? (invocation.options.dataDir ?? data) : data);
    });
}

async function examineAndPrint(invocation: Invocation, data: string): Promise<ExitCode> {
  const { host } = invocation;
  const { examineNodes } = await import("./examine-nodes.ts");
  using interruption = watchForInterruption(host);
  const status = new StepStatus(host);
  let planExitCode: ExitCode | undefined;
  try {
    const nodes = await examineNodes({
      workingDirectory: host.workingDirectory,
      data,
      signal: interruption.signal,
      onProgress: (directory, progress) => status.show(`${directory}: ${progressText(progress)}`),
      onDamagedPlan: (code, reason) => {
        planExitCode = code === "corrupt" ? EXIT_CODES.failed : EXIT_CODES.negative;
        invocation.hint(`aspen: ${code}: ${printable(reason)}`);
      },
    });
    status.end();
    await invocation.print(doctorReport(nodes));
    const exitCode = doctorExitCode(nodes);
    return exitCode === EXIT_CODES.failed ? exitCode : (planExitCode ?? exitCode);
  } catch (error) {
    status.end();
    if (!interruption.signal.aborted) throw error;
    invocation.hint("aspen: interrupted; nothing was changed");
    return EXIT_CODES.failed;
  }
}

function progressText(progress: ExaminationProgress): string {
  switch (progress.step) {
    case "log":
      return `checking the log, entry ${progress.entriesDone} of ${progress.entriesTotal}`;
    case "blobs":
      return `checking the blobs, ${formatBytes(progress.bytesDone)} of ${formatBytes(progress.bytesTotal)}`;
    case "documents":
      return `checking document ${progress.documentsDone + 1} of ${progress.documentsTotal}`;
    case "copying":
      return "copying the state";
    case "structure":
      return "checking the structure of the state";
    case "rows":
      return "checking the rows of the state";
    case "snapshots":
      return "checking snapshots";
  }
}
