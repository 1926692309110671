/**
 * The share of each layer, in CPU µs of the three nodes' threads, in one put by one caller at a follower. A layer is the
 * start of a file's name, without `packages/` and `src/`, or one of the places outside Aspen that `layers.ts` names. The
 * budgets are aims, which add up to twice the floor of `pnpm bench instances` on a machine where that takes 625 µs.
 */
export const BUDGETS_US: Readonly<Record<string, number>> = {
  "raft/core": 70,
  "raft/node": 70,
  "raft/wire": 20,
  cluster: 90,
  "state-machine": 70,
  "kv-rules": 15,
  "log-store": 60,
  transport: 60,
  protocol: 30,
  codec: 40,
  kv: 10,
  "store-kit": 5,
  runtime: 40,
  "Node.js: JavaScript": 150,
  "Node.js: native code and system calls": 450,
  "garbage collector": 30,
  WebAssembly: 20,
  other: 20,
};
