import { systemErrorCode } from "./file-access.ts";

export function isProcessAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // The process exists, but belongs to another user.
    return systemErrorCode(error) === "EPERM";
  }
}
