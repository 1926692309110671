/**
 * Tracks who is present in a document, with their awareness states, and what each neighbour (a connected peer or
 * another tab) has yet to be told.
 *
 * Replicas can be connected in cycles, where plain flooding would never end, and a state could stay alive after its
 * owner has gone. So a state spreads like a route in a distance-vector protocol with sequence numbers. A replica takes
 * a state only with a higher clock than it knows, and remembers the link that brought it, so these links form a tree
 * with the participant at its root (DW2 of SPEC.md). A report that the state is gone travels down that tree. Such a
 * report from any other link travels up, and makes the participant send a newer clock, which restores the state over
 * the remaining paths (DW3). The number of states and the size of messages are bounded (DW4).
 */
import { textByteLength } from "@aspenjs/runtime/internal";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { Report, ReportBatch } from "./presence-message.ts";

interface Participant {
  readonly key: string;
  readonly client: number;
  clock: number;
  /** The awareness state as JSON text, or `undefined` after the participant has left. */
  state: string | undefined;
  /** The link that brought the state, or `undefined` if the participant is local or has left. */
  via: Link | undefined;
  /** The highest clock at which a neighbour has reported the state as lost. It takes only a higher clock again. */
  staleClock: number;
}

/** The connection to a neighbour, which is a peer or another tab. Only `PresenceTable` changes its fields. */
export interface Link {
  /** Is called when `take` has something to send on this link. It must not call the table synchronously. */
  readonly onDue: () => void;
  readonly due: Set<Participant>;
  /** The participants whose current state arrived over this link. */
  readonly brought: Set<Participant>;
  isFirst: boolean;
}

export interface TakenBatch extends ReportBatch {
  /** Queues the reports again. Call it if the batch may not have reached the neighbour. */
  readonly putBack: () => void;
}

/** A local participant: a Yjs client that uses this replica. */
export interface Member extends Pick<Report, "key" | "client"> {
  /** Receives the states of the other participants in the same Yjs document. It must not throw. */
  readonly onStates: (states: readonly Pick<Report, "client" | "state">[]) => void;
}

const TABLES = new WeakMap<SharedDocument, PresenceTable>();

export function presenceOf(document: SharedDocument): PresenceTable {
  const table = TABLES.get(document) ?? new PresenceTable();
  TABLES.set(document, table);
  return table;
}

export class PresenceTable {
  readonly #present = new Map<string, Participant>();
  /** The participants that have left, oldest first. Their clocks are kept so that late reports cannot revive them. */
  readonly #departed = new Map<string, Participant>();
  readonly #links = new Set<Link>();
  readonly #members = new Set<Member>();
  /** The participants whose changes the local members have not been told of yet. */
  readonly #changed = new Set<Participant>();

  join(member: Member): void {
    this.#members.add(member);
    this.#tell(member, [...this.#present.values()]);
  }

  leave(member: Member): void {
    this.#members.delete(member);
    const twin = [...this.#members].find((other) => nameOf(other) === nameOf(member));
    if (twin === undefined) this.setState(member, undefined);
    else this.#tell(twin, [...this.#present.values()]);
  }

  setState(member: Member, state: string | undefined): void {
    const known = this.#find(member);
    if (state !== undefined) this.#store({ ...member, clock: nextClock(known?.clock ?? 0), state }, undefined);
    else if (known !== undefined && isLocal(known)) this.#withdraw(known);
    this.#tellMembers();
  }

  link(onDue: () => void): Link {
    const link: Link = { onDue, due: new Set(), brought: new Set(), isFirst: true };
    this.#links.add(link);
    // Local participants get a newer clock, so that their states win over the ones that other replicas may still hold
    // from a connection whose loss they have not noticed.
    for (const participant of this.#present.values()) if (isLocal(participant)) this.#renew(participant);
    this.#offerAll(link);
    return link;
  }

  unlink(link: Link): void {
    this.#links.delete(link);
    for (const participant of link.brought) this.#withdraw(participant);
    // Without links no late report can arrive, so the departed participants can be forgotten.
    if (this.#links.size === 0) this.#departed.clear();
    this.#tellMembers();
  }

  receive(link: Link, { isFirst, reports }: ReportBatch): void {
    if (isFirst) {
      for (const participant of link.brought) this.#withdraw(participant);
      this.#offerAll(link);
    }
    for (const report of reports) {
      if (report.state === undefined) this.#receiveAbsence(link, report);
      else this.#receiveState(link, report);
    }
    this.#tellMembers();
  }

  /** Removes the next batch of reports from a link's queue. It has only the latest state of each participant. */
  take(link: Link, mayRead: (key: string) => boolean): TakenBatch {
    const taken: Participant[] = [];
    let byteLength = 0;
    for (const participant of link.due) {
      if (taken.length >= limits.presenceReportsMax || byteLength >= limits.presenceMessageBytesTarget) break;
      link.due.delete(participant);
      if (!mayRead(participant.key)) continue;
      taken.push(participant);
      byteLength += textByteLength(participant.key) + textByteLength(participant.state ?? "");
    }
    const reports = taken.map(({ key, client, clock, state, via, staleClock }): Report => {
      return via === link
        ? { key, client, clock: Math.max(clock, staleClock), state: undefined }
        : { key, client, clock, state };
    });
    const { isFirst } = link;
    link.isFirst = false;
    const putBack = (): void => {
      link.isFirst ||= isFirst;
      for (const participant of taken) link.due.add(this.#find(participant) ?? participant);
    };
    return { isFirst, reports, putBack };
  }

  #receiveState(link: Link, report: Report): void {
    const known = this.#find(report);
    if (known !== undefined && isLocal(known)) {
      // A remote client uses the same id. Adopting its clock lets the next local change replace its state.
      known.clock = Math.max(known.clock, report.clock);
    } else if (known === undefined || report.clock > known.clock) {
      if (known?.state !== undefined || this.#makeRoom(link)) this.#store(report, link);
    } else if (known.state === undefined) {
      offer(link, known);
    }
  }

  #receiveAbsence(link: Link, report: Report): void {
    const known = this.#present.get(nameOf(report));
    if (known === undefined) return;
    if (known.via === link) {
      this.#withdraw(known);
    } else if (report.clock >= known.clock) {
      known.staleClock = Math.max(known.staleClock, report.clock);
      if (known.via === undefined) this.#renew(known);
      else offer(known.via, known);
    }
  }

  /**
   * Returns whether a new participant from this link fits. At the limit, the link that has brought the most
   * participants loses one, so that no single peer can crowd out the others.
   */
  #makeRoom(link: Link): boolean {
    if (this.#present.size < limits.presenceStatesMax) return true;
    let fullest = link;
    for (const other of this.#links) if (other.brought.size > fullest.brought.size) fullest = other;
    const [oldest] = fullest.brought;
    if (oldest === undefined || fullest.brought.size <= link.brought.size + 1) return false;
    this.#withdraw(oldest);
    return true;
  }

  #store({ key, client, clock, state }: Report, via: Link | undefined): void {
    const participant = this.#find({ key, client }) ?? { key, client, clock, state, via, staleClock: 0 };
    participant.via?.brought.delete(participant);
    Object.assign(participant, { clock, state, via });
    via?.brought.add(participant);
    this.#departed.delete(nameOf(participant));
    this.#present.set(nameOf(participant), participant);
    this.#changed.add(participant);
    this.#spread(participant, via);
  }

  #renew(participant: Participant): void {
    const clock = nextClock(Math.max(participant.clock, participant.staleClock));
    if (clock === participant.clock) return;
    participant.clock = clock;
    this.#spread(participant, undefined);
  }

  #withdraw(participant: Participant): void {
    const { via } = participant;
    via?.brought.delete(participant);
    Object.assign(participant, { state: undefined, via: undefined });
    this.#present.delete(nameOf(participant));
    this.#departed.set(nameOf(participant), participant);
    this.#changed.add(participant);
    this.#spread(participant, via);
    if (this.#departed.size > limits.presenceStatesMax) this.#forgetOldest();
  }

  #forgetOldest(): void {
    const [oldest] = this.#departed.values();
    if (oldest === undefined) return;
    this.#departed.delete(nameOf(oldest));
    for (const link of this.#links) {
      if (!link.due.has(oldest)) continue;
      // This neighbour is so far behind that it is made to start over, which bounds the memory of its queue.
      link.due.clear();
      link.isFirst = true;
      offer(link, oldest);
      this.#offerAll(link);
    }
  }

  #spread(participant: Participant, source: Link | undefined): void {
    source?.due.delete(participant);
    for (const link of this.#links) if (link !== source) offer(link, participant);
  }

  #offerAll(link: Link): void {
    for (const participant of this.#present.values()) if (participant.via !== link) offer(link, participant);
  }

  #find(participant: Pick<Report, "key" | "client">): Participant | undefined {
    const name = nameOf(participant);
    return this.#present.get(name) ?? this.#departed.get(name);
  }

  #tellMembers(): void {
    const changed = [...this.#changed];
    this.#changed.clear();
    if (changed.length > 0) for (const member of this.#members) this.#tell(member, changed);
  }

  #tell({ key, client, onStates }: Member, participants: readonly Participant[]): void {
    const others = participants.filter((other) => other.key === key && other.client !== client);
    if (others.length > 0) onStates(others);
  }
}

function offer(link: Link, participant: Participant): void {
  link.due.add(participant);
  link.onDue();
}

function isLocal({ state, via }: Participant): boolean {
  return state !== undefined && via === undefined;
}

function nextClock(clock: number): number {
  return Math.min(clock + 1, Number.MAX_SAFE_INTEGER);
}

function nameOf({ key, client }: Pick<Report, "key" | "client">): string {
  return `${client} ${key}`;
}
