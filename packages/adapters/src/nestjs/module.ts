import type { AspenClient } from "@aspenjs/embedded";
import { wrongCall } from "@aspenjs/kv/internal";
import type { DynamicModule, FactoryProvider, Provider } from "@nestjs/common";
import { ASPEN_CLIENT, assertQueueName, getQueueToken } from "./injection.ts";
import { NEST_MODULES_PROVIDER, NestModules } from "./internals.ts";
import { endModules, Lifecycle } from "./lifecycle.ts";
import { ModuleClient } from "./module-client.ts";
import {
  assertAsyncOptions,
  checkRootOptions,
  QUEUE_EXAMPLE,
  ROOT_EXAMPLE,
  type AspenModuleOptions,
  type AsyncOptions,
  type RegisterQueueOptions,
} from "./options.ts";
import { declarationToken, QueueRegistry } from "./queues.ts";
import { AspenWorkers, ModuleWorkers } from "./workers.ts";

const OPTIONS = "AspenModuleOptions";
const ROOT_ASYNC_EXAMPLE =
  "AspenModule.forRootAsync({ inject: [Config], useFactory: (config) => ({ open: { directory: config.directory } }) })";
const QUEUE_ASYNC_EXAMPLE =
  'AspenModule.registerQueueAsync({ name: "mails", inject: [Config], useFactory: (config) => ({ attempts: config.attempts }) })';

const ROOT_PROVIDERS: readonly Provider[] = [
  NEST_MODULES_PROVIDER,
  { provide: ModuleClient, inject: [OPTIONS], useFactory: (options: AspenModuleOptions) => new ModuleClient(options) },
  { provide: ASPEN_CLIENT, inject: [ModuleClient], useFactory: (client: ModuleClient) => client.open() },
  {
    provide: QueueRegistry,
    inject: [ASPEN_CLIENT, NestModules, OPTIONS],
    useFactory: (client: AspenClient, modules: NestModules, options: AspenModuleOptions) =>
      new QueueRegistry(client, modules, options.defaultQueueOptions),
  },
  {
    provide: AspenWorkers,
    inject: [NestModules, QueueRegistry],
    useFactory: (modules: NestModules, queues: QueueRegistry) => new ModuleWorkers(modules, queues),
  },
  {
    provide: Lifecycle,
    inject: [OPTIONS, ASPEN_CLIENT, ModuleClient, AspenWorkers],
    useFactory: (options: AspenModuleOptions, client: AspenClient, own: ModuleClient, workers: ModuleWorkers) =>
      new Lifecycle(options, client, own, workers),
  },
];

let moduleCount = 0;

/**
 * Provides the client and queues, and runs the processors. At a shutdown, running jobs finish before any provider is
 * destroyed, and the client closes last.
 * @example
 * imports: [AspenModule.forRoot({ open: { directory: "data" } }), AspenModule.registerQueue({ name: "mails" })]
 */
export class AspenModule {
  /** Provides the client to all modules. Import it once. The application starts when the cluster has responded. */
  static forRoot(options: AspenModuleOptions): DynamicModule {
    return rootModule({ useFactory: () => options });
  }

  /** Like `forRoot`, with options from other providers. */
  static forRootAsync(options: AsyncOptions<AspenModuleOptions>): DynamicModule {
    return rootModule(options);
  }

  /** Provides queues to the importing module. A name alone stands for the options that another call gives that queue. */
  static registerQueue(...queues: (RegisterQueueOptions & { readonly name: string })[]): DynamicModule {
    for (const queue of queues) assertQueueName(queue?.name, QUEUE_EXAMPLE);
    const factories = queues.map(({ name, ...options }) => ({ name, useFactory: () => options }));
    const declarations = queues.map(({ name, ...useValue }) => ({ provide: declarationToken(name), useValue }));
    return queueModule(factories, declarations);
  }

  /** Like `registerQueue`, with options from other providers. */
  static registerQueueAsync(
    ...queues: (AsyncOptions<RegisterQueueOptions> & { readonly name: string })[]
  ): DynamicModule {
    for (const queue of queues) assertQueueName(queue?.name, QUEUE_ASYNC_EXAMPLE);
    return queueModule(queues, []);
  }
}

// These functions are outside the class, because the bundler renames a class that refers to itself, and Nest prints that name.
function rootModule(options: AsyncOptions<AspenModuleOptions>): DynamicModule {
  assertAsyncOptions(options, ROOT_ASYNC_EXAMPLE);
  const { imports = [], inject = [] } = options;
  const useFactory = async (modules: NestModules, ...injected: unknown[]): Promise<AspenModuleOptions> => {
    assertOneRoot(modules);
    return checkRootOptions(await options.useFactory(...injected));
  };
  return {
    module: AspenModule,
    global: true,
    imports: [...imports, ...endModules()],
    providers: [{ provide: OPTIONS, inject: [NestModules, ...inject], useFactory }, ...ROOT_PROVIDERS, uniqueMark()],
    exports: [ASPEN_CLIENT, AspenWorkers, QueueRegistry, Lifecycle, NestModules],
  };
}

function queueModule(
  queues: Parameters<typeof AspenModule.registerQueueAsync>,
  declarations: readonly Provider[],
): DynamicModule {
  const providers = queues.map(({ name, ...options }) => queueProvider(name, options));
  return {
    module: AspenModule,
    imports: queues.flatMap(({ imports = [] }) => imports),
    providers: [...providers, ...declarations, uniqueMark()],
    exports: providers.map(({ provide }) => provide),
  };
}

function queueProvider(name: string, options: AsyncOptions<RegisterQueueOptions>): FactoryProvider {
  assertAsyncOptions(options, QUEUE_ASYNC_EXAMPLE);
  return {
    provide: getQueueToken(name),
    inject: [{ token: QueueRegistry, optional: true }, ...(options.inject ?? [])],
    useFactory: async (registry: QueueRegistry | undefined, ...injected: unknown[]) => {
      if (registry !== undefined) return registry.register(name, await options.useFactory(...injected)).queue;
      throw wrongCall(
        `the queue ${JSON.stringify(name)} has no client; import forRoot in the root module`,
        ROOT_EXAMPLE,
      );
    },
  };
}

function assertOneRoot(modules: NestModules): void {
  if (modules.valuesOf(OPTIONS).length === 1) return;
  throw wrongCall(
    "AspenModule.forRoot is imported more than once; keep one import, and override the client in tests",
    "overrideProvider(ASPEN_CLIENT).useValue(await openMemory())",
  );
}

/** Nest 10 merges modules whose definitions print alike, which would drop the options that a factory holds. */
function uniqueMark(): Provider {
  moduleCount += 1;
  return { provide: "AspenModuleNumber", useValue: moduleCount };
}
