/** Puts the parts together: the cluster, the screens and the terminal of this process. */
import { stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { AspenError } from "@aspenjs/api";
import { makeDirectory, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { writeOutputFile } from "@aspenjs/runtime/internal/output";
import { connectToDirectory, ticketOfDirectory } from "@aspenjs/client/internal/system";
import { connect } from "@aspenjs/client/libp2p";
import { UsageError } from "@aspenjs/operator/internal";
import { DATA_DIRECTORY_DEFAULT, findTicket } from "@aspenjs/operator/internal/fs";
import { createSystemClock } from "@aspenjs/runtime/system";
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
  /** In place of a ticket: a directory that a program has opened. */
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
  // Without a ticket there is nothing to show.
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
    connect: ({ ticket: text, ...options }) =>
      dataDir === undefined ? connect(text, options) : connectToDirectory(dataDir, options),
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
  // The report of a bug must not be lost with the screen.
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

/** A little more than the period in which the leader is asked: an answer that is late may mean that it is gone. */
const LEADER_LATE_MS = limits.pollMs * 1.3;

function hasRecentLeader({ model }: Dashboard): boolean {
  const reading = leaderReading(model.cluster, model.nowMs);
  return reading !== undefined && model.nowMs - reading.atMs <= LEADER_LATE_MS;
}

/** The directory of the ticket file if `aspen up` has made it, else the default one. */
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

/** @throws UsageError */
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
