/**
 * Preloaded into an offline command. Before each call that changes a name, an owner or a mode, or opens a file, it copies
 * the directory `data` to `steps/NUMBER`: that is what `kill -9` at this moment leaves. With KILL_AT_STEP it kills instead.
 */
import { execFileSync } from "node:child_process";
import { promises } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { isMainThread } from "node:worker_threads";

const CALLS = ["rename", "rm", "unlink", "link", "mkdir", "copyFile", "lchown", "chmod", "open"] as const;
let step = 0;

function noteStep(): void {
  step += 1;
  const killedAt = process.env["KILL_AT_STEP"];
  if (killedAt !== undefined) {
    if (step === Number(killedAt)) process.kill(process.pid, "SIGKILL");
    return;
  }
  // Worker threads may remove a file meanwhile.
  const copy = `cp -a data steps/${step} || (rm -rf steps/${step}; cp -a data steps/${step})`;
  // Only the child returns to the user who started the command. `seteuid` would change all threads of this process, so
  // a file that another thread is creating would belong to root, and the command could no longer change it.
  execFileSync("sh", ["-c", copy], { uid: process.getuid?.() });
}

for (const name of isMainThread && process.send === undefined ? CALLS : []) {
  const original = promises[name] as (...values: readonly unknown[]) => Promise<unknown>;
  const wrapped = (...values: readonly unknown[]): Promise<unknown> => {
    if (/(^|\/)data(\/|$)/.test(String(values[0]))) noteStep();
    return original(...values);
  };
  Object.assign(promises, { [name]: wrapped });
}
syncBuiltinESMExports();
