import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import type { Program } from "../program.ts";

const PARTIES = 3;
const PASSED = "barrier/a/passed/";

/** Checks a barrier: each round lets exactly its parties pass, each once, and none before the last has arrived. */
export function barrierModel({ ledger, expect, count }: ModelTools): Model {
  /** For each completed round of the barrier, the programs whose `arrive` has not returned that round yet. */
  const rounds = new Map<number, string[]>();
  const arrive = async (program: Program): Promise<boolean> => {
    const before = ledger.revision;
    const round = await program.impatiently((how) => program.co.barrier("a", { parties: PARTIES }).arrive(how));
    const parties = rounds.get(round) ?? [];
    const position = parties.indexOf(program.name);
    expect(round > before && position >= 0, `${program.name} passes in round ${round}, of which it is no party`);
    parties.splice(position, 1);
    count("passed", round);
    return true;
  };
  return {
    prefixes: [PASSED],
    situations: ["passed", "parties of several processes"],
    onCommit(changes) {
      const claims = changes.flatMap(({ after }) => after ?? []);
      if (claims.length === 0) return;
      expect(claims.length === PARTIES, `${claims.length} of ${PARTIES} parties pass`);
      const labels = claims.map((entry) => (JSON.parse(textOf(entry)) as { label: string }).label);
      if (new Set(labels).size > 1) count("parties of several processes");
      rounds.set(ledger.revision, labels);
    },
    round: (program) => program.several([1, PARTIES, PARTIES], () => arrive(program)),
  };
}
