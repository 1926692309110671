import type { Type } from "@nestjs/common";
import { ContextIdFactory, ModuleRef, type ModulesContainer } from "@nestjs/core";
import type { JobRef } from "./injection.ts";
import { definitionOf, type ProcessorDefinition } from "./processor.ts";

/** A provider whose class has `@Processor`. */
export interface FoundProcessor extends ProcessorDefinition {
  readonly type: Type;
  readonly source:
    | { readonly kind: "singleton"; readonly instance: object }
    | { readonly kind: "scoped"; readonly create: (job: JobRef) => Promise<object> };
}

export function findProcessors(modules: ModulesContainer): FoundProcessor[] {
  // The key of a singleton is its instance, so that it gets one worker although several tokens provide it.
  const found = new Map<object, FoundProcessor>();
  for (const module of modules.values()) {
    for (const [token, provider] of [...module.providers, ...module.controllers]) {
      const instance = provider.instance as object | undefined;
      // Only the instance tells the class of a value or of a factory's result.
      const type = (provider.metatype && !provider.inject ? provider.metatype : instance?.constructor) as Type;
      const definition = typeof type === "function" && !provider.isAlias ? definitionOf(type) : undefined;
      if (definition === undefined) continue;
      if (instance !== undefined && provider.isDependencyTreeStatic() && !provider.isTransient) {
        found.set(instance, { ...definition, type, source: { kind: "singleton", instance } });
        continue;
      }
      const moduleRef = module.getProviderByKey<ModuleRef>(ModuleRef).instance;
      const create = (job: JobRef): Promise<object> => {
        const contextId = ContextIdFactory.create();
        moduleRef.registerRequestByContextId(job, contextId);
        return moduleRef.resolve(token, contextId);
      };
      found.set(provider, { ...definition, type, source: { kind: "scoped", create } });
    }
  }
  return [...found.values()];
}
