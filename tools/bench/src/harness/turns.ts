/** Every other round runs backwards, so that no side is always the first. @returns the figures of each side */
export async function inTurns<Player, Figure>(
  players: readonly Player[],
  rounds: number,
  turn: (player: Player) => Promise<Figure>,
): Promise<Figure[][]> {
  const results = players.map((player) => ({ player, figures: [] as Figure[] }));
  for (let round = 0; round < rounds; round += 1) {
    const order = round % 2 === 0 ? results : results.toReversed();
    for (const { player, figures } of order) figures.push(await turn(player));
  }
  return results.map(({ figures }) => figures);
}
