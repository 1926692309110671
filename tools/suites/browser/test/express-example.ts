import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { copyExamples, linkSources } from "../../../docs/manual/installation.ts";
import { freePort, freePorts } from "../../../support/helpers/free-ports.ts";

export interface ExampleInstance {
  readonly url: string;
  readonly dataDirectory: string;
  /** @returns the exit code */
  stop(signal: NodeJS.Signals): Promise<number | null>;
}

/**
 * Starts instances of `examples/express`. They run on the sources, unless `ASPEN_EXAMPLE_PROJECT` names a project in
 * which `aspen` is installed.
 */
export async function startExample(count: number): Promise<ExampleInstance[]> {
  const installed = process.env["ASPEN_EXAMPLE_PROJECT"];
  const project = mkdtempSync(join(installed ?? tmpdir(), "aspen-express-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const [node, ...flags] = installed === undefined ? linkSources(project).node : [process.execPath];
  copyExamples("examples/express", project);
  const peers = (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
  const shared = { PEERS: peers.join(","), CLUSTER_SECRET: randomUUID() };
  const start = async (listen: string): Promise<ExampleInstance> => {
    const port = String(await freePort());
    const env = { ...process.env, PORT: port, ...(count > 1 && { ...shared, LISTEN: listen }) };
    const child = spawn(node, [...flags, "server.ts"], { cwd: project, env, stdio: ["ignore", "pipe", "inherit"] });
    const exited = once(child, "exit").then(() => child.exitCode);
    const stop: ExampleInstance["stop"] = (signal) => {
      child.kill(signal);
      return exited;
    };
    onTestFinished(async () => void (await stop("SIGKILL")));
    await Promise.race([
      once(child.stdout, "data"),
      exited.then((code) => Promise.reject(new Error(`the example ended with ${code}`))),
    ]);
    return { url: `http://127.0.0.1:${port}`, dataDirectory: join(project, ".aspen", port), stop };
  };
  return Promise.all(peers.map(start));
}
