import type { NestModules, Provided } from "./internals.ts";
import { definitionOf, type ProcessorDefinition } from "./processor.ts";

/** A provider whose class has `@Processor`. */
export type FoundProcessor = Provided & ProcessorDefinition;

export function findProcessors(modules: NestModules): FoundProcessor[] {
  return modules.list().flatMap((provided) => {
    const definition = definitionOf(provided.type);
    return definition === undefined ? [] : { ...provided, ...definition };
  });
}
