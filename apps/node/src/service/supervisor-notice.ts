import { spawn } from "node:child_process";
import type { Logger } from "@aspenjs/runtime";

/**
 * Tells systemd that the node listens, if systemd has started this process and waits for that. Node.js has no Unix
 * datagram sockets, so the program `systemd-notify` sends the message.
 */
export function notifyReady(logger: Logger): void {
  if (process.env["NOTIFY_SOCKET"] === undefined) return;
  const child = spawn("systemd-notify", ["--ready"], { stdio: "ignore" });
  child.on("error", (error) => logger.log("warn", "systemd-notify cannot be started", { reason: error.message }));
}
