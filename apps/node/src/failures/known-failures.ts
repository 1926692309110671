/** Failures that operators meet, and what to do. docs/reference/errors.md has them as a table. */
export interface KnownFailure {
  /** The text that the node prints or logs. `…` is a wildcard for the parts that vary. */
  readonly message: string;
  readonly meaning: string;
  readonly remedy: string;
  /** A pattern to match instead of `message`, because libraries word the same failure in different ways. */
  readonly pattern?: RegExp;
  /** Whether the error's message already contains the remedy, so that it is not printed again. */
  readonly isSaid?: boolean;
}

export const KNOWN_FAILURES: readonly KnownFailure[] = [
  {
    message: "disk_full: …",
    meaning: "A write did not fit on the disk. No acknowledged write is lost.",
    remedy:
      "free disk space outside of the data directory, or move the directory to a larger disk; then start the node",
  },
  {
    message: "internal: …I/O error…",
    pattern: /\bEIO\b|(input\/output|i\/o) error/i,
    meaning: "The disk failed while the node read or wrote.",
    remedy:
      "look for disk errors in the system log (dmesg); copy the data directory to another disk, and check the " +
      'copy with "aspen doctor --data DIR" before you start the node with it',
  },
  {
    message: "corrupt: the backup …",
    meaning: "The file is damaged, or its end is missing. Nothing was restored.",
    remedy: 'use another backup; "aspen backup verify FILE" checks one',
  },
  {
    message: "corrupt: …",
    meaning: "A file of the node is damaged or missing.",
    remedy:
      'change nothing in the data directory, and run "aspen doctor --data DIR", which prints the steps to repair it',
  },
  {
    message: "unavailable: cannot listen…EADDRINUSE…",
    meaning: "Another process uses the port.",
    remedy: 'stop that process ("ss -ltnp" names it), or give this node another port with --listen',
  },
  {
    message: "unavailable: cannot listen…",
    meaning: "This machine does not have the address, or its user may not use the port.",
    remedy: "give an address of this machine with --listen; a port alone stands for all of them",
  },
  {
    message: "conflict: …is open already…",
    meaning: "Another process uses the data directory, perhaps this node from an earlier start.",
    remedy: "stop that process, or give this node a directory of its own with --data-dir",
  },
  {
    message: "conflict: the data directory … is gone…",
    meaning: "The directory, its log or its state was removed, renamed or replaced while the node ran.",
    remedy:
      "put the directory back, and start the node; without it, replace the member or restore a backup, which loses what only that directory had",
    isSaid: true,
  },
  {
    message: "forbidden: this user may not write to …",
    meaning: "The data belongs to another user: the node once ran as that user, or root copied the files.",
    remedy: "run the node as the user that owns the files, or give them to this user: chown -R USER DIR",
    isSaid: true,
  },
  {
    message: "forbidden: …is on a read-only file system…",
    meaning: "The disk is mounted without write access. Systems do this automatically after a disk error.",
    remedy: "look for disk errors in the system log (dmesg); then mount it for writing",
    isSaid: true,
  },
  {
    message: "forbidden: …can be read by others…",
    meaning: "Other users of this machine can read a secret, and may have copied it.",
    remedy: "chmod 600 FILE; replace the cluster secret if the machine has other users",
    isSaid: true,
  },
  {
    message: "unsupported: …has format version …",
    meaning: "A later release has used the data directory.",
    remedy: "run that release, or a later one",
    isSaid: true,
  },
  {
    message: "…another cluster secret…",
    meaning: "Two nodes do not have the same secret, so they refuse each other.",
    remedy: "start both with the same --secret-file, or the new one with a ticket of aspen cluster ticket --join",
    isSaid: true,
  },
  {
    message: "…it belongs to another cluster…",
    meaning: "The nodes share a secret but are in different clusters, as after a recovery or a restored backup.",
    remedy:
      "find out which cluster has your data; a node that changes its cluster loses all of its own, so move its data " +
      "directory aside, and start it with an empty one and a join ticket",
  },
  {
    message: "…wall clocks: alarming…",
    meaning:
      "The wall clocks of two nodes differ by more than clock-drift-alert-ms. No data is at risk; tickets may expire too early or too late.",
    remedy: "check the time synchronization of both machines (timedatectl)",
  },
];

/** Finds the known failure that matches an error. @param text the whole message, with its causes */
export function knownFailureOf(text: string): KnownFailure | undefined {
  const line = text.replaceAll("\n", " ");
  return KNOWN_FAILURES.find(({ message, pattern }) => pattern?.test(line) ?? matches(message, line));
}

function matches(message: string, line: string): boolean {
  let from = 0;
  return message.split("…").every((part, position) => {
    const at = line.indexOf(part, from);
    from = at + part.length;
    return position === 0 ? at === 0 : at >= 0;
  });
}
