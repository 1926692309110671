import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { parseJson } from "@aspenjs/operator/internal";
import { readSmallFile, TICKET_FILE_NAME } from "@aspenjs/operator/internal/fs";
import type { NodeId } from "@aspenjs/ports";
import { isNodeId } from "@aspenjs/ports/internal";
import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, ignoreInGit, makeDirectory, replaceFile } from "@aspenjs/runtime/internal/fs";

/** The names of the files and folders by which the data directory of a node is recognised. */
export const NODE_DATA_NAMES: readonly string[] = ["identity.json", "log", "state"];

/** A node of the local cluster. Its port never changes, since the other nodes connect to it. */
export interface PlannedNode {
  readonly nodeId: NodeId;
  readonly port: number;
  /** The node's port for browsers. It changes only if another program has taken it. `cluster.json` may lack it. */
  readonly webSocketPort?: number;
}

/**
 * The data directory of `aspen up`: `cluster.json` with the IDs and ports of the nodes, `cluster.secret`, `ticket`, and a
 * data directory for each node, named after its ID.
 */
export class ClusterDirectory {
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  get secretPath(): string {
    return join(this.root, "cluster.secret");
  }

  get ticketPath(): string {
    return join(this.root, TICKET_FILE_NAME);
  }

  nodeDirectory(nodeId: NodeId): string {
    return join(this.root, String(nodeId));
  }

  nodeFilePath(nodeId: NodeId): string {
    return join(this.nodeDirectory(nodeId), "node.json");
  }

  nodeLogPath(nodeId: NodeId): string {
    return join(this.nodeDirectory(nodeId), "node.log");
  }

  async make(): Promise<void> {
    await makeDirectory(this.root);
  }

  /**
   * Makes git ignore the files of the cluster. They are listed by name instead of `*`, because `--data` may name a
   * directory that also has files of the user.
   */
  hideFromGit(): Promise<void> {
    const files = ["cluster.json", "cluster.secret", TICKET_FILE_NAME].flatMap((name) => [name, `${name}.new*`]);
    return ignoreInGit(this.root, [...files, "up.lock.*", "[1-9]/"]);
  }

  /** Whether the directory itself holds the data of a node, which was started without `aspen up`. */
  async isNodeDirectory(): Promise<boolean> {
    const names = await readdir(this.root);
    return names.some((name) => NODE_DATA_NAMES.includes(name));
  }

  /**
   * Reads the IDs and ports of the nodes from `cluster.json`, or returns `undefined` if there is no cluster yet.
   * @throws AspenError `corrupt` if the file is damaged
   */
  async readPlan(): Promise<readonly PlannedNode[] | undefined> {
    const text = await readIfPresent(this.#planPath);
    if (text === undefined) return undefined;
    const plan = parsePlan(text);
    if (plan === undefined) {
      const remedy =
        "restore it from a copy, which loses nothing, or start an empty cluster with another --data directory";
      throw new AspenError("corrupt", `${this.#planPath} is damaged; ${remedy}`);
    }
    return plan;
  }

  /**
   * Stores the IDs and ports of the nodes in `cluster.json`. It must be called before any node starts for the first
   * time.
   */
  async writePlan(plan: readonly PlannedNode[]): Promise<void> {
    const nodes = plan.map((node) => ({ ...node, nodeId: String(node.nodeId) }));
    await replaceFile(this.#planPath, `${JSON.stringify({ version: 1, nodes }, undefined, 2)}\n`);
  }

  /**
   * If `aspen cluster rotate-secret` has retired `secret`, returns the secret that the nodes use now, and stores it in
   * `cluster.secret`. Any other secret is returned unchanged, because an operator may have replaced the file.
   */
  async currentSecret(secret: ClusterSecret, nodes: readonly PlannedNode[]): Promise<ClusterSecret> {
    for (const { nodeId } of nodes) {
      const text = await readIfPresent(join(this.nodeDirectory(nodeId), "secrets.json"));
      const present = text === undefined ? undefined : successorOf(secret, text);
      if (present === undefined) continue;
      await replaceFile(this.secretPath, `${present.format()}\n`);
      return present;
    }
    return secret;
  }

  readTicket(): Promise<string | undefined> {
    return readIfPresent(this.ticketPath);
  }

  async writeTicket(ticket: string): Promise<void> {
    await replaceFile(this.ticketPath, `${ticket}\n`);
  }

  get #planPath(): string {
    return join(this.root, "cluster.json");
  }
}

async function readIfPresent(path: string): Promise<string | undefined> {
  return (await ifPresent(readSmallFile(path)))?.trim();
}

/**
 * Returns a node's current secret from the text of its `secrets.json`, if that lists `secret` as retired. A damaged
 * file is ignored here, because its node reports it.
 */
function successorOf(secret: ClusterSecret, text: string): ClusterSecret | undefined {
  const record = parseJson(text);
  if (!hasField(record, "retired") || !hasField(record, "secrets")) return undefined;
  const { retired, secrets } = record;
  if (!Array.isArray(retired) || !retired.includes(secret.name()) || !Array.isArray(secrets)) return undefined;
  const [present] = secrets as readonly unknown[];
  return typeof present === "string" ? ClusterSecret.parse(present) : undefined;
}

function parsePlan(text: string): readonly PlannedNode[] | undefined {
  const value = parseJson(text);
  if (!hasField(value, "version") || value.version !== 1 || !hasField(value, "nodes")) return undefined;
  if (!Array.isArray(value.nodes) || value.nodes.length === 0) return undefined;
  const nodes = value.nodes.map(parsePlannedNode);
  return nodes.every((node) => node !== undefined) ? nodes : undefined;
}

function parsePlannedNode(value: unknown): PlannedNode | undefined {
  if (!hasField(value, "nodeId") || !hasField(value, "port")) return undefined;
  const nodeId = Number(value.nodeId);
  if (!isNodeId(nodeId) || typeof value.port !== "number" || !Number.isInteger(value.port)) return undefined;
  if (!hasField(value, "webSocketPort")) return { nodeId, port: value.port };
  const { port, webSocketPort } = value;
  return typeof webSocketPort === "number" && Number.isInteger(webSocketPort)
    ? { nodeId, port, webSocketPort }
    : undefined;
}

function hasField<Name extends string>(value: unknown, name: Name): value is Record<Name, unknown> {
  return typeof value === "object" && value !== null && name in value;
}
