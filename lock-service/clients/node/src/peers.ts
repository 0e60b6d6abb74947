import { Addresses } from "./addresses.js";
import { performance } from "./builtins.js";
import { Connection, type ConnectionListener, type Exchange } from "./connection.js";
import type { Credentials, Secrets } from "./credentials.js";
import { rotatedLookup } from "./dial.js";
import { ClientClosedError, messageOf, RefusedError } from "./errors.js";
import type { Host } from "./host.js";
import { Latch, waitFor } from "./latch.js";
import { type Known, knownNames, remember, resolveAhead } from "./names.js";
import { errorOf, type Message, NOBODY } from "./protocol.js";
import type { Settings } from "./settings.js";
import { after, backoff } from "./time.js";

const STEP_MILLIS = 25;
const PROBE_INTERVAL_MILLIS = 125;
/** For how long a peer that has sent `goingAway` is avoided. */
const LEAVING_MILLIS = 5000;
/** An overloaded peer can serve the first request of every connection, and then close it. */
const REDIAL_MILLIS = 100;
const CANDIDATES_MAX = 16;
/** A client with fewer served requests may be short-lived, so the leader is not worth a connection. */
const WARM_REQUESTS = 16;

/** What another thread needs to reach the same cluster. */
export interface Routes {
  readonly settings: Settings;
  readonly secrets: Secrets;
  readonly cluster: string | undefined;
  readonly members: readonly string[];
  readonly names: Known;
}

const isOverload = (cause: unknown): boolean =>
  cause instanceof RefusedError && cause.code === "overloaded";

/** A connection, and what it has shown about its peer. Times are those of `performance.now()`. */
class Line extends Connection {
  readonly dialedAt = performance.now();
  /** How long a response may take before it is overdue. */
  overdueMillis = Infinity;
  leader: Message["leader"];
  servedUnderLeader = 0;
  leavingUntil = 0;
  /** The first refusal since the last service. */
  refusedAt = Infinity;
  probe: Exchange | undefined;
  /** The first probe since the last served one. */
  probingSince = Infinity;
  /** A served probe excuses the requests before it, because one can get lost between peers. */
  provenAt = 0;

  /** The address of the leader, unless that is this peer. */
  get otherLeader(): string | undefined {
    return this.leader?.peer === this.welcome?.peer ? undefined : this.leader?.clientAddress;
  }

  get overdueSince(): number {
    return Math.min(this.refusedAt, this.probingSince, this.owesSince(this.provenAt));
  }
}

/**
 * Chooses the connection in use; see "Choosing a peer" in docs/writing-a-client.md.
 *
 * Without a connection, the client dials the addresses in turn and uses the first that welcomes it.
 * When a response is overdue, it probes its peer. When the probe is overdue too, or the peer is
 * going away, it also dials candidates, and moves to the first that serves a probe. The leader is
 * such a candidate once for each time that it is named.
 */
export class Peers implements ConnectionListener {
  onSessionEvent: (connection: Connection, event: Message) => void = () => undefined;
  /** How many tasks need a peer. The client looks for one only while some do. */
  needs = 0;
  readonly addresses: Addresses;
  readonly #settings: Settings;
  readonly #credentials: Credentials;
  readonly #host: Host;
  readonly #overdueMillis: number;
  readonly #candidates = new Set<Line>();
  #used: Line | undefined;
  #cluster: string | undefined;
  #choice: Latch & { refusal?: RefusedError } = new Latch();
  #isClosed = false;
  #cancelStep: (() => void) | undefined;
  /** Since the last service. */
  #dials = 0;
  #lastDialed: Line | undefined;
  #retryAt = 0;
  #hedgeAt = 0;
  #overloadedUntil = 0;

  constructor(settings: Settings, credentials: Credentials, host: Host) {
    this.#settings = settings;
    this.#credentials = credentials;
    this.#host = host;
    this.addresses = new Addresses(settings.endpoints);
    this.#overdueMillis = Math.min(250, settings.ttlMillis / 20, settings.timeoutMillis / 20);
  }

  get routes(): Routes {
    return {
      settings: this.#settings,
      secrets: this.#credentials.secrets,
      cluster: this.#cluster,
      members: this.addresses.members,
      names: knownNames(),
    };
  }

  adopt({ cluster, members, names }: Routes): void {
    this.#cluster = cluster;
    this.addresses.learn(members);
    remember(names);
  }

  /** So that a failover needs no lookup, which the application's work may delay. */
  resolveNames(): Promise<void> {
    return resolveAhead(this.addresses.hosts, this.#host);
  }

  /** Whether a peer has reported overload within the last timeout. */
  get areOverloaded(): boolean {
    return performance.now() < this.#overloadedUntil;
  }

  /** What the addresses did instead of serving, for an error message. */
  troubles(): string {
    const all = this.addresses.troubles();
    for (const line of [...this.#candidates, ...(this.#used ? [this.#used] : [])]) {
      const isSilent = !line.welcome || line.owesSince(0) < performance.now() - this.#overdueMillis;
      if (isSilent) all.push(`${line.address}: no response`);
    }
    if (this.areOverloaded) all.push("a peer is overloaded");
    return all.length > 0 ? ` (${[...new Set(all)].sort().join("; ")})` : "";
  }

  /** The connection in use, unless one of `stops` is set. */
  current(stops: readonly Latch[]): Connection | undefined {
    if (stops.some((stop) => stop.isSet())) return undefined;
    this.#stepSoon();
    return this.#used;
  }

  /** Returns undefined once one of `stops` is set. Throws if a peer refuses the credentials. */
  async connection(...stops: Latch[]): Promise<Connection | undefined> {
    while (!stops.some((stop) => stop.isSet())) {
      if (this.#isClosed) throw new ClientClosedError();
      if (this.current(stops)) return this.#used;
      const choice = this.#choice;
      this.#dialIfDue();
      await waitFor(Infinity, choice, ...stops);
      if (choice.refusal) throw new RefusedError(choice.refusal.code, choice.refusal.message);
    }
    return undefined;
  }

  /** Replaces the connections that were opened with another token. */
  renew(): void {
    const token = this.#credentials.token();
    for (const line of [...this.#candidates, this.#used]) if (line?.token !== token) line?.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelStep?.();
    for (const line of [...this.#candidates, this.#used]) line?.close();
    this.#choice.set();
  }

  #stepSoon(): void {
    if (this.#isClosed) return;
    this.#cancelStep ??= this.#host.detached(() =>
      after(STEP_MILLIS, () => {
        this.#cancelStep = undefined;
        this.#step();
      }),
    );
  }

  #step(): void {
    const used = this.#used;
    if (this.needs === 0) {
      for (const line of this.#candidates) if (line.welcome ?? line.isConnecting) line.close();
      return;
    }
    const isSearching = this.#isSearching();
    if (used && performance.now() - used.overdueSince >= used.overdueMillis) this.#probe(used);
    for (const line of this.#candidates) {
      if (!line.welcome) continue; // A handshake is never abandoned: a busy peer would do it twice.
      if (isSearching || line.address === used?.otherLeader) this.#probe(line);
      else line.close();
    }
    if (isSearching) this.#dialIfDue();
    if (isSearching || this.#candidates.size > 0 || used?.overdueSince !== Infinity)
      this.#stepSoon();
  }

  #isSearching(): boolean {
    const [used, now] = [this.#used, performance.now()];
    return !used || now < used.leavingUntil || now - used.probingSince >= used.overdueMillis;
  }

  #probe(line: Line): void {
    const [last, now] = [line.probe, performance.now()];
    const interval = last?.isSet() ? PROBE_INTERVAL_MILLIS : this.#settings.timeoutMillis / 4;
    if (now < (last?.sentAt ?? -Infinity) + interval) return;
    const probe = (line.probe = line.sendNow({ op: "keepAlive", session: NOBODY }));
    line.probingSince = Math.min(line.probingSince, now);
    probe.on(() => {
      if (probe.response?.error !== "session-expired") return;
      line.probingSince = Infinity;
      line.provenAt = performance.now();
      if (line !== this.#used && line.provenAt >= line.leavingUntil) this.#use(line);
    });
  }

  /** The last dial has a head start while it is open. Both pauses grow with each round of addresses. */
  #dialIfDue(): void {
    const lines = [...this.#candidates];
    const last = this.#lastDialed;
    const dueAt = last && this.#candidates.has(last) ? this.#hedgeAt : this.#retryAt;
    if (performance.now() < dueAt || lines.length >= CANDIDATES_MAX) return;
    // Node cannot exit while a socket connects, so the dials of an idle client must not overlap.
    if (this.#host.isIdle && lines.some((line) => line.isConnecting)) return;
    const address = this.addresses.next(
      (it) => !this.addresses.isMember(it) || lines.every((line) => line.address !== it),
    );
    if (address !== undefined) this.#dial(address);
  }

  #dial(address: string): void {
    const { timeoutMillis } = this.#settings;
    const rounds = Math.floor(++this.#dials / Math.max(3, this.addresses.count));
    // The first handshake of a process is slow, and may be queued at a busy peer.
    const headStartMillis = this.#overdueMillis * (this.#cluster === undefined ? 4 : 1);
    this.#retryAt = performance.now() + (rounds === 0 ? 0 : backoff(20, rounds, 800));
    this.#hedgeAt = performance.now() + backoff(headStartMillis, rounds, 3200);
    const line = (this.#lastDialed = new Line(address, this));
    this.#candidates.add(line);
    const handshakeMillis = Math.min(Math.max(timeoutMillis, 10_000), 30_000);
    const lookup = rotatedLookup(this.addresses.take(address), this.#host);
    this.#host.detached(() => {
      line.open(this.#credentials, lookup, handshakeMillis);
    });
  }

  #use(line: Line): void {
    const previous = this.#used;
    this.#candidates.delete(line);
    this.#used = line;
    previous?.close();
    this.addresses.putLast(line.address);
    if (this.#cluster !== line.welcome?.cluster) this.addresses.learn([]);
    this.#cluster = line.welcome?.cluster;
    const members = line.sendNow({ op: "cluster" });
    members.on(() => {
      const peers = members.response?.peers;
      if (peers) this.addresses.learn(peers.flatMap((peer) => peer.clientAddress ?? []));
      if (!this.#host.isIdle) void this.resolveNames();
    });
    this.#choose();
  }

  #choose(refusal?: RefusedError): void {
    if (refusal) this.#choice.refusal = refusal;
    this.#choice.set();
    this.#choice = new Latch();
  }

  onWelcome(line: Line): void {
    const { cluster, peer, leader } = line.welcome ?? {};
    // The address of a former member may have been given to a stranger.
    if (cluster !== this.#cluster && !this.addresses.isConfigured(line.address)) {
      line.close(new Error("it belongs to another cluster"));
      return;
    }
    for (const other of this.#candidates)
      if (other !== line && other.welcome?.peer === peer) other.close();
    if (this.#used && peer === this.#used.welcome?.peer)
      line.leavingUntil = this.#used.leavingUntil;
    // A handshake takes at least three round trips, so a distant peer gets two.
    const measured = ((performance.now() - line.dialedAt) * 2) / 3;
    line.overdueMillis = Math.min(Math.max(measured, this.#overdueMillis), this.#overdueMillis * 3);
    line.leader = leader;
    this.addresses.note(line.address, undefined);
    if (this.#used) this.#step();
    else this.#use(line);
  }

  onEvent(line: Line, event: Message): void {
    if (event.event === "goingAway") {
      line.leavingUntil = performance.now() + LEAVING_MILLIS;
      this.#stepSoon();
    } else if (event.event === "leader") {
      line.leader = event.leader;
      line.servedUnderLeader = 0;
    } else {
      this.onSessionEvent(line, event);
    }
  }

  onResponse(line: Line, response: Message): void {
    if (response.error === "unauthorized") this.renew();
    if (response.retry) {
      line.refusedAt = Math.min(line.refusedAt, performance.now());
      this.#note(line, errorOf(response));
    }
    const isService = response.ok
      ? response.result !== "cluster"
      : response.error === "session-expired";
    if (!isService) return;
    if (line.refusedAt !== Infinity) this.addresses.note(line.address, undefined);
    line.refusedAt = Infinity;
    if (line !== this.#used || this.#isSearching()) return;
    this.#dials = this.#hedgeAt = 0;
    this.#retryAt = line.dialedAt + REDIAL_MILLIS;
    if (++line.servedUnderLeader === WARM_REQUESTS && line.otherLeader)
      this.#dial(line.otherLeader);
  }

  onClose(line: Line, cause: unknown): void {
    this.#candidates.delete(line);
    if (line === this.#used) this.#used = undefined;
    if (cause !== undefined) this.#note(line, cause);
    const isDenial =
      cause instanceof RefusedError && ["unauthorized", "forbidden"].includes(cause.code);
    if (isDenial && !line.welcome && this.addresses.isConfigured(line.address)) this.#choose(cause);
    else if (cause !== undefined && line.wasAccepted && !line.welcome) this.#warn(line, cause);
    this.#stepSoon();
  }

  /** To a caller, a wrong CA or port looks like an outage, which it may retry forever. */
  #warn({ address }: Line, cause: unknown): void {
    if (!isOverload(cause) && this.addresses.takeWarning(address))
      this.#host.warn(`the handshake with ${address} failed: ${messageOf(cause)}`);
  }

  #note(line: Line, cause: unknown): void {
    this.addresses.note(line.address, cause);
    if (isOverload(cause)) {
      this.#overloadedUntil = performance.now() + this.#settings.timeoutMillis;
    }
  }
}
