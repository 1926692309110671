import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { fittedHelp } from "@aspenjs/operator/internal";
import { irohAddressOf } from "@aspenjs/ports/internal";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { createFile, isPresent, readTextFile } from "@aspenjs/runtime/internal/fs";
import { importIroh } from "@aspenjs/transport/internal/system";
import { InvalidArgumentError, type Command } from "commander";
import type * as Iroh from "@aspenjs/iroh";

export interface RelayCommand {
  readonly kind: "relay";
  readonly url: string;
  readonly tokenFile: string;
  readonly holePunching: boolean;
  readonly port?: number;
  readonly connectionsMax?: number;
  readonly bytesPerSecondMax?: number;
}

const TOKEN_FILE_BYTES_MAX = 65_536;

const NOTES = `
Prints the URL with its token, for --iroh. Open the port for TCP and UDP. Needs the package @number0/iroh.

Examples:
  aspen-node relay http://127.0.0.1:7700 --no-hole-punching  # for this machine only, until Ctrl-C`;

export function addRelayCommand(program: Command, choose: (command: RelayCommand) => void): void {
  program
    .command("relay")
    .description("connect nodes and clients behind routers, without any data or secret of a cluster")
    .argument("<url>", "where others reach this machine, such as http://relay.example.org:7700")
    .option("--token-file <path>", "file with the token for admission; created if missing", "relay.token")
    .option("--port <port>", "port to listen on, behind a proxy (default: that of the URL)", parseCount)
    .option("--connections-max <count>", "maximum nodes and clients (default: 1000)", parseCount)
    .option("--bytes-per-second-max <bytes>", "maximum rate of each (default: 8388608)", parseCount)
    .option("--no-hole-punching", "do without UDP and @number0/iroh; links between routers then stay relayed")
    .addHelpText("after", fittedHelp(NOTES))
    .action((url: string, options: Omit<RelayCommand, "kind" | "url">) => choose({ ...options, kind: "relay", url }));
}

/** Runs a relay until the process gets SIGINT or SIGTERM. */
export async function runRelay(command: RelayCommand, logger: Logger): Promise<void> {
  irohAddressOf(command.url);
  const { protocol, host, hostname, port, username } = new URL(command.url);
  if (username !== "") {
    throw new AspenError("invalid_request", "give the URL without a token, and the token in --token-file");
  }
  if (protocol === "https:" && command.port === undefined) {
    throw new AspenError("invalid_request", "for https, let a proxy do TLS, and give the port behind it with --port");
  }
  const { startRelay } = (await importIroh()) as typeof Iroh;
  if (!(await isPresent(command.tokenFile))) {
    await createFile(command.tokenFile, `${randomBytes(16).toString("base64url")}\n`);
  }
  const refusal = (problem: string): Error => new AspenError("invalid_request", problem);
  const token = (await readTextFile(command.tokenFile, TOKEN_FILE_BYTES_MAX, refusal)).trim();
  const url = `${protocol}//${token}@${host}`;
  irohAddressOf(url);
  const local = { host: /^127[\d.]+$/.test(hostname) ? hostname : undefined, port: Number(port || 80) };
  const relay = await startRelay({ ...local, ...command, token, logger });
  const stopped = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
  process.stdout.write(`${url}\n`);
  await stopped;
  await relay.close();
}

function parseCount(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Use an integer above 0.");
}
