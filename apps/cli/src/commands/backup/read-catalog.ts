import { withBackupCatalog, type BackupCatalog } from "@aspenjs/data-directory/internal/fs";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";

/** Prints a report on a destination. Ctrl-C counts as a failure, so that no script takes it for a passed check. */
export async function printFromCatalog(
  invocation: Invocation,
  to: string,
  report: (catalog: BackupCatalog, signal: AbortSignal) => Promise<Report>,
): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  try {
    await invocation.print(await withBackupCatalog(to, signal, (catalog) => report(catalog, signal)));
    return EXIT_CODES.ok;
  } catch (error) {
    if (!signal.aborted) throw error;
    invocation.hint("aspen: interrupted");
    return EXIT_CODES.failed;
  }
}
