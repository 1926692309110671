import type { AspenClient } from "@aspenjs/embedded";
import { importAspen } from "../import-aspen.ts";
import { nestLogger } from "./logger.ts";
import type { AspenModuleOptions } from "./options.ts";

/** Opens and closes the client of an application. If a test overrides the client's provider, it does neither. */
export class ModuleClient {
  readonly #options: AspenModuleOptions;
  #client: AspenClient | undefined;

  constructor(options: AspenModuleOptions) {
    this.#options = options;
  }

  async open(): Promise<AspenClient> {
    this.#client = this.#options.client ?? (await startClient(this.#options));
    return this.#client;
  }

  /** Whether the client ends with the application. */
  get isOwned(): boolean {
    return this.#client !== undefined && (this.#options.closeClient ?? this.#options.client === undefined);
  }

  async close(): Promise<void> {
    if (this.isOwned) await this.#client?.close();
  }
}

/** Nest calls no hook after a failed bootstrap. The client is a lazy one, so that it then lets the process end. */
async function startClient({ open, connect }: AspenModuleOptions): Promise<AspenClient> {
  const { connectLazily, openLazily } = await importAspen("the module", "AspenModule.forRoot");
  const client =
    open === undefined
      ? connectLazily({ ...connect, logger: connect?.logger ?? nestLogger() })
      : openLazily({ ...open, logger: open.logger ?? nestLogger() });
  try {
    await client.ready();
    return client;
  } catch (error) {
    await client.close();
    throw error;
  }
}
