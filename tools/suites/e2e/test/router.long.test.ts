import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { NodeId } from "@aspenjs/ports";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { NetworkNamespaces, namespaceProblem } from "../src/network-namespaces.ts";

const ROUTER: NodeId = 1;
const INSIDE: NodeId = 2;
const OUTSIDE: NodeId = 3;
/** A public address by its number, which exists only in these namespaces. */
const ROUTER_OUTSIDE = "5.5.5.1";
const OUTSIDE_HOST = "5.5.5.3";
const PORT = 7_600;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`routers skipped: ${problem}`);

/** A program in a namespace, and the lines that it has printed. */
class Program {
  readonly lines: string[] = [];
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #onLine: () => void = () => {};

  constructor(wrapper: readonly string[], name: string, words: readonly string[]) {
    const script = fileURLToPath(new URL(`programs/${name}.ts`, import.meta.url));
    const command = [...wrapper, process.execPath, "--conditions=@aspenjs/source", script, ...words];
    this.#child = spawn(command[0] ?? "", command.slice(1), { stdio: ["pipe", "pipe", "inherit"] });
    this.#exited = once(this.#child, "exit");
    if (this.#child.stdout === null) throw new Error("the program's output is read");
    createInterface(this.#child.stdout).on("line", (line) => {
      this.lines.push(line);
      this.#onLine();
    });
  }

  /** The first line that matches, past or future. */
  async line(pattern: RegExp): Promise<string> {
    for (;;) {
      const found = this.lines.find((line) => pattern.test(line));
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => (this.#onLine = resolve));
    }
  }

  /** Closes its standard input. @returns how it exited */
  end(): Promise<unknown> {
    this.#child.stdin?.end();
    return this.#exited;
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#exited;
  }
}

describe.skipIf(problem !== undefined)("an endpoint behind a router", { timeout: 120_000 }, () => {
  let network: NetworkNamespaces;
  let router: Program;
  const programs: Program[] = [];

  function start(nodeId: NodeId, name: string, ...words: readonly string[]): Program {
    const program = new Program(network.wrapper(nodeId), name, words);
    programs.push(program);
    return program;
  }

  const startEndpoint = (nodeId: NodeId, orders: object): Program =>
    start(nodeId, "endpoint-host", JSON.stringify(orders));

  function addresses(nodeId: NodeId, ...words: readonly string[]): void {
    const [, ...inNamespace] = network.wrapper(nodeId);
    execFileSync("ip", [...inNamespace, "ip", "address", ...words, "dev", "eth0"]);
  }

  beforeEach(async () => {
    network = new NetworkNamespaces([ROUTER, INSIDE, OUTSIDE]);
    addresses(ROUTER, "add", `${ROUTER_OUTSIDE}/24`);
    addresses(OUTSIDE, "delete", `${network.host(OUTSIDE)}/24`);
    addresses(OUTSIDE, "add", `${OUTSIDE_HOST}/24`);
    router = start(ROUTER, "home-router", network.host(ROUTER), ROUTER_OUTSIDE);
    await router.line(/ready/);
  });

  afterEach(async () => {
    await Promise.all(programs.splice(0).map((program) => program.kill()));
    network.close();
  });

  const listen = [`/ip4/0.0.0.0/tcp/${PORT}`];

  test("gets a port forwarded, is reached there, and releases the port", async () => {
    const inside = startEndpoint(INSIDE, { listen, isPortMapped: true });
    const told = await inside.line(new RegExp(`/ip4/${ROUTER_OUTSIDE}/`));
    const address = told.split(" ").find((word) => word.includes(ROUTER_OUTSIDE)) ?? "";
    const outside = startEndpoint(OUTSIDE, { listen, dial: address });
    expect(await outside.line(/reached/)).toBe(`reached ${address.split("/").at(-1)}`);
    // No peer has confirmed the public address from outside; it is announced all the same.
    expect(await outside.line(/addresses/)).toContain(`/ip4/${OUTSIDE_HOST}/tcp/${PORT}/`);
    expect(await inside.end()).toEqual([0, null]);
    await router.line(new RegExp(`closed ${PORT}`));
  });
});
