/** Builds the dashboard from its connection to the cluster, its screens and the terminal of this process. */
import { stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { makeDirectory, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { writeOutputFile } from "@aspenjs/runtime/internal/output";
import { connectToDirectory, ticketOfDirectory } from "@aspenjs/client/internal/system";
import { connect } from "@aspenjs/client/libp2p";
import { UsageError } from "@aspenjs/operator/internal";
import { DATA_DIRECTORY_DEFAULT, findTicket } from "@aspenjs/operator/internal/fs";
import { createSystemClock } from "@aspenjs/runtime/system";
import { withoutLargeContent } from "@aspenjs/store-kit/internal";
import { ClusterLink } from "./cluster/cluster-link.ts";
import type { Host } from "./cluster/resources.ts";
import { Dashboard } from "./dashboard.ts";
import { limits } from "./limits.ts";
import { SCREENS } from "./screens/screens.ts";
import { leaderReading } from "./state/cluster-view.ts";
import { initialModel } from "./state/dashboard-model.ts";
import { appearanceOf } from "./terminal/appearance.ts";
import { editContent } from "./terminal/editor.ts";
import { openTerminal } from "./terminal/open-terminal.ts";

/** Which cluster the dashboard shows, and how it draws. */
export interface DashboardOptions {
  /** The text of a client ticket. Without a ticket, the usual places are searched. */
  readonly ticket?: string | undefined;
  readonly ticketFile?: string | undefined;
  /** A data directory that a running program has open. The dashboard connects to its node, and needs no ticket. */
  readonly dataDir?: string | undefined;
  /** Uses ASCII characters only. */
  readonly isAscii?: boolean;
}

/** Resolves when the user has quit. @throws UsageError if there is no ticket */
export async function runDashboard({ ticket, ticketFile, dataDir, isAscii = false }: DashboardOptions): Promise<void> {
  const variables = process.env;
  const workingDirectory = process.cwd();
  const find = () =>
    dataDir !== undefined
      ? ticketOfDirectory(dataDir)
      : findTicket({ ticket, ticketFile }, { variables, workingDirectory });
  // A missing ticket fails here, before the dashboard takes over the terminal.
  await find();
  const clock = createSystemClock();
  const quitting = Promise.withResolvers<void>();

  const host: Host = {
    clock,
    workingDirectory,
    upDirectory: dataDir === undefined ? await findUpDirectory(workingDirectory, ticketFile) : undefined,
    edit: (content, fileName) => terminal.lend(() => editContent({ variables, content, fileName })),
    createFile: (path, content) => createPrivateFile(resolve(workingDirectory, path), content),
  };
  const link = new ClusterLink({
    clock,
    findTicket: find,
    connect: async ({ ticket: text, ...options }) =>
      withoutLargeContent(
        await (dataDir === undefined ? connect(text, options) : connectToDirectory(dataDir, options)),
      ),
    updateView: (update) => dashboard.dispatch({ kind: "clusterChanged", update }),
    hasLeader: () => hasRecentLeader(dashboard),
  });
  const { columns, rows } = process.stdout;
  const appearance = appearanceOf(variables, isAscii);
  const dashboard = new Dashboard(initialModel(SCREENS, { columns, rows, appearance, nowMs: clock.nowMs() }), {
    screens: SCREENS,
    cluster: link,
    host,
    onQuit: quitting.resolve,
    onRedraw: () => terminal.redraw(),
  });
  const terminal = openTerminal({
    subscribe: dashboard.subscribe,
    frame: dashboard.frame,
    onPress: (press) => dashboard.dispatch({ kind: "pressed", press }),
    onPaste: (text) => dashboard.dispatch({ kind: "pasted", text }),
    onResize: (width, height) => dashboard.dispatch({ kind: "resized", columns: width, rows: height }),
    onEnd: quitting.resolve,
  });
  // An uncaught error first restores the terminal, because leaving the alternate screen would erase its stack trace.
  process.once("uncaughtException", quitting.reject);
  link.start();
  dashboard.start();
  try {
    await quitting.promise;
  } finally {
    dashboard.stop();
    terminal.close();
  }
  await link.stop();
}

/** The age from which the leader's last answer suggests that the leader is gone: a little more than one poll period. */
const LEADER_LATE_MS = limits.pollMs * 1.3;

function hasRecentLeader({ model }: Dashboard): boolean {
  const reading = leaderReading(model.cluster, model.nowMs);
  return reading !== undefined && model.nowMs - reading.atMs <= LEADER_LATE_MS;
}

/**
 * Finds the directory of a local `aspen up`: that of the ticket file, or else the default one, if it has a
 * cluster.json.
 */
async function findUpDirectory(workingDirectory: string, ticketFile: string | undefined): Promise<string | undefined> {
  const candidates = [
    ...(ticketFile === undefined ? [] : [dirname(resolve(workingDirectory, ticketFile))]),
    join(workingDirectory, DATA_DIRECTORY_DEFAULT),
  ];
  for (const directory of candidates) {
    try {
      await stat(join(directory, "cluster.json"));
      return directory;
    } catch (error) {
      if (systemErrorCode(error) === "") throw error;
    }
  }
  return undefined;
}

/**
 * Creates a new file that only its owner may read, and returns its path.
 * @throws UsageError if the file exists or cannot be written
 */
async function createPrivateFile(path: string, content: string | Uint8Array): Promise<string> {
  try {
    await makeDirectory(dirname(path));
    await writeOutputFile(path, (file) => file.write(content), { isNew: true, isPrivate: true });
    return path;
  } catch (error) {
    if (error instanceof AspenError) throw new UsageError(error.message);
    if (systemErrorCode(error) === "") throw error;
    throw new UsageError(`${path} cannot be written: ${error instanceof Error ? error.message : String(error)}`);
  }
}
