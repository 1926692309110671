/**
 * The thread of a node of the floor, which is the least that a replicated put costs in Node.js. The floor has the
 * threads, TLS connections, hops and synced writes of three embedded nodes. It has no elections, sessions, checksums,
 * history or SQLite, so it is a bound and not a design.
 *
 * A message is one line. A line with text is a batch of puts as JSON, and an empty line confirms the oldest open batch.
 */
import { once } from "node:events";
import { constants, openSync, write, writeFileSync } from "node:fs";
import { connect, createServer, type TLSSocket } from "node:tls";
import { parentPort, workerData } from "node:worker_threads";
import { HOST } from "../harness/servers.ts";

export interface FloorOptions {
  readonly isLeader: boolean;
  /** The port on which the leader listens, or through which a follower reaches it. */
  readonly port: number;
  readonly logFile: string;
  /** The pre-shared key of TLS, in hexadecimal. */
  readonly secret: string;
}

type Confirm = () => void;

const LOG_BYTES = 32 * 1_048_576;
const QUORUM = 2;

const { isLeader, port, logFile, secret } = workerData as FloorOptions;
const psk = Buffer.from(secret, "hex");
const state = new Map<string, string>();
const unwritten: { readonly batch: string; readonly confirm: Confirm }[] = [];
let isWriting = false;
let position = 0;

// The log is a ring of blocks that exist already, so that a sync need not change the file's size.
writeFileSync(logFile, Buffer.alloc(LOG_BYTES), { flush: true });
const log = openSync(logFile, constants.O_WRONLY | constants.O_DSYNC);
await (isLeader ? lead() : follow());
tellProgram();

async function lead(): Promise<void> {
  const followers: { readonly socket: TLSSocket; readonly open: Confirm[] }[] = [];
  const replicate = (batch: string, answer: Confirm): void => {
    let copies = 0;
    const confirm = (): void => {
      copies += 1;
      if (copies === QUORUM) answer();
    };
    for (const { socket, open } of followers) {
      open.push(confirm);
      socket.write(`${batch}\n`);
    }
    store(batch, confirm);
  };
  const server = createServer({ pskCallback: () => psk }, (socket) => {
    const open: Confirm[] = [];
    followers.push({ socket, open });
    receive(socket, replicate, () => open.shift()?.());
  });
  parentPort?.on("message", (batch: string) => replicate(batch, tellProgram));
  await once(server.listen(port, HOST), "listening");
}

async function follow(): Promise<void> {
  // With a pre-shared key, the leader has no certificate whose name could be checked.
  const socket = connect({
    host: HOST,
    port,
    pskCallback: () => ({ psk, identity: "floor" }),
    checkServerIdentity: () => undefined,
  });
  receive(socket, store, tellProgram);
  parentPort?.on("message", (batch: string) => socket.write(`${batch}\n`));
  await once(socket, "secureConnect");
}

/** The first message says that the node is ready, and each later one confirms a batch. */
function tellProgram(): void {
  parentPort?.postMessage(0);
}

function receive(socket: TLSSocket, onBatch: typeof store, onConfirmation: Confirm): void {
  const confirm = (): void => void socket.write("\n");
  let rest = "";
  socket.setNoDelay(true).setEncoding("latin1");
  socket.on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (line === "") onConfirmation();
      else onBatch(line, confirm);
    }
  });
}

function store(batch: string, confirm: Confirm): void {
  unwritten.push({ batch, confirm });
  if (!isWriting) writeUnwritten();
}

/** Batches that arrive during one synced write share the next one. */
function writeUnwritten(): void {
  const group = unwritten.splice(0);
  isWriting = group.length > 0;
  if (!isWriting) return;
  const bytes = Buffer.from(group.map(({ batch }) => batch).join(""));
  if (position + bytes.length > LOG_BYTES) position = 0;
  write(log, bytes, 0, bytes.length, position, (error) => {
    if (error !== null) throw error;
    position += bytes.length;
    for (const { batch, confirm } of group) {
      confirm();
      for (const [key, value] of JSON.parse(batch) as [string, string][]) state.set(key, value);
    }
    writeUnwritten();
  });
}
