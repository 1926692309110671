/** Users of the example's service, who remember what it has acknowledged. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Platform, Pod } from "./platform.ts";

const KINDS = {
  small: { length: 0, pauseMs: 200 },
  /** A value above 1 MiB is not in the log, so a hand-over has to move it. */
  large: { length: 1_100_000, pauseMs: 4_000 },
};
type Kind = keyof typeof KINDS;

const READS_AT_ONCE = 8;
const valueOf = (name: string): string => name.padEnd(KINDS[name.split("-")[0] as Kind].length, name);

export class Load {
  readonly acknowledged: string[] = [];
  readonly #platform: Platform;
  readonly #stopping = new AbortController();
  readonly #writers: Promise<void>[];
  #count = 0;

  constructor(platform: Platform) {
    this.#platform = platform;
    this.#writers = [this.#keepWriting("small"), this.#keepWriting("large")];
  }

  /** @returns whether the pod has acknowledged a new value */
  async write(kind: Kind, { id, url }: Pod): Promise<boolean> {
    const name = `${kind}-${(this.#count += 1)}`;
    const request = { method: "PUT", body: valueOf(name), signal: AbortSignal.timeout(15_000) };
    const outcome = await fetch(`${url}/values/${name}`, request)
      .then(async (response) => (response.ok ? "acknowledged" : await response.text()))
      .catch(String);
    if (outcome === "acknowledged") this.acknowledged.push(name);
    else this.#platform.note(`pod ${id} has not acknowledged ${name}: ${outcome}`);
    return outcome === "acknowledged";
  }

  /** @returns those of the names whose value the pod does not return */
  async missingAt({ id, url }: Pod, names: readonly string[]): Promise<string[]> {
    const [waiting, missing] = [[...names], [] as string[]];
    const read = async (): Promise<void> => {
      for (let name = waiting.pop(); name !== undefined; name = waiting.pop()) {
        const text = await fetch(`${url}/values/${name}`, { signal: AbortSignal.timeout(30_000) })
          .then((response) => response.text())
          .catch(String);
        if (text === valueOf(name)) continue;
        this.#platform.note(`pod ${id} does not return ${name}: ${text.slice(0, 300)}`);
        // Without a majority, each further read would wait for its deadline.
        missing.push(name, ...waiting.splice(0));
      }
    };
    await Promise.all(Array.from({ length: READS_AT_ONCE }, read));
    return missing;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#writers);
  }

  async #keepWriting(kind: Kind): Promise<void> {
    for (let turn = 0; !this.#stopping.signal.aborted; turn += 1) {
      const { ready } = this.#platform;
      const pod = ready[turn % ready.length];
      if (pod !== undefined) await this.write(kind, pod);
      // Each new instance fetches all data. At a steady rate, every step on a slow machine would take longer than the last.
      await sleep(KINDS[kind].pauseMs * (1 + this.acknowledged.length / 200));
    }
  }
}
