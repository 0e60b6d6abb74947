/**
 * The checks that watch a simulated cluster and its clients. They change nothing.
 *
 * <p>{@code unheard} and {@code memory} run only under {@code full-disk} and {@code long-outage}.
 * {@code job-run}, {@code job-repair} and {@code job-report} belong to the attack {@code jobs}, and
 * {@code load} also to {@code failover}.
 *
 * <ul>
 *   <li>I1, I2, I3, I4: One leader per term, one vote per term, terms never decrease, leaders never
 *       overwrite entries.
 *   <li>I5, I6, I7: Log matching, leader completeness, and all peers apply the same entries with
 *       the same results.
 *   <li>I8, I9, I10, I11, I12: The commit index is sound, committed entries are durable on a
 *       majority, only current-term entries are counted, match indexes are correct, nothing is
 *       acknowledged before it is durable.
 *   <li>I13: Each peer uses its latest configuration, consecutive ones cannot decide independently,
 *       and at most one is uncommitted.
 *   <li>I14: The log has no gaps, and its starting snapshot exists.
 *   <li>I15: State digests are equal at equal indexes.
 *   <li>I16: Holders do not conflict, tokens increase, and the state is internally consistent.
 *   <li>I17: No exception is uncaught, no event loop spins, no peer with a healthy disk is
 *       degraded, and every client operation ends.
 *   <li>I18: The same seed gives the same hash (with {@code --twice}).
 *   <li>S010, S011, S026: Election timeouts differ; only a leader or a granted vote resets one; a
 *       leader without a majority steps down.
 *   <li>{@code lease}: No lease is valid beyond 95% of the TTL since the last acknowledged
 *       keep-alive was sent, nor after a known end of its hold. With accurate clocks, none is valid
 *       when the log ends its hold; after a revocation, by the second keep-alive at a peer that has
 *       applied it. Every loss has a cause.
 *   <li>S161: No grant overtakes an earlier waiter, except a multi-lock by the leader's command.
 *   <li>{@code session}: No session expires within one TTL of its last acknowledged keep-alive, and
 *       no client gives it up early.
 *   <li>{@code progress}: A steady client keeps its session, gets responses, uses at most 3
 *       connections and rarely repeats a request. No client floods the peers, overruns a bounded
 *       wait or ignores refused credentials. A leader reports its completed membership changes.
 *   <li>{@code work}: Work runs once and under its lease, also during a close. Its result is
 *       returned if and only if the lease covered it.
 *   <li>{@code protocol}: The generator's responses, events and locks match a reference model,
 *       retries and retention windows included. A rejected or unsent request has no entry. Each
 *       wait ends with an event; a busy acquire closes its new session if unused.
 *   <li>{@code timed-end}: Maximum holds, {@code keepFor} and bounded waits never end early on the
 *       fastest clock, and are late by at most 250 ms plus 6 commit rounds on the slowest, not
 *       counting rounds that commit a full batch of other ends; a restart costs only the unrecorded
 *       time. No lease is valid beyond {@code maxHold} or {@code endAfter}.
 *   <li>{@code abandoned}: An abandoned hold or wait ends within 3 s for a steady client (later if
 *       a fault lost its request), and within 30 s of the last call for all. A steady client that
 *       has closed leaves none. If a large state leaves 32 entries or more uncommitted after the
 *       last call, the 30 s start once the peers have worked off that backlog and their queued
 *       requests.
 *   <li>{@code cached-lease}, {@code cached-token}, {@code cached-order}: Local leases of an
 *       exclusive hold do not overlap, and none is valid after the hold's release or expiry. Tokens
 *       never decrease, and repeat only within one cached hold. No reuse follows a revocation or
 *       overtakes its client's earlier conflicting acquire.
 *   <li>{@code cached-recall}, {@code cached-alarm}: No hold is reused after its recall, or while
 *       its session is at risk, counting the time of a suspend. Recalls arrive as promptly as
 *       revocations.
 *   <li>{@code cached-hand-over}: A steady client keeps an undisputed hold. At the end, a plain
 *       {@code tryAcquire} gets a lock that is idle in another cache (a wait of 5 s with slow disks
 *       or links).
 *   <li>{@code period}: No period is granted after its success, after a later period, or beyond its
 *       limit on attempts, and none that is far ahead of every peer's clock. A standby is answered
 *       by the entry that decides its period. After every entry, the record matches a model that
 *       keeps all attempts, so it survives eviction and restore. A run has the outcome that its
 *       application reported, and an unseen grant is given back. An unconfirmed grant never costs
 *       an attempt. A retry delay follows only a failure, never ends early, and holds up no later
 *       period. No standby waits for a free lock. An attempt is lost only by a fault, by an
 *       administrator, or by a close during its work.
 *   <li>{@code period-answer}: What a start is told is what the log decided, and a steady client
 *       learns it within 3 s. No work begins unconfirmed, and no transient failure ends a {@code
 *       standBy()} early. A period is refused only by a clock. A success is confirmed only if it is
 *       recorded, reported as unrecorded only if it never is, and retried until the session ends or
 *       a peer refuses it; only a fault or an administrator leaves it unrecorded. A steady start is
 *       never out of the queue for 15 s.
 *   <li>{@code job-run}: Every start ends, none is skipped as running before its wait is over, and
 *       the log has the options that the host has set. An attempt counts only if its work began or
 *       its host was confirming it. A retry delay ends on time.
 *   <li>{@code job-repair}: A repair settles the period that is meant, or has a cause for its
 *       refusal.
 *   <li>{@code job-report}: A job's state and history are those that its attempts and an
 *       independent calendar give.
 *   <li>{@code load}: A client keeps its budgets of dials and probes, and gives a slow handshake
 *       its time.
 *   <li>{@code retry}: A retried acquire of the Java client has one hold, and none after its
 *       rejection. A retried forced release has one response.
 *   <li>{@code resize}: A semaphore's limit survives eviction and restore.
 *   <li>{@code ordered}: At the end, a holder gets a free lock of a multi-lock that waits for it:
 *       at once with a {@code waiter}, otherwise after the pause or shortly before its time limit.
 *   <li>{@code foreign-hold}: No client releases a lock that a job took in its session.
 *   <li>{@code deadlock}: A wait is rejected only if it closes a cycle; waiting behind a multi-lock
 *       closes none. The log contains no cycle, and no two threads wait for each other for 3 s.
 *   <li>{@code shares}: No share or session limit is exceeded; a request is rejected only if an
 *       attempt did not fit, and what its own earlier attempt got does not count, unless the client
 *       has acknowledged that grant.
 *   <li>{@code history}: Responses agree with the log, and no free lock is refused.
 *   <li>{@code read}: A read reflects everything applied anywhere before it was sent.
 *   <li>{@code quorum}: A keep-alive or linearizable read succeeds only if a majority responded to
 *       the leader after it was sent.
 *   <li>{@code bootstrap}: A cluster starts only after every other initial member, or a majority
 *       with {@code --found}, has twice reported that it is empty and hears no cluster.
 *   <li>{@code snapshot}: A restored state machine behaves like the original; an open snapshot
 *       never changes.
 *   <li>{@code watch}, {@code election}: Events arrive exactly once and in order, and only a fault,
 *       burst, reconnection or snapshot resets a watch; leaders have increasing tokens and their
 *       own values, and the last report is current.
 *   <li>{@code linearizability}: The checker accepts the histories.
 *   <li>{@code storage}: After a crash, the real storage recovers all acknowledged writes and a
 *       prefix of the rest. With a corrupt file, it does the same or refuses to start; it never
 *       rejects intact data. If it starts, it must also commit and start again.
 *   <li>{@code healing}: Damaged files stay unchanged until a majority without their peer has
 *       responded to a leader. Then all are kept, through any crash, and no earlier copy is. The
 *       third damage is final.
 *   <li>{@code unheard}: Within 6 s of its grant, a waiter is notified or its peer stops renewing
 *       its session.
 *   <li>{@code memory}: No collection in a peer's Raft node or service exceeds 200 elements (2,000
 *       for pending requests) plus two per session and unapplied entry. Arrays are not counted.
 *   <li>{@code backup}: A backup contains everything applied before its request, and equals the
 *       state at its index. A longer or shorter file is rejected.
 *   <li>{@code restore}: Every backup can be restored. The new cluster has no sessions, holds or
 *       waits, and its tokens and session ids exceed all earlier ones.
 *   <li>{@code succession}: No client uses a lease, session or watch position in the next cluster,
 *       which serves it. No lease outlasts the operator's wait.
 *   <li>{@code versions}: No member receives data its version cannot read. A healthy, fully
 *       upgraded cluster uses all features within 5 s.
 *   <li>{@code slow-link}, in the attack {@code links}: A follower catches up in 1.3 times the
 *       bytes that it lacks, and in 1.3 times the time of a TCP copy plus two election timeouts. It
 *       keeps its leader, and delays no write that has a quorum without it.
 *   <li>{@code majority}, in the attack {@code links}: While a majority has no fault, it renews a
 *       session and applies an entry within twice the limit of silence plus four election timeouts.
 *   <li>{@code liveness}: A leader is elected within 5 s of healing and becomes ready, its log
 *       commits, and the peers converge. Progress extends the last three deadlines. No current peer
 *       claims to lag. In a quiet run, once all members have been running and connected for 10 s,
 *       each has applied what was committed after 5 s, and more unless a leader was idle then. At
 *       the end, every healed member is ready and serves a client.
 * </ul>
 *
 * <p>A client is <em>steady</em> while it runs undisturbed and reaches a healthy majority over a
 * link that fits its timeouts. Other faults may last, and an orderly close is no fault.
 */
@NullMarked
package io.holdfast.chaos.sim.checks;

import org.jspecify.annotations.NullMarked;
