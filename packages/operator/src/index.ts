/** This package is internal to the programs of Aspen. All names of this entry are deprecated. */
export * from "./deprecated.ts";
