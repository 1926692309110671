/**
 * The union of all built-in modules, inferred from `process.getBuiltinModule`. It is `never` without the types of
 * Node.js.
 */
type NodeModule = typeof globalThis extends {
  process: { getBuiltinModule: { (id: never): infer Module; (id: string): unknown } };
}
  ? Module
  : never;

type InstanceIn<Module, Name extends string> =
  Module extends Record<Name, { prototype: infer Instance }> ? Instance : never;

/**
 * An instance of the class of Node.js with this name, or `Fallback` in a project without `@types/node`. An import from
 * `node:` would not compile there, so declarations that a page reaches use this.
 */
export type NodeInstance<Name extends string, Fallback> = [InstanceIn<NodeModule, Name>] extends [never]
  ? Fallback
  : InstanceIn<NodeModule, Name>;
