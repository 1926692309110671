/** The script of the process that runs iroh for a worker thread. */
import { AspenError, type Logger } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { SessionBackend, SessionLink } from "@aspenjs/transport";
import { limits } from "../../limits.ts";
import { loadBinding } from "../binding.ts";
import { IrohBackend } from "../iroh-backend.ts";
import type { FromProcess, ToProcess } from "./messages.ts";

const logger: Logger = { child: () => logger, log: (...line) => post({ kind: "log", id: 0, line }) };
const links = new Map<number, { readonly link: SessionLink; takenBytes: number }>();
let backend: SessionBackend | undefined;
let lastId = 0;

// Signals are ignored, because Ctrl-C or a service manager signals the whole process group, and the node still needs
// its links to hand over its work while it shuts down.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => {});
process.on("disconnect", () => {
  setTimeout(() => process.exit(), limits.orphanMs);
  void backend?.stop();
});
process.on("message", (call: ToProcess) => {
  serve(call).catch((error: Error) => {
    const code = error instanceof AspenError ? error.code : "unavailable";
    post({ kind: "failed", id: call.id, code, message: error.message, cause: error.cause });
  });
});

async function serve(call: ToProcess): Promise<void> {
  const { id } = call;
  const entry = links.get(id);
  if (call.kind === "start") {
    const options = { ...call, clock: createSystemClock(), logger, isRefused: () => false };
    backend = new IrohBackend(await loadBinding(), options);
    await backend.start((link) => {
      lastId -= 1;
      offer(lastId, link);
    });
    post({ kind: "started", id });
  } else if (call.kind === "stop") {
    await backend?.stop();
    process.exit();
  } else if (call.kind === "dial" && backend !== undefined) {
    offer(id, await backend.dial(call.address, call.expected, new AbortController().signal));
  } else if (call.kind === "write" && entry !== undefined) {
    entry.takenBytes += call.bytes.byteLength;
    if (entry.link.write(call.bytes)) acknowledge(id);
  } else if (call.kind === "attach" && entry !== undefined) attach(id, entry.link);
  else if (call.kind === "close") {
    links.delete(id);
    entry?.link.close();
  }
}

function offer(id: number, link: SessionLink): void {
  links.set(id, { link, takenBytes: 0 });
  post({ kind: "opened", id, peerId: link.peerId });
}

function attach(id: number, link: SessionLink): void {
  let unreadBytes = 0;
  link.attach({
    onData(bytes) {
      unreadBytes += bytes.byteLength;
      if (unreadBytes > limits.unreadBytesMax) return link.close();
      post({ kind: "data", id, bytes, isRelayed: link.isRelayed === true }, () => (unreadBytes -= bytes.byteLength));
    },
    onWritable: () => acknowledge(id),
    onClosed() {
      links.delete(id);
      post({ kind: "closed", id });
    },
  });
}

function acknowledge(id: number): void {
  const entry = links.get(id);
  if (entry === undefined || entry.takenBytes < limits.pieceBytesMax) return;
  post({ kind: "taken", id, countBytes: entry.takenBytes });
  entry.takenBytes = 0;
}

/**
 * Sends a message to the parent. A failure needs no handling, because a `disconnect` event follows and ends this
 * process.
 */
function post(message: FromProcess, onSent = (): void => {}): void {
  process.send?.(message, onSent);
}
