/**
 * Helps users who type the commands of other stores, such as etcdctl or redis-cli. Some of those commands work here
 * too, and the others are answered with Aspen's equivalent.
 */
/** The subcommands of `kv`, which also work without the word `kv`, as in `aspen get KEY`. */
export const KV_COMMANDS: ReadonlySet<string> = new Set([
  "get",
  "put",
  "set",
  "del",
  "rm",
  "delete",
  "scan",
  "ls",
  "list",
  "keys",
  "cas",
  "txn",
  "watch",
  "history",
  "import",
  "export",
]);

/** Global options that are followed by a value. */
const OPTIONS_WITH_VALUE: ReadonlySet<string> = new Set([
  "-o",
  "--output",
  "--ticket",
  "--ticket-file",
  "--endpoint",
  "--deadline",
]);

const STATUS = "aspen cluster status";
const MEMBERS = "aspen cluster members";
const HEALTH = "aspen health --cluster";
const CREATE = "aspen kv cas KEY --expect-absent --value VALUE";
const COMPACTION = 'the cluster compacts its log by itself; "aspen-node compact" shrinks the files of a stopped node';
const ACCESS = "aspen cluster ticket --access read --prefix PREFIX";
const SERVICE = 'aspen up, for a cluster on this machine; "aspen-node" is the service';

const ANSWERS: Readonly<Record<string, string>> = {
  // The commands of etcdctl.
  alarm: HEALTH,
  auth: ACCESS,
  compact: COMPACTION,
  compaction: COMPACTION,
  defrag: COMPACTION,
  endpoint: STATUS,
  "endpoint health": HEALTH,
  member: MEMBERS,
  "member add": "aspen cluster add-learner",
  "member promote": "aspen cluster promote",
  "member remove": "aspen cluster remove",
  members: MEMBERS,
  "move-leader": "aspen cluster transfer-leader",
  role: ACCESS,
  snapshot: "aspen cluster backup FILE",
  user: ACCESS,
  version: "aspen --version",
  // The commands of consul and nats.
  agent: SERVICE,
  "kv add": "aspen kv put BUCKET/KEY VALUE: a bucket is the first part of the keys",
  "kv create": CREATE,
  "kv purge": "aspen kv del KEY",
  "kv update": "aspen kv cas KEY --expect-revision N --value VALUE",
  operator: MEMBERS,
  server: SERVICE,
  start: SERVICE,
  // The commands of redis-cli.
  dbsize: "aspen kv scan --count",
  decr: "aspen kv cas KEY --expect VALUE --value NEW",
  exists: "aspen kv get KEY, which exits with 3 if the key does not exist",
  expire: "aspen kv put KEY VALUE --ttl 60s",
  flushall: "aspen kv del --all",
  flushdb: "aspen kv del --all",
  incr: "aspen kv cas KEY --expect VALUE --value NEW",
  info: STATUS,
  mget: "aspen kv get KEY…",
  mset: "aspen kv txn",
  ping: "aspen health",
  psubscribe: "aspen kv watch --prefix PREFIX",
  setex: "aspen kv put KEY VALUE --ttl 60s",
  setnx: CREATE,
  subscribe: "aspen kv watch KEY",
  ttl: "aspen lease ttl ID",
  // The commands of kubectl.
  apply: "aspen kv import FILE",
  "cluster-info": STATUS,
  create: CREATE,
  describe: "aspen kv get KEY -o json",
  logs: "aspen log tail",
  nodes: "aspen cluster nodes",
  status: STATUS,
};

const OPTION_ANSWERS: Readonly<Record<string, string>> = {
  "--count-only": '"aspen kv scan PREFIX --count"',
  "--endpoints": "--endpoint, or nothing: the ticket has the addresses",
  "--from-key": '"aspen kv scan --start KEY"',
  "--print-value-only": "-o raw",
  "--recurse": "--prefix",
  "--write-out": "-o",
  "-detailed": "-o json",
  "-keys": "--keys-only",
  "-recurse": "--prefix",
  "-w": "-o",
};

/** Returns the words before `--` that are neither options nor values of global options, each with its position. */
function operandsOf(words: readonly string[]): readonly (readonly [string, number])[] {
  const operands: (readonly [string, number])[] = [];
  for (let position = 0; position < words.length; position += 1) {
    const word = words[position] ?? "";
    if (word === "--") break;
    if (OPTIONS_WITH_VALUE.has(word)) position += 1;
    else if (!word.startsWith("-")) operands.push([word, position]);
  }
  return operands;
}

/** The first word that is not an option or its value. */
export function commandNameOf(words: readonly string[]): string | undefined {
  return operandsOf(words)[0]?.[0];
}

/** Inserts the word `kv` where the user has left it out, so that `aspen get` becomes `aspen kv get`. */
export function completeWords(words: readonly string[]): readonly string[] {
  const [name, position] = operandsOf(words)[0] ?? ["", 0];
  return KV_COMMANDS.has(name) ? [...words.slice(0, position), "kv", ...words.slice(position)] : words;
}

/**
 * Returns Aspen's equivalent of another store's command, if one is known. `group` is the command under which the
 * unknown `name` was typed, such as `kv`, or is empty.
 */
export function answerUnknownCommand(group: string, name: string, words: readonly string[]): string | undefined {
  const names = operandsOf(words).map(([word]) => word.toLowerCase());
  const next = names[names.indexOf(name.toLowerCase()) + 1];
  const path = group === "" ? name.toLowerCase() : `${group} ${name.toLowerCase()}`;
  return ANSWERS[`${path} ${next}`] ?? ANSWERS[path];
}

export function answerUnknownOption(option: string): string | undefined {
  return OPTION_ANSWERS[option];
}
