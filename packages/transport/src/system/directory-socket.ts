/**
 * The local socket by which the processes of one user reach the node that runs in a data directory.
 *
 * The socket is in a private temporary folder, because `fs.cp`, file watchers and some volumes fail on a socket among
 * the data. A private file in the data directory holds the socket's path and a secret token for each side. Both sides
 * must show their token, because anyone can open a named pipe on Windows, or create a folder with the name of a deleted
 * one.
 */
import { randomUUID, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { chown, mkdir, rmdir, stat } from "node:fs/promises";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, resolve as absolute } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import {
  ifPresent,
  isPresent,
  mayUseDirectory,
  readFile,
  replaceFile,
  rm,
  systemErrorCode,
} from "@aspenjs/runtime/internal/fs";
import { readLine, writeLine } from "./local-streams.ts";
import { silentOwnerError, type OwnerSilence } from "./owner-silence.ts";

const ADDRESS_FILE = "node.address";
const ADDRESS = /^1 (\d+) ([\w-]{36}) ([\w-]{36}) (.*aspen-[\da-f]{12}.socket)\n$/s;
/**
 * The longest path of a Unix socket. macOS allows 104 bytes with the terminator, and Node.js may truncate a longer
 * path.
 */
const PATH_BYTES_MAX = 103;
const GREETING_MS = 30_000;
/**
 * How often the node checks that its socket still exists, and recreates it if not. Systems delete old temporary files.
 */
const CHECK_MS = 5_000;

/** The folders in which the socket of a directory may be made, the best first. A container may have no writable /tmp. */
export function socketFoldersOf(directory: string): string[] {
  if (process.platform === "win32") return ["\\\\.\\pipe"];
  return [absolute(tmpdir()), "/tmp", "/dev/shm", directory].filter(mayUseDirectory);
}

/**
 * Listens on the socket of a data directory, and returns a function that stops listening. Call both only while holding
 * the directory's lock.
 * @throws Error with the system's code
 */
export async function listenForDirectory(
  directory: string,
  onSocket: (socket: Socket) => void,
  onError: (error: unknown) => void,
  folders: readonly string[] = socketFoldersOf(directory),
): Promise<() => Promise<void>> {
  const callerToken = randomUUID();
  const nodeToken = randomUUID();
  const expected = await proofOf(directory, callerToken);
  const greet = async (socket: Socket): Promise<void> => {
    const shown = Buffer.from(String(await readLine(socket, AbortSignal.timeout(GREETING_MS))));
    if (shown.length !== expected.length || !timingSafeEqual(shown, Buffer.from(expected))) {
      return void socket.destroy();
    }
    writeLine(socket, nodeToken);
    onSocket(socket);
  };
  const server = createServer((socket) => void greet(socket.on("error", onError)).catch(onError));
  await removeAbandoned(directory).catch(onError);
  let path = await listen(server.on("error", onError), directory, folders);
  let published: string | undefined;
  const publish = async (): Promise<void> => {
    if (process.platform !== "win32" && !(await isPresent(path))) {
      server.close();
      await removeSocket(path).catch(onError);
      path = await listen(server, directory, folders);
    }
    if (published === path) return;
    await replaceFile(join(directory, ADDRESS_FILE), `1 ${process.pid} ${callerToken} ${nodeToken} ${path}\n`);
    published = path;
  };
  const first = publish();
  let publishing = first.catch(onError);
  const timer = setInterval(() => void (publishing = publishing.then(publish).catch(onError)), CHECK_MS).unref();
  const close = async (): Promise<void> => {
    clearInterval(timer);
    await publishing;
    server.close();
    await removeSocket(path);
    // If the directory was replaced, the file belongs to another node.
    if ((await readAddress(directory)).nodeToken === nodeToken) {
      await rm(join(directory, ADDRESS_FILE), { force: true });
    }
  };
  try {
    await first;
  } catch (error) {
    await close();
    throw error;
  }
  return close;
}

/**
 * Connects to the node that runs in a data directory, and waits for its answer until the signal aborts.
 * @param isBackground the socket does not keep the process alive
 * @returns `undefined` if no node runs
 * @throws AspenError `forbidden`; `unavailable`, with `details.silentPid` if a process has the socket and does not
 * answer
 */
export async function dialDirectory(
  directory: string,
  signal: AbortSignal,
  silence?: OwnerSilence,
  isBackground = false,
): Promise<Socket | undefined> {
  const socket = await greetNode(directory, signal, silence, isBackground);
  silence?.noteOver();
  return socket;
}

async function greetNode(
  directory: string,
  signal: AbortSignal,
  silence: OwnerSilence | undefined,
  isBackground: boolean,
): Promise<Socket | undefined> {
  let silent: AspenError | undefined;
  try {
    const { pid, callerToken, nodeToken, path } = await readAddress(directory);
    if (path === undefined) return undefined;
    silent = silentOwnerError(directory, Number(pid));
    const proof = await proofOf(directory, callerToken);
    // A systemd service may have a private /tmp, so the socket is also tried through the node's /proc entry. Errors of
    // that try are ignored, because the node may be gone, and its process id may now belong to another user.
    const socket = (await dial(path)) ?? (await dial(`/proc/${pid}/root${path}`).catch(() => undefined));
    if (socket === undefined) return undefined;
    if (isBackground) socket.unref();
    writeLine(socket, proof);
    silence?.add(socket, silent);
    const stopWatching = silence?.watch(socket);
    if ((await readLine(socket, signal).finally(stopWatching)) === nodeToken) return socket;
    return void socket.destroy();
  } catch (cause) {
    const code = systemErrorCode(cause);
    // Linux answers EAGAIN once too many connections wait for the process.
    if (silent !== undefined && (signal.aborted || code === "EAGAIN")) {
      silence?.noteSilent(silent);
      throw silent;
    }
    if (cause instanceof AspenError) return undefined;
    if (code !== "EACCES" && code !== "EPERM") {
      throw new AspenError("unavailable", `the node in ${directory} cannot be reached (${code})`, { cause });
    }
    throw new AspenError("forbidden", `only the owner of ${directory} can use its node; run this as that user`, {
      cause,
    });
  }
}

/**
 * Returns what a caller sends to prove its access: the token, with the device and inode of the directory. A copied
 * directory has the same token, and must not lead to the node of the original.
 */
async function proofOf(directory: string, token: string | undefined): Promise<string> {
  const { dev, ino } = await stat(directory, { bigint: true });
  return `${token} ${dev} ${ino}`;
}

async function readAddress(directory: string) {
  const text = await ifPresent(readFile(join(directory, ADDRESS_FILE), "utf8"));
  const [, pid, callerToken, nodeToken, path] = ADDRESS.exec(text ?? "") ?? [];
  return { pid, callerToken, nodeToken, path };
}

function dial(path: string): Promise<Socket | undefined> {
  return new Promise((resolve, reject) => {
    const socket = connect(path, () => resolve(socket));
    // An error after the connection has opened needs no handling here, because a `close` event follows, which the users
    // of the socket handle.
    socket.on("error", (error) =>
      /^(?:ENOENT|ECONNRE)/.test(systemErrorCode(error)) ? resolve(undefined) : reject(error),
    );
  });
}

async function listen(server: Server, directory: string, folders: readonly string[]): Promise<string> {
  const isPipe = process.platform === "win32";
  let failure: unknown;
  for (const parent of folders) {
    const path = join(parent, `aspen-${randomUUID().slice(-12)}`, "socket");
    if (Buffer.byteLength(path) > PATH_BYTES_MAX) continue;
    try {
      if (!isPipe) await mkdir(dirname(path), { mode: 0o700 });
      await once(server.listen({ path, exclusive: true }), "listening");
      if (process.geteuid?.() === 0) {
        const { uid, gid } = await stat(directory);
        // A node that runs as root hands the socket to the directory's owner. A container may forbid `chown`; then only
        // root can use the socket.
        await chown(path, uid, gid)
          .then(() => chown(dirname(path), uid, gid))
          .catch((error: unknown) => server.emit("error", error));
      }
      return path;
    } catch (error) {
      failure ??= error;
    }
  }
  if (isError(failure)) throw failure;
  const remedy = `permit the program to read and write ${tmpdir()}, or use a shorter path`;
  throw new AspenError("forbidden", `the path ${directory} is too long for a socket: ${remedy}`);
}

/** Removes the socket that a killed node has left behind, if no process answers on it. */
async function removeAbandoned(directory: string): Promise<void> {
  const { path } = await readAddress(directory);
  if (path === undefined) return;
  const socket = await dial(path);
  if (socket === undefined) await removeSocket(path);
  else socket.destroy();
}

async function removeSocket(path: string): Promise<void> {
  if (process.platform === "win32") return;
  await rm(path, { force: true });
  await ifPresent(rmdir(dirname(path)));
}
