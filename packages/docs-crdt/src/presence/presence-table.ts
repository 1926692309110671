/**
 * Who is present in a document, and what each neighbour still has to learn about it. Keeps the invariants DW2 to DW4 of
 * SPEC.md.
 *
 * A state spreads like a route in a distance-vector protocol with sequence numbers. Each copy remembers the link that
 * brought the newest clock first, so these links form a tree with the participant at its root. An absence travels down
 * that tree. An absence from any other link travels up, and makes the participant send a newer clock.
 */
import { textByteLength } from "@aspenjs/runtime/internal";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { Report, ReportBatch } from "./presence-message.ts";

interface Participant {
  readonly key: string;
  readonly client: number;
  clock: number;
  /** `undefined` after it has left. */
  state: string | undefined;
  /** `undefined` if it is in this copy, or has left. */
  via: Link | undefined;
  /** A neighbour takes the state only with a clock above this one. */
  staleClock: number;
}

/** A connected peer or another tab. Only the table changes its fields. */
export interface Link {
  /** Called when there is something to take. It must not call the table before it returns. */
  readonly onDue: () => void;
  readonly due: Set<Participant>;
  /** The participants whose `via` is this link. */
  readonly brought: Set<Participant>;
  isFirst: boolean;
}

export interface TakenBatch extends ReportBatch {
  /** Call it if the neighbour may not have got the batch. */
  readonly putBack: () => void;
}

/** A participant in this copy. */
export interface Member extends Pick<Report, "key" | "client"> {
  /** Gets the states of the other participants of its key. Must not throw. */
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
  /** Oldest first. Their clocks keep late reports from bringing them back. */
  readonly #departed = new Map<string, Participant>();
  readonly #links = new Set<Link>();
  readonly #members = new Set<Member>();
  /** What the members have not been told yet. */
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
    // Others may still have them from a connection whose loss they have not noticed yet.
    for (const participant of this.#present.values()) if (isLocal(participant)) this.#renew(participant);
    this.#offerAll(link);
    return link;
  }

  unlink(link: Link): void {
    this.#links.delete(link);
    for (const participant of link.brought) this.#withdraw(participant);
    // Without links, no late report can come.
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

  /** The next message for a neighbour. It has only the latest state of each participant. */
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
      // Someone else uses the client id. The next change here replaces that state.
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

  /** At the limit, the link that has brought the most participants loses one. So no peer keeps the others out. */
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
      // This neighbour is so far behind that it starts again, which bounds what is kept for it.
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
