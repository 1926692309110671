import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { TURN_US_MAX, type SimulatedClient, type Undo, type World } from "@aspenjs/simulation/internal";
import { PROGRAM_FAULTS, type Model, type ProgramFault } from "./model.ts";
import { Program, TTL_MS } from "./program.ts";

const PROGRAM_COUNT = 3;
const SKEW_MS_MAX = 3_000;
const RETRY_MS_MAX = 200;
const FIRST_ROUND_MS_MAX = 3_000;
/**
 * The longest pause between two uses of a primitive. Each run keeps a few primitives busy and uses the others only now
 * and then, which keeps the run short.
 */
const THINK_MS_MAX = { busy: 200, others: [300, 2_000, ...Array.from({ length: 14 }, () => 8_000)] };
/** The primitives take turns by seed: among this many consecutive seeds, each one is heavily used once. */
const ROTATION = 6;
const RISKS_PER_FAULT = { busy: 3, others: 30 };
/** The shortest fault at a critical moment: long enough for the program's lease to end and another to take over. */
const OUTAGE_MS_MIN = TTL_MS + 300;

interface Member {
  readonly host: SimulatedClient;
  program?: Program;
  /**
   * The names of the models (primitives under test) that this program has not used successfully since the faults ended.
   */
  readonly unfinished: Set<string>;
}

/** Runs the client programs of a coordination run, and injects faults into them. */
export class Fleet {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #models: readonly { readonly name: string; readonly model: Model; readonly thinkMsMax: number }[];
  readonly #count: (event: string, detail?: string) => void;
  readonly #members = new Set<Member>();
  readonly #undos = new Set<Undo>();
  readonly #calm = Promise.withResolvers<void>();
  #isCalm = false;
  #startCount = 0;
  #riskEndUs = 0;
  #isRiskTaken = false;

  constructor(
    world: World,
    seed: number,
    models: ReadonlyMap<string, Model>,
    count: (event: string, detail?: string) => void,
  ) {
    this.#world = world;
    this.#random = world.random.child("fleet");
    this.#models = Array.from(models, ([name, model], position) => ({
      name,
      model,
      thinkMsMax: position % ROTATION === seed % ROTATION ? THINK_MS_MAX.busy : this.#random.pick(THINK_MS_MAX.others),
    }));
    this.#count = count;
  }

  get programs(): readonly Program[] {
    return [...this.#members].flatMap(({ program }) => program ?? []);
  }

  /** Describes a program that has not yet used every primitive successfully since the faults ended, if there is one. */
  get pending(): string | undefined {
    const member = [...this.#members].find(({ unfinished }) => unfinished.size > 0);
    return member && `${member.host.name} gets nothing done with: ${[...member.unfinished].join(", ")}`;
  }

  start(): void {
    while (this.#members.size < PROGRAM_COUNT) this.#startProgram();
  }

  /** Schedules faults for random programs at random times, and enables `riskFault` for the same period. */
  scheduleFaults(durationMs: number): void {
    const { time } = this.#world;
    const random = this.#random;
    this.#riskEndUs = time.nowUs + (durationMs - OUTAGE_MS_MIN) * 1_000;
    for (let left = random.between(0, 2); left > 0; left -= 1) {
      time.after(random.below(durationMs - TTL_MS) * 1_000, () => {
        const name = random.pick(PROGRAM_FAULTS);
        this.#strike(random.pick([...this.#members]), name, random.between(TTL_MS / 3, 3 * TTL_MS));
      });
    }
  }

  /**
   * May inject one of the faults into a program that is at a critical moment. Only one program at a time is hit in this
   * way, so that the others can take over from it.
   */
  riskFault(modelName: string, program: Program, faults: readonly ProgramFault[]): void {
    const { time } = this.#world;
    const random = this.#random;
    const member = [...this.#members].find((each) => each.program === program);
    if (member === undefined || time.nowUs >= this.#riskEndUs || this.#isRiskTaken) return;
    const isBusy = this.#thinkMsMaxOf(modelName) === THINK_MS_MAX.busy;
    if (random.below(isBusy ? RISKS_PER_FAULT.busy : RISKS_PER_FAULT.others) > 0) return;
    const durationMs = random.between(OUTAGE_MS_MIN, 2 * TTL_MS);
    this.#isRiskTaken = true;
    // The fault hits within the program's next two event-loop turns, so just before or after its next message.
    time.after(random.below(2 * TURN_US_MAX), () => this.#strike(member, random.pick(faults), durationMs));
    time.after(durationMs * 1_000, () => (this.#isRiskTaken = false));
  }

  /** Waits for the random pause between two uses of the model's primitive, but at most until the faults end. */
  think(modelName: string, program: Program, delayMsMax = Infinity): Promise<void> {
    return Promise.race([program.idle(Math.min(this.#thinkMsMaxOf(modelName), delayMsMax)), this.#calm.promise]);
  }

  heal(): void {
    for (const undo of this.#undos) undo();
    this.#undos.clear();
    this.#isCalm = true;
    this.#calm.resolve();
  }

  #thinkMsMaxOf(modelName: string): number {
    return this.#models.find(({ name }) => name === modelName)?.thinkMsMax ?? 0;
  }

  #strike(member: Member, name: ProgramFault, durationMs: number): void {
    const { network, nodes, time } = this.#world;
    const { host } = member;
    const peers = [...nodes.values()].map(({ peerId }) => peerId);
    const answers = peers.map((peerId) => [peerId, host.peerId] as const);
    const both = [...answers, ...peers.map((peerId) => [host.peerId, peerId] as const)];
    const faults: Readonly<Record<ProgramFault, () => Undo | void>> = {
      pause: () => host.process.pause(),
      cut: () => network.cut(both),
      "lose-answers": () => network.cut(answers),
      disconnect: () => network.sever(both),
      "clock-jump": () => host.machineClock.jumpWall(this.#random.below(SKEW_MS_MAX)),
      kill: () => this.#replace(member),
    };
    this.#count(`program faults: ${name}`, `${host.name} for ${durationMs} ms`);
    const undo = faults[name]();
    if (undo === undefined) return;
    this.#undos.add(undo);
    time.after(durationMs * 1_000, () => this.#undos.delete(undo) && undo());
  }

  #replace(member: Member): void {
    member.host.die();
    this.#members.delete(member);
    this.start();
  }

  #startProgram(): void {
    const world = this.#world;
    const host = world.addClient(`program-${(this.#startCount += 1)}`);
    const member: Member = { host, unfinished: new Set(this.#models.map(({ name }) => name)) };
    const uptimeMs = Math.floor((host.machineClock.localUs(world.time.nowUs) - world.time.nowUs) / 1_000);
    host.machineClock.jumpWall(this.#random.below(SKEW_MS_MAX) - uptimeMs);
    this.#members.add(member);
    const deadlineMs = this.#random.pick([400, 2_000]);
    host.run(async () => {
      const onError = (error: unknown): void => world.failWith("uncaught", error, `${host.name} is told of: `);
      const program = await Program.connect(host, deadlineMs, onError);
      member.program = program;
      const uses = this.#models.map(async ({ name, model }) => {
        await this.#use(program, name, model);
        member.unfinished.delete(name);
      });
      await Promise.all(uses);
    });
  }

  /** Lets the program use one primitive in a loop, until a round that started after the end of the faults succeeds. */
  async #use(program: Program, name: string, model: Model): Promise<void> {
    for (let delayMsMax = FIRST_ROUND_MS_MAX; ; delayMsMax = Infinity) {
      await this.think(name, program, delayMsMax);
      const isLast = this.#isCalm;
      if (isLast && model.pending === undefined && program !== this.programs[0]) return;
      if (isLast) await program.idle(RETRY_MS_MAX);
      try {
        if ((await model.round(program)) && isLast) return;
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        this.#count(`errors: ${error.code}`, `${program.name}, ${name}: ${error.message}`);
      }
    }
  }
}
