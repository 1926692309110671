import { vi } from "vitest";

type AnyFunction = (...given: never[]) => unknown;

/** `vi.fn` for fakes of a few methods of a part, which have no type of their own. */
export const mockFunction = (implementation?: AnyFunction) => vi.fn<AnyFunction>(implementation);
