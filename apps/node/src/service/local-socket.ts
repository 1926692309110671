import type { Socket } from "node:net";
import type { AspenNode } from "@aspenjs/cluster";
import type { Logger } from "@aspenjs/runtime";
import {
  listenForDirectory,
  readLine,
  serveLocal,
  socketFoldersOf,
  writeLine,
} from "@aspenjs/transport/internal/system";

/**
 * Serves the command line and the dashboard through `--data-dir`, as a node of `open` does, because they cannot dial a
 * transport of the user. Call it while the node holds the directory.
 * @returns a function that stops serving
 */
export async function serveDirectory(node: AspenNode, directory: string, logger: Logger): Promise<() => Promise<void>> {
  const sockets = new Set<Socket>();
  const noteError = (error: unknown): void => logger.log("debug", "a local connection has failed", { error });
  const serve = async (socket: Socket): Promise<void> => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
    const { address } = (await readLine(socket)) as { readonly address?: string };
    if (address !== undefined) return serveLocal(socket, address, (to) => node.localRoute(to), logger);
    // A caller without an address asks for the node's status. This response makes `open({ shared: true })` fail with
    // `conflict`.
    writeLine(socket.resume(), { kind: "ready", nodeId: node.identity.nodeId, settings: {}, isShared: false });
  };
  // The data directory comes first, because a service may have a temporary folder that no other process sees.
  const folders = [...new Set([...(process.platform === "win32" ? [] : [directory]), ...socketFoldersOf(directory)])];
  try {
    const close = await listenForDirectory(directory, (each) => void serve(each).catch(noteError), noteError, folders);
    return async () => {
      await close().catch(noteError);
      for (const socket of sockets) socket.destroy();
    };
  } catch (error) {
    logger.log("warn", "the command line cannot reach this node, because it has no local socket", { error });
    return async () => {};
  }
}
