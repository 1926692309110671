/**
 * Vitest runs this before each test file. Without a seed, fast-check would draw its own from the clock. A property that
 * names a seed keeps it.
 */
import * as fc from "fast-check";
import { searchSeed } from "./search.ts";

fc.configureGlobal({ seed: searchSeed });
