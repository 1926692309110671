/**
 * Measures each side once in each round, so that a change of the machine's speed affects all sides alike.
 * @param order with `alternating`, every other round runs backwards, so that no side is always the first
 * @returns the figures of each side
 */
export async function inTurns<Side, Figure>(
  sides: readonly Side[],
  rounds: number,
  turn: (side: Side, round: number) => Promise<Figure>,
  order: "alternating" | "fixed" = "alternating",
): Promise<Figure[][]> {
  const results = sides.map((side) => ({ side, figures: [] as Figure[] }));
  for (let round = 0; round < rounds; round += 1) {
    const ordered = order === "fixed" || round % 2 === 0 ? results : results.toReversed();
    for (const { side, figures } of ordered) figures.push(await turn(side, round));
  }
  return results.map(({ figures }) => figures);
}
