import { runProgram } from "./program.ts";
import { limits } from "./limits.ts";
import { createSystemHost } from "./terminal/system-host.ts";
import { keepYoungGeneration } from "./young-generation.ts";

/**
 * Runs the command line of this process, and exits.
 * @param keepCompiledCode saves V8's compiled code for later starts. It is called at most once, and only if the command
 * has connected, because other commands compile too little of the program.
 */
export async function runProcess(keepCompiledCode: () => void = () => {}): Promise<void> {
  let keepOnce = (): void => {};
  const onConnected = (): void => {
    keepOnce = () => {
      keepOnce = () => {};
      keepCompiledCode();
    };
    setTimeout(() => {
      keepOnce();
      void keepYoungGeneration();
    }, limits.shortCommandMs).unref();
  };
  const host = createSystemHost(onConnected);
  const exitCode = await runProgram(process.argv.slice(2), host);
  // Flush the output. `process.exit` is needed because an unread standard input keeps the process alive.
  await host.flush();
  keepOnce();
  process.exit(exitCode);
}
