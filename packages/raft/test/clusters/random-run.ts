import type { NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { ratio, SeededRandom } from "@aspenjs/runtime/deterministic";
import type { RaftConfig } from "../../src/core/config.ts";
import type { Effect } from "../../src/core/effect.ts";
import { nodeRecord, type Envelope } from "../../src/testing/scenario-cluster.ts";
import { effectText, messageText } from "../../src/testing/scenario-text.ts";
import { CheckedCluster } from "./checked-cluster.ts";

const ACTIONS = 1_200;
const DEPOSITIONS = 4;
const ACTIONS_BETWEEN_DEPOSITIONS = 100;
const ELECTION_TICKS_MIN = 10;
const ELECTION_TICKS_MAX = 20;
/** Twelve ticks. */
const PROMISE_MS_MAX = 120;
/** Enough to elect a leader, to catch up, to leave joint memberships, and for one write and one read. */
const HEALING_TICKS_MAX = 20 * ELECTION_TICKS_MAX;

const TRACE_LINES = 60;

type Action = (run: RandomRun) => void;

/** Executes the run of a seed. When it fails, it is repeated with a trace, and the error names the last steps. */
export function executeRandomRun(seed: number): void {
  try {
    new RandomRun(seed, false).execute();
  } catch (error) {
    throw new Error(`seed ${seed} fails; its last steps:\n${lastSteps(seed)}`, { cause: error });
  }
}

function lastSteps(seed: number): string {
  const run = new RandomRun(seed, true);
  try {
    run.execute();
  } catch {
    return run.trace.slice(-TRACE_LINES).join("\n");
  }
  return "unknown: the second run did not fail, so the seed does not decide everything";
}

/**
 * A short run of a small cluster. One seed decides what fails, and which messages arrive in which order. At the end every
 * fault is healed, and the cluster must serve again.
 */
class RandomRun {
  readonly random: SeededRandom;
  readonly cluster: CheckedCluster;
  readonly hasLeases: boolean;
  readonly trace: string[] = [];
  #snapshotRequests: (readonly [from: NodeId, to: NodeId])[] = [];
  #offers: (readonly [from: NodeId, to: NodeId])[] = [];
  #commands = 0;
  readonly #isTraced: boolean;
  readonly #weights: readonly number[];
  readonly #weightsSum: number;
  readonly #settingsRandom: SeededRandom;

  constructor(seed: number, isTraced: boolean) {
    this.#isTraced = isTraced;
    this.random = new SeededRandom(seed);
    this.#settingsRandom = new SeededRandom(seed).child("settings");
    this.#weights = drawWeights(this.random);
    this.#weightsSum = this.#weights.reduce((sum, weight) => sum + weight, 0);
    this.hasLeases = this.isDrawn(40);
    this.cluster = new CheckedCluster((nodeId, effect) => this.#observe(nodeId, effect));
    const config = this.#drawConfig();
    const nodeCount = this.random.between(3, 5);
    const voters = Array.from({ length: nodeCount }, (_, position) => position + 1);
    const first = voters.slice(0, this.random.between(1, nodeCount));
    const membership = { voters: first, outgoingVoters: [], learners: [], nodes: first.map(nodeRecord) };
    for (const nodeId of voters) {
      this.cluster.addNode(nodeId, config, this.random);
      if (first.includes(nodeId)) this.cluster.preset(nodeId, 0, undefined, [], membership);
      this.start(nodeId);
    }
  }

  get nodeIds(): readonly NodeId[] {
    return [...this.cluster.nodes.keys()];
  }

  get anyNode(): NodeId {
    return this.random.pick(this.nodeIds);
  }

  /** Usually a leader, if there is one: other nodes only refuse proposals. */
  get likelyLeader(): NodeId {
    const leaders = this.nodeIds.filter((nodeId) => this.cluster.node(nodeId).core?.view.role === "leader");
    return leaders.length > 0 && this.isDrawn(85) ? this.random.pick(leaders) : this.anyNode;
  }

  /** One that is under way, if there is any. */
  get anyMessage(): Envelope | undefined {
    const { flight } = this.cluster;
    return flight.length === 0 ? undefined : this.random.pick(flight);
  }

  isDrawn(percent: number): boolean {
    return this.random.chance(ratio(percent, 100));
  }

  /** Each item with its own chance, in the given order. */
  subset<Item>(items: readonly Item[], percent: number): readonly Item[] {
    return items.filter(() => this.isDrawn(percent));
  }

  note(line: () => string): void {
    if (this.#isTraced) this.trace.push(line());
  }

  /** @throws AssertionFailure when an invariant breaks */
  execute(): void {
    this.#act(ACTIONS);
    this.#heal();
    // Leases exclude a clock that stands still.
    if (this.hasLeases) return;
    for (let count = 0; count < DEPOSITIONS; count += 1) {
      depose(this);
      this.#act(ACTIONS_BETWEEN_DEPOSITIONS);
      this.#heal();
    }
  }

  /** One tick on every node: leases rely on equal clock rates. */
  tickAll(): void {
    for (const nodeId of this.nodeIds) this.cluster.step(nodeId, { kind: "tick", elapsedTicks: 1 });
  }

  /** With leases nodes differ in the settings on which leases depend, and restart with other ones, as in a rolling restart. */
  start(nodeId: NodeId): void {
    const random = this.#settingsRandom;
    if (this.hasLeases) {
      const electionTicksMin = random.pick([7, ELECTION_TICKS_MIN, 16]);
      const node = this.cluster.node(nodeId);
      node.config = {
        ...node.config,
        electionTicksMin,
        electionTicksMax: electionTicksMin + random.between(3, ELECTION_TICKS_MIN),
        lease: random.chance(ratio(3, 4)) ? { kind: "enabled", driftTicks: 1 } : { kind: "disabled" },
      };
    }
    this.cluster.start(nodeId);
  }

  receive({ from, to, message }: Envelope): void {
    this.note(() => `${to} <- ${from} ${messageText(message)}`);
    this.cluster.step(to, { kind: "receive", from, peerId: nodeRecord(from).peerId, message });
  }

  nextCommands(
    count: number,
  ): { readonly token: number; readonly payload: { kind: "command"; command: Uint8Array } }[] {
    return Array.from({ length: count }, () => {
      this.#commands += 1;
      const command = new TextEncoder().encode(`c${this.#commands}${"x".repeat(this.random.below(30))}`);
      return { token: this.cluster.nextToken(), payload: { kind: "command", command } };
    });
  }

  setStalled(isStalled: boolean): void {
    this.cluster.node(this.anyNode).isStalled = isStalled;
  }

  /** The next step of one snapshot transfer. */
  moveSnapshot(): void {
    const request = this.#snapshotRequests.shift();
    if (request !== undefined && this.cluster.node(request[0]).core !== undefined) {
      this.cluster.offerSnapshot(...request);
      this.#offers.push(request);
      return;
    }
    const offer = this.#offers.shift();
    if (offer === undefined) return;
    if (this.isDrawn(75)) this.cluster.installSnapshot(...offer);
    if (this.isDrawn(90)) this.cluster.finishSnapshot(...offer);
    else this.#offers.push(offer);
  }

  #observe(nodeId: NodeId, effect: Effect): void {
    this.note(() => `  ${nodeId}: ${effectText(effect)}`);
    if (effect.kind === "sendSnapshot") this.#snapshotRequests.push([nodeId, effect.to]);
  }

  #act(count: number): void {
    for (let done = 0; done < count; done += 1) this.#drawAction()(this);
  }

  #drawAction(): Action {
    let point = this.random.below(this.#weightsSum);
    for (const [position, [, act]] of ACTIONS_BY_WEIGHT.entries()) {
      point -= this.#weights[position] ?? 0;
      if (point < 0) return act;
    }
    return calm;
  }

  #drawConfig(): Partial<RaftConfig> {
    const { random } = this;
    return {
      heartbeatTicks: 3,
      electionTicksMin: ELECTION_TICKS_MIN,
      electionTicksMax: ELECTION_TICKS_MAX,
      failoverTicksMax: random.below(4),
      promiseMsMax: this.hasLeases ? PROMISE_MS_MAX : 0,
      inflightMessagesMax: random.between(1, 4),
      messageEntriesMax: random.between(1, 5),
      messageBytesMax: random.between(20, 300),
      inflightBytesMax: random.between(1, 600),
      probeBytesMax: random.between(0, 60),
      retainedEntriesMin: random.below(5),
    };
  }

  #heal(): void {
    this.note(() => "heal");
    for (const nodeId of this.nodeIds) {
      const node = this.cluster.node(nodeId);
      this.cluster.release(nodeId);
      node.isStalled = false;
      if (node.core === undefined) this.start(nodeId);
    }
    this.cluster.heal();
    this.cluster.settle();
    for (let ticks = 0; ticks < HEALING_TICKS_MAX; ticks += 1) {
      this.tickAll();
      this.cluster.settle();
      for (const offer of this.#offers.splice(0)) this.cluster.finishSnapshot(...offer);
      for (const [from, to] of this.#snapshotRequests.splice(0)) this.cluster.transferSnapshot(from, to);
      this.cluster.settle();
      if (this.#serves()) return;
    }
    const states = this.nodeIds.map((nodeId) => JSON.stringify(this.cluster.node(nodeId).core?.view));
    assert(false, `no service ${HEALING_TICKS_MAX} ticks after healing:\n${states.join("\n")}`);
  }

  /** A leader takes a write and a read, every member has applied the write, and no caller waits for an answer. */
  #serves(): boolean {
    const views = this.nodeIds
      .map((nodeId) => this.cluster.node(nodeId).core?.view)
      .filter((view) => view !== undefined);
    const leader = views.filter((view) => view.role === "leader").at(-1);
    if (leader === undefined) return false;
    const { membership } = leader.membership;
    if (membership.outgoingVoters.length > 0 || leader.membership.logId.index > leader.committed) return false;
    const before = this.cluster.committedMax;
    const token = this.cluster.nextToken();
    this.cluster.step(leader.nodeId, { kind: "propose", proposals: this.nextCommands(1) });
    this.cluster.step(leader.nodeId, { kind: "readIndex", token, mode: "quorum" });
    this.cluster.settle();
    for (let count = 0; count < 3; count += 1) this.tickAll();
    this.cluster.settle();
    const members = [...membership.voters, ...membership.learners];
    const isApplied = members.every((nodeId) => this.cluster.node(nodeId).disk.applied.index > before);
    return isApplied && this.cluster.waiting.size === 0;
  }
}

const ACTIONS_BY_WEIGHT: readonly (readonly [weight: number, act: Action])[] = [
  [80, (run) => run.tickAll()],
  [5, tickSome],
  [350, deliverOldest],
  [30, deliverAny],
  [10, dropOrRepeat],
  [150, syncSome],
  [50, ({ cluster, anyNode }) => cluster.apply(anyNode)],
  [15, ({ cluster, anyNode }) => cluster.flush(anyNode)],
  [40, propose],
  [40, read],
  [8, changeMembership],
  [5, transfer],
  [5, (run) => void run.cluster.step(run.anyNode, { kind: "campaign" })],
  [4, crash],
  [50, startSome],
  [6, cut],
  [50, (run) => void (run.isDrawn(30) && run.cluster.heal())],
  [8, disconnect],
  [12, calm],
  [5, ({ cluster, anyNode }) => cluster.gather(anyNode)],
  [50, ({ cluster, anyNode }) => void cluster.release(anyNode)],
  [20, (run) => run.moveSnapshot()],
  [1, (run) => run.setStalled(true)],
  [12, (run) => run.setStalled(false)],
];

/** Swarm testing: in each run some actions are frequent, and some never happen. */
function drawWeights(random: SeededRandom): readonly number[] {
  return ACTIONS_BY_WEIGHT.map(([weight]) => weight * random.pick(weight < 50 ? [0, 1, 1, 2, 4] : [1]));
}

/** One clock runs ahead, or a process was paused. Leases exclude the former. */
function tickSome(run: RandomRun): void {
  if (run.hasLeases) return;
  const elapsedTicks = run.isDrawn(90) ? 1 : run.random.between(2, 60);
  run.cluster.step(run.anyNode, { kind: "tick", elapsedTicks });
}

/** Messages of one link usually arrive in order. */
function deliverOldest(run: RandomRun): void {
  const chosen = run.anyMessage;
  if (chosen === undefined) return;
  let room = run.random.between(1, 3);
  const taken = run.cluster.take(({ from, to }) => {
    if (from !== chosen.from || to !== chosen.to || room === 0) return false;
    room -= 1;
    return true;
  });
  for (const envelope of taken) run.receive(envelope);
}

function deliverAny(run: RandomRun): void {
  const chosen = run.anyMessage;
  for (const envelope of run.cluster.take((candidate) => candidate === chosen)) run.receive(envelope);
}

function dropOrRepeat(run: RandomRun): void {
  const chosen = run.anyMessage;
  if (chosen === undefined) return;
  if (run.isDrawn(50)) run.cluster.take((candidate) => candidate === chosen);
  else run.cluster.launchAgain([{ ...chosen }]);
}

function propose(run: RandomRun): void {
  const proposals = run.nextCommands(run.random.between(1, 4));
  run.cluster.step(run.likelyLeader, { kind: "propose", proposals });
}

function read(run: RandomRun): void {
  const mode = run.hasLeases && run.isDrawn(60) ? "lease" : "quorum";
  run.cluster.step(run.likelyLeader, { kind: "readIndex", token: run.cluster.nextToken(), mode });
}

function changeMembership(run: RandomRun): void {
  const chosen = run.subset(run.nodeIds, 60);
  const voters = chosen.length > 0 ? chosen : [run.anyNode];
  const learners = run.subset(run.nodeIds, 30).filter((nodeId) => !voters.includes(nodeId));
  const target = { voters, learners, nodes: [...voters, ...learners].map(nodeRecord) };
  run.cluster.step(run.likelyLeader, { kind: "changeMembership", token: run.cluster.nextToken(), target });
}

function transfer(run: RandomRun): void {
  const target = run.isDrawn(50) ? run.anyNode : undefined;
  run.cluster.step(run.likelyLeader, { kind: "transferLeadership", token: run.cluster.nextToken(), target });
}

function syncSome(run: RandomRun): void {
  const nodeId = run.anyNode;
  if (run.cluster.node(nodeId).isStalled) return;
  run.cluster.sync(nodeId, run.isDrawn(60) ? Number.POSITIVE_INFINITY : run.random.between(1, 3));
}

function crash(run: RandomRun): void {
  const victim = run.isDrawn(50) ? run.likelyLeader : run.anyNode;
  run.note(() => `${victim} crashes`);
  if (run.isDrawn(50)) run.cluster.sync(victim, run.random.below(3));
  run.cluster.crash(victim, run.isDrawn(50) ? "kept" : "unflushed");
}

function startSome(run: RandomRun): void {
  const nodeId = run.anyNode;
  if (run.cluster.node(nodeId).core !== undefined) return;
  run.note(() => `${nodeId} starts`);
  run.start(nodeId);
}

/** One node loses some of its links, often in one direction only. */
function cut(run: RandomRun): void {
  const victim = run.isDrawn(50) ? run.likelyLeader : run.anyNode;
  for (const other of run.subset(run.nodeIds, 60)) {
    run.cluster.cut(victim, other);
    if (run.isDrawn(70)) run.cluster.cut(other, victim);
  }
}

function disconnect(run: RandomRun): void {
  const [nodeId, other] = [run.anyNode, run.anyNode];
  if (other === nodeId) return;
  const kind = run.isDrawn(50) ? "peerDisconnected" : "sendDropped";
  run.cluster.step(nodeId, { kind, nodeId: other });
}

/** A period without faults, in which elections end and entries commit. */
function calm(run: RandomRun): void {
  const { cluster } = run;
  for (let ticks = run.random.between(1, ELECTION_TICKS_MAX); ticks > 0; ticks -= 1) {
    run.tickAll();
    for (const nodeId of run.nodeIds) if (!cluster.node(nodeId).isStalled) cluster.sync(nodeId);
    for (const envelope of cluster.take(() => true)) run.receive(envelope);
    for (const nodeId of run.nodeIds) cluster.apply(nodeId);
  }
}

/**
 * The other nodes elect a leader and commit, while the old one does not notice. It comes back with entries of its own, and
 * with a follower that it believes to be behind. Single actions hardly ever lead there.
 */
function depose(run: RandomRun): void {
  const { cluster, likelyLeader: leader } = run;
  const others = run.nodeIds.filter((nodeId) => nodeId !== leader);
  const behind = run.random.pick(others);
  const advance = (nodeIds: readonly NodeId[], ticks: number): void => {
    for (let count = 0; count < ticks; count += 1) {
      for (const nodeId of nodeIds) {
        cluster.step(nodeId, { kind: "tick", elapsedTicks: 1 });
        if (run.isDrawn(30)) cluster.step(nodeId, { kind: "propose", proposals: run.nextCommands(2) });
      }
      cluster.settle();
    }
  };
  run.note(() => `${leader} is deposed, with ${behind} behind`);
  cluster.cut(leader, behind);
  advance([leader], ELECTION_TICKS_MIN);
  cluster.flush(leader);
  cluster.heal();
  advance([leader], run.random.below(ELECTION_TICKS_MIN));
  for (const other of others) {
    cluster.cut(leader, other);
    cluster.cut(other, leader);
  }
  advance([leader], run.random.below(ELECTION_TICKS_MIN));
  advance(others, run.random.between(ELECTION_TICKS_MIN, 2 * ELECTION_TICKS_MAX));
  cluster.heal();
}
