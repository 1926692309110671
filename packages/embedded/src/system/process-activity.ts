/**
 * The names that Node.js gives to timers, requests, sockets and child processes. Servers, pipes and message ports are
 * left out, because a test runner keeps them open all the time.
 */
const IO_RESOURCE = /^(Timeout|Immediate|TCPSocketWrap|ProcessWrap|ConnectWrap)$|Req|WriteWrap/;

export interface ProcessActivity {
  /** How many timers, requests, sockets and child processes keep the process alive. */
  readonly ioCount: number;
  /** The CPU time of all threads so far. Hashing and compression in the thread pool show only here. */
  readonly cpuMs: number;
}

export function readProcessActivity(): ProcessActivity {
  const { user, system } = process.cpuUsage();
  // Other runtimes than Node.js may lack this function.
  const resources = process.getActiveResourcesInfo?.() ?? [];
  return { ioCount: resources.filter((name) => IO_RESOURCE.test(name)).length, cpuMs: (user + system) / 1_000 };
}
