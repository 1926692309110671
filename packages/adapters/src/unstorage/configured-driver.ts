import { wrongCall } from "@aspenjs/kv/internal";
import type { AdapterClient } from "../client.ts";
import { importAspen } from "../import-aspen.ts";
import { aspenDriver, type AspenDriver, type DriverOptions } from "./driver.ts";

const EXAMPLE = '{ driver: "aspen/adapters/unstorage", directory: "data", shared: true }';

/** The options of the driver, and either those of `open` or those of `connect`. */
export interface ConfiguredDriverOptions extends DriverOptions {
  /** Runs a node in this directory. Without it, the driver connects to a cluster. */
  readonly directory?: string | undefined;
  /** Lets several processes open the directory, such as a development server and its workers. */
  readonly shared?: boolean | undefined;
  /** The ticket of the cluster. Default: that of `connect()`, such as the variable `ASPEN_TICKET` at the first use. */
  readonly ticket?: string | undefined;
  readonly [option: string]: unknown;
}

type OwnClient = AdapterClient & { close(): Promise<void> };

/**
 * A driver with a client of its own, for hosts that name drivers in their configuration. The client starts at the first use, and
 * does not keep a build alive. `dispose` closes it.
 * @example
 * storage: { data: { driver: "aspen/adapters/unstorage", directory: "data", shared: true } }
 */
export function configuredDriver(
  options: ConfiguredDriverOptions = {},
): Omit<AspenDriver, "dispose"> & { dispose(): Promise<void> } {
  if (typeof options !== "object" || options === null || typeof options.namespace === "function") {
    throw wrongCall("this driver takes options; for a client, use aspenDriver(client)", EXAMPLE);
  }
  // Nitro passes its whole entry, with the name of this module.
  const { driver: _name, namespace, ttl, consistency, onError, ...clientOptions } = options;
  let client: Promise<OwnClient> | undefined;
  const driver = aspenDriver(() => (client = createClient(clientOptions)), {
    namespace,
    ttl,
    consistency,
    onError,
  } as DriverOptions);
  const dispose = async (): Promise<void> => {
    driver.dispose();
    // The calls of the driver have reported a client that could not be made.
    await (await client?.catch(() => undefined))?.close();
  };
  return { ...driver, dispose };
}

async function createClient({ directory, ...options }: ConfiguredDriverOptions): Promise<OwnClient> {
  const { connectLazily, openLazily } = await importAspen("the driver", "aspenDriver");
  return directory === undefined ? connectLazily(options) : openLazily({ ...options, directory });
}
