import { unreachable } from "@aspenjs/runtime/internal";
import { formatDuration, parseDuration, UsageError } from "@aspenjs/operator/internal";
import type { SecretRotation, SecretRotationStatus } from "@aspenjs/protocol";
import { Option } from "commander";
import { argParser } from "../../../arguments/arg-parser.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import type { Report } from "../../../output/report.ts";
import { formatFields } from "../../../output/table.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { printTicket } from "./ticket.ts";
import type { ClusterClient } from "../../../terminal/host.ts";

interface RotateSecretOptions {
  readonly status?: boolean;
  readonly finish?: boolean;
  readonly finishAfter?: number;
  readonly force?: boolean;
}

const NOT_ENDED =
  "A rotation does not end the tickets of documents, nor client tickets that were issued since it began.\n" +
  '"aspen doc revoke" and "aspen cluster ticket --revoke" end those.';

const NEXT_STEPS = `The cluster accepts both secrets now. Replace the client, blob and join tickets of the old secret, then retire it:
  aspen cluster ticket --access admin    issues a new admin ticket; issue one for every client, too
  aspen cluster rotate-secret --finish   retires the old secret; run it with the new admin ticket
${NOT_ENDED}`;

const RETIRED = `The old secret is retired, along with its client, blob and join tickets.\n${NOT_ENDED}`;

export function clusterRotateSecretCommand(): AspenCommand {
  return new AspenCommand("rotate-secret")
    .summary("replace the cluster secret without downtime")
    .description(
      "Sends a new cluster secret to every member, and waits until all members have stored it. From then on the cluster\n" +
        "issues tickets with the new secret and accepts both, until --finish retires the old secret and the client, blob\n" +
        `and join tickets made with it. The command can be interrupted and run again at any time.\n\n${NOT_ENDED}`,
    )
    .addOption(
      new Option("--status", "show the progress without changing anything").conflicts([
        "finish",
        "finishAfter",
        "force",
      ]),
    )
    .option("--finish", "retire the old secret")
    .addOption(
      new Option(
        "--finish-after <duration>",
        "rotate in one run: print a new admin ticket, wait this long while clients get new tickets, then retire the old secret",
      )
        .argParser(argParser(parseDuration))
        .conflicts(["finish", "force"]),
    )
    .option("--force", "do not wait for members without the new secret; a quorum must have it")
    .examples(
      ["aspen cluster rotate-secret --finish-after 10m > new.ticket", "or step by step:"],
      "aspen cluster rotate-secret",
      "aspen cluster ticket --access admin > new.ticket",
      "aspen cluster rotate-secret --finish --ticket-file new.ticket",
    )
    .run((invocation, options: RotateSecretOptions) => {
      const { finishAfter } = options;
      if (finishAfter !== undefined) return rotateInOneRun(invocation, finishAfter);
      return invocation.withClient((client) => takeStep(invocation, client, options));
    });
}

async function takeStep(
  invocation: Invocation,
  client: ClusterClient,
  options: RotateSecretOptions,
): Promise<ExitCode> {
  const before = await client.rotateSecret({ step: "look" });
  const { phase, current: secretName } = before.rotation;
  const isForced = options.force === true;
  if (options.status === true) return printStatus(invocation, before);
  if (options.finish === true) {
    if (phase === "settled") return printStatus(invocation, before);
    const step = isForced ? "finishAnyway" : "finish";
    const exitCode = await printStatus(invocation, await client.rotateSecret({ step, secretName }));
    invocation.hint(RETIRED);
    return exitCode;
  }
  if (isForced) {
    if (phase === "settled") {
      throw new UsageError("--force requires --finish, or a rotation that is waiting for members; none is in progress");
    }
    return printStatus(invocation, await client.rotateSecret({ step: "beginAnyway", secretName }));
  }
  const shared = await shareNewSecret(invocation, client, secretName);
  return shared === undefined ? EXIT_CODES.unavailable : printStatus(invocation, shared);
}

/**
 * Rotates the secret in one run: shares the new secret, prints a new admin ticket, waits `clientsMs` for the clients to
 * get new tickets, and retires the old secret. The last step uses the printed ticket, so the user is sure to keep
 * access. If the command is interrupted before that step, the old secret stays valid.
 */
async function rotateInOneRun(invocation: Invocation, clientsMs: number): Promise<ExitCode> {
  if (clientsMs > limits.rotationClientsMsMax) {
    throw new UsageError("--finish-after must not exceed 7d; for more time, run --finish later");
  }
  const begun = await invocation.withClient(async (client) => {
    const { current } = (await client.rotateSecret({ step: "look" })).rotation;
    if ((await shareNewSecret(invocation, client, current)) === undefined) return undefined;
    return { secretName: current, ticket: await client.issueTicket({ access: "admin" }) };
  });
  if (begun === undefined) return EXIT_CODES.unavailable;
  const { secretName, ticket } = begun;
  await printTicket(invocation, ticket);
  invocation.hint(
    `Both secrets are valid for ${formatDuration(clientsMs)}. ` +
      'Replace the client, blob and join tickets within this time; issue new ones with "aspen cluster ticket".',
  );
  if (!(await waitForClients(invocation, clientsMs))) return EXIT_CODES.unavailable;
  return invocation.withTicket(ticket, invocation.options.endpoint, async (client) => {
    // A node that joined in the meantime needs the new secret, too.
    const poll = () => client.rotateSecret({ step: "look" });
    const held = await pollStatus(invocation, poll, ({ missing }) => missing.length === 0);
    if (held === undefined) return EXIT_CODES.unavailable;
    await client.rotateSecret({ step: "finish", secretName });
    invocation.hint(RETIRED);
    return EXIT_CODES.ok;
  });
}

/** Gives the clients time to get new tickets. Returns false if the user has interrupted the wait. */
async function waitForClients(invocation: Invocation, durationMs: number): Promise<boolean> {
  const { host } = invocation;
  using interruption = watchForInterruption(host);
  await host.wait(durationMs, interruption.signal);
  if (!interruption.signal.aborted) return true;
  invocation.hint(
    "Interrupted: the cluster still accepts both secrets. Run --finish with the new ticket to retire the old.",
  );
  return false;
}

/**
 * Asks the cluster to begin the rotation until every member has the new secret. The request is repeated because the
 * leader that generated the secret may fail before the others have it.
 * @returns `undefined` if the user has interrupted the wait
 */
function shareNewSecret(
  invocation: Invocation,
  client: ClusterClient,
  secretName: string,
): Promise<SecretRotationStatus | undefined> {
  const begin = () => client.rotateSecret({ step: "begin", secretName });
  return pollStatus(invocation, begin, ({ rotation }) => rotation.phase !== "offered");
}

/**
 * Repeats the request until `isDone`, and prints which members still lack the new secret.
 * @returns `undefined` if the user has interrupted the wait
 */
async function pollStatus(
  invocation: Invocation,
  request: () => Promise<SecretRotationStatus>,
  isDone: (status: SecretRotationStatus) => boolean,
): Promise<SecretRotationStatus | undefined> {
  const { host } = invocation;
  using interruption = watchForInterruption(host);
  let lastText = "";
  for (;;) {
    const status = await request();
    if (isDone(status)) return status;
    const text = waitingText(status);
    if (text !== lastText) invocation.hint(text);
    lastText = text;
    await host.wait(limits.rotationPollMs, interruption.signal);
    if (interruption.signal.aborted) {
      invocation.hint("Interrupted: the cluster continues the rotation. Run the command again to see its progress.");
      return undefined;
    }
  }
}

function waitingText({ missing }: SecretRotationStatus): string {
  if (missing.length === 0) return "every member holds the new secret";
  return `waiting for ${missing.length === 1 ? "node" : "nodes"} ${missing.join(", ")} to hold the new secret`;
}

async function printStatus(invocation: Invocation, status: SecretRotationStatus): Promise<ExitCode> {
  await invocation.print(rotationReport(status));
  if (status.rotation.phase === "shared") invocation.hint(NEXT_STEPS);
  return EXIT_CODES.ok;
}

/** Reports the state of the rotation. Secrets appear only by their names, and are never printed. */
function rotationReport({ rotation, missing }: SecretRotationStatus): Report {
  const { phase, current, retired } = rotation;
  const next = rotation.phase === "settled" ? undefined : rotation.next;
  const missingIds = missing.map(String);
  const fields: [string, string][] = [
    ["phase", `${phase}: ${phaseText(rotation)}`],
    ["secret", current],
  ];
  if (next !== undefined) fields.push(["next", next], ["missing", missingIds.join(" ") || "-"]);
  return {
    json: { phase, current, next: next ?? null, missing: missingIds, retired },
    table: ({ style }) => formatFields(fields, style),
    raw: () => `${phase}\n`,
  };
}

function phaseText({ phase }: SecretRotation): string {
  switch (phase) {
    case "settled":
      return "the cluster has one secret";
    case "offered":
      return "members are receiving the new secret";
    case "shared":
      return "both secrets are accepted, new tickets use the new one";
    default:
      return unreachable(phase);
  }
}
