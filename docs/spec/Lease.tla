------------------------------- MODULE Lease -------------------------------
(* The lease protocol, for one exclusive lock, one client and its rivals.    *)
(*                                                                           *)
(* Raft is abstract. There is the state of the committed log, entries that   *)
(* are appended and may commit later, a leader, and perhaps a deposed leader *)
(* that does not know it. The rivals exist only in the log: whatever they    *)
(* believe, the lock must not go to them while the client trusts its lease.  *)
(*                                                                           *)
(* A tick is a unit of time on the fastest peer's clock. Timers count down.  *)
(* Those of the service only enable an action, so they may fire late, as on  *)
(* a slower or paused peer. The client's clock may lose one tick in every    *)
(* SlowEvery. Every other step takes any time, and so does every message.    *)
EXTENDS Naturals

CONSTANTS
  Ttl,          \* in ticks
  SlowEvery,
  MaxHold,      \* in ticks; 0 for holds without a limit
  Caches,       \* whether the client asks for cached holds
  RequestsMax,  \* acquires that the client sends
  Faults,
  Off           \* the names of the rules that are disabled

ASSUME Faults \subseteq {"time", "late-renewal", "election", "reconnect", "force", "force-now"}
ASSUME Caches => MaxHold = 0

Rule(name) == name \notin Off

\* Sessions
Margin == Rule("Margin")                \* the client gives up a tick before its TTL is over
FromSending == Rule("FromSending")      \* it counts its TTL from the sending of a keep-alive
LaterRound == Rule("LaterRound")        \* a keep-alive needs a quorum round begun after it arrived
NotIfExpiring == Rule("NotIfExpiring")  \* and is refused once the session's expiry is proposed
OwnEntryFirst == Rule("OwnEntryFirst")  \* a new leader first applies an entry of its own term
FullTtl == Rule("FullTtl")              \* and then gives every session its full TTL

\* Timed holds. A mark is a moment at which the lock was certainly not granted yet.
Grace == Rule("Grace")        \* the service ends the hold one TTL later than MaxHold
FromMark == Rule("FromMark")  \* the client counts MaxHold from at most half a TTL after a mark
LogMarks == Rule("LogMarks")  \* a keep-alive is a mark only if its index is below the grant's

\* Late and repeated messages
ByToken == Rule("ByToken")                  \* a release or a timed end names its hold
HeldInAnswer == Rule("HeldInAnswer")        \* a repeated grant says whether its hold stands
RememberRevoked == Rule("RememberRevoked")  \* a revocation may overtake its grant
CompareHolds == Rule("CompareHolds")        \* after a reconnect, leases are compared with holds

\* Forced releases
Delay == Rule("Delay")                      \* a revoked hold keeps the lock for one TTL
LostInKeepAlive == Rule("LostInKeepAlive")  \* and every later keep-alive reports its loss

\* Cached locks
AfterLocalLease == Rule("AfterLocalLease")  \* a recalled hold is released after its local lease
NoneAfterRecall == Rule("NoneAfterRecall")  \* and begins no further one
NotIfWanted == Rule("NotIfWanted")          \* a hold is cached only if no rival waits at its grant
RecallOnAttach == Rule("RecallOnAttach")    \* a peer repeats the recall when the session attaches
RememberRecall == Rule("RememberRecall")    \* a recall may overtake its grant

VARIABLES
  log,       \* the committed state
  expiry,    \* whether an expiry of the session is appended and not committed
  ends,      \* holds whose release or timed end is on its way into the log
  leader,
  holdLeft,  \* the timer of a timed or revoked hold; every peer runs it, so it survives elections
  keepAlive, \* the one in flight
  inbox,     \* answers and events on their way to the client, in any order
  attached,  \* whether the session's events go to the client's connection
  client,
  lease
vars == <<log, expiry, ends, leader, holdLeft, keepAlive, inbox, attached, client, lease>>

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Less(a, b) == IF a > b THEN a - b ELSE 0

Life == IF Margin THEN Ttl - 1 ELSE Ttl
Allowance == Ttl \div 2
FullBudget == IF MaxHold = 0 THEN 0 ELSE MaxHold + Allowance

NoKeepAlive == [at |-> "none", age |-> 0, mark |-> FALSE, lost |-> 0]
NoLease == [held |-> FALSE,     \* whether the client has a hold that it has not given up
            inUse |-> FALSE,    \* whether the application has a lease of it
            retired |-> FALSE,  \* whether that lease is the last; always so for a plain hold
            left |-> 0,         \* of MaxHold
            stale |-> FALSE]

(* A hold is named by the number of the request that it was granted to.      *)
(* `stale` is for the properties only: the hold had ended when this was sent.*)
Granted(cached, repeated, stale) ==
  [is |-> "granted", held |-> ~(stale /\ HeldInAnswer), cached |-> cached,
   repeated |-> repeated, stale |-> stale]
Recall(hold) == [is |-> "recall", hold |-> hold]
Revoked(hold) == [is |-> "revoked", hold |-> hold]

Init ==
  /\ log = [open |-> TRUE,      \* the session
            hold |-> 0, cached |-> FALSE, rival |-> "idle",
            answer |-> "none",  \* stored for the client's latest request
            revoked |-> 0,      \* the hold that has ended, and still keeps the lock
            forced |-> FALSE,   \* whether an administrator ended that request's hold
            now |-> FALSE]      \* and freed the lock without the delay
  /\ expiry = FALSE /\ ends = {} /\ holdLeft = 0
  /\ leader = [ready |-> TRUE, live |-> TRUE, left |-> Ttl, deposed |-> FALSE,
               sinceOpening |-> IF FullTtl THEN 0 ELSE Ttl]
  /\ keepAlive = NoKeepAlive /\ inbox = {} /\ attached = TRUE
  /\ client = [life |-> Life,       \* until the session counts as lost
               exact |-> 0,         \* until the clock may lose a tick again
               request |-> 0, asking |-> FALSE,
               budget |-> 0,        \* until MaxHold and the allowance after the last mark
               missed |-> FALSE,    \* whether events of this request may have been lost
               revoked |-> FALSE,   \* whether its hold is known to have ended
               recalled |-> FALSE,  \* or to be recalled
               compare |-> FALSE]   \* whether a comparison of holds is due
  /\ lease = NoLease

Alive == client.life > 0
Renews == Alive \/ "late-renewal" \in Faults  \* the Java client does not; an HTTP caller may
Believes == Alive /\ lease.inUse /\ (MaxHold = 0 \/ lease.left > 0)  \* Lease.isValid()

Tell(event) == inbox' = IF attached THEN inbox \cup {event} ELSE inbox

Tick ==
  /\ "time" \in Faults
  /\ leader' = [leader EXCEPT !.left = Less(@, 1), !.sinceOpening = Less(@, 1)]
  /\ holdLeft' = Less(holdLeft, 1)
  /\ \E passed \in IF client.exact = 0 THEN {0, 1} ELSE {1} :
       /\ client' = [client EXCEPT !.life = Less(@, passed), !.budget = Less(@, passed),
                                   !.exact = IF passed = 0 THEN SlowEvery - 1 ELSE Less(@, 1)]
       /\ lease' = [lease EXCEPT !.left = Less(@, passed)]
       /\ keepAlive' = IF keepAlive.at = "none" THEN keepAlive
                       ELSE [keepAlive EXCEPT !.age = Min(@ + passed, Life)]
  /\ UNCHANGED <<log, expiry, ends, inbox, attached>>

-----------------------------------------------------------------------------
(* Sessions: SessionCore, LeaderRequests.keepAlive, SessionClock             *)

SendKeepAlive ==  \* gives up the one before
  /\ "time" \in Faults /\ Renews
  /\ keepAlive' = [NoKeepAlive EXCEPT !.at = "sent"]
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, inbox, attached, client, lease>>

LeaderTakesKeepAlive ==
  /\ keepAlive.at = "sent" /\ leader.ready
  /\ keepAlive' = [keepAlive EXCEPT !.at = "leader"]
  /\ leader' = [leader EXCEPT !.left = IF leader.live THEN Ttl ELSE @]
  /\ UNCHANGED <<log, expiry, ends, holdLeft, inbox, attached, client, lease>>

(* A round that the leader completed before it was deposed is this step too: *)
(* the answer is merely late. Its index shows whether the grant was made.    *)
ConfirmKeepAlive ==
  /\ keepAlive.at = "leader" /\ log.open /\ (leader.live \/ ~NotIfExpiring)
  /\ keepAlive' = [keepAlive EXCEPT !.at = "answered",
                                    !.mark = MaxHold > 0 /\ client.asking /\ log.answer # "granted",
                                    !.lost = IF log.forced /\ LostInKeepAlive THEN client.request ELSE 0]
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, inbox, attached, client, lease>>

DeposedLeaderAnswers ==  \* it cannot complete a round that begins now
  /\ keepAlive.at = "sent" /\ leader.deposed /\ ~LaterRound
  /\ keepAlive' = [keepAlive EXCEPT !.at = "answered"]
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, inbox, attached, client, lease>>

(* The former rule took every keep-alive for a mark until the connection     *)
(* broke, as if a peer that forwards keep-alives also applied the log.       *)
KeepAliveAnswered ==
  /\ keepAlive.at = "answered" /\ Renews
  /\ LET mark == IF LogMarks THEN keepAlive.mark ELSE ~client.missed
         lost == keepAlive.lost # 0 /\ keepAlive.lost = client.request IN
     /\ client' = [client EXCEPT
          !.life = Max(@, IF FromSending THEN Life - keepAlive.age ELSE Life),
          !.budget = IF client.asking /\ mark THEN Max(@, Less(FullBudget, keepAlive.age)) ELSE @,
          !.revoked = @ \/ (lost /\ client.asking)]
     /\ lease' = IF lost THEN NoLease ELSE lease
  /\ keepAlive' = NoKeepAlive
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, inbox, attached>>

ProposeExpiry ==
  /\ leader.ready /\ leader.live /\ leader.left = 0 /\ log.open
  /\ leader' = [leader EXCEPT !.live = FALSE]
  /\ expiry' = TRUE
  /\ UNCHANGED <<log, ends, holdLeft, keepAlive, inbox, attached, client, lease>>

CommitExpiry ==  \* by the leader that proposed it or by a successor; the client hears nothing
  /\ expiry /\ expiry' = FALSE
  /\ log' = [log EXCEPT !.open = FALSE, !.hold = 0, !.cached = FALSE]
  /\ holdLeft' = IF log.revoked = 0 THEN 0 ELSE holdLeft
  /\ UNCHANGED <<ends, leader, keepAlive, inbox, attached, client, lease>>

Elect ==
  /\ "election" \in Faults /\ leader.ready
  /\ leader' = [leader EXCEPT !.ready = FALSE, !.live = TRUE, !.left = 0, !.deposed = TRUE]
  /\ keepAlive' = IF keepAlive.at = "leader" THEN [keepAlive EXCEPT !.at = "sent"] ELSE keepAlive
  /\ UNCHANGED <<log, expiry, ends, holdLeft, inbox, attached, client, lease>>

Lead ==  \* once its own entry is committed, an earlier expiry is committed too or never will be
  /\ ~leader.ready
  /\ leader' = [leader EXCEPT !.ready = TRUE, !.left = IF FullTtl THEN Ttl ELSE leader.sinceOpening]
  /\ expiry' = (expiry /\ ~OwnEntryFirst)
  /\ UNCHANGED <<log, ends, holdLeft, keepAlive, inbox, attached, client, lease>>

-----------------------------------------------------------------------------
(* The lock in the log: LockStateMachine, Timers, Subscriptions              *)

Free == log.hold = 0 /\ log.revoked = 0 /\ log.rival # "holds"
Freed == [log EXCEPT !.hold = 0, !.cached = FALSE]
Recalled == log.cached /\ log.rival = "waits"  \* derived: no entry records a recall

GrantToClient ==
  /\ log.answer = "queued" /\ log.open /\ Free
  /\ LET cached == Caches /\ (log.rival # "waits" \/ ~NotIfWanted) IN
     /\ log' = [log EXCEPT !.hold = client.request, !.cached = cached, !.answer = "granted"]
     /\ Tell(Granted(cached, FALSE, FALSE))
  /\ holdLeft' = IF MaxHold = 0 THEN 0 ELSE MaxHold + (IF Grace THEN Ttl ELSE 0)
  /\ UNCHANGED <<expiry, ends, leader, keepAlive, attached, client, lease>>

RepeatGrant ==  \* the stored answer, for a request that is sent again after a reconnect
  /\ client.asking /\ client.missed /\ log.answer = "granted" /\ log.open
  /\ inbox' = inbox \cup {Granted(log.cached, TRUE, log.hold # client.request)}
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, attached, client, lease>>

ProposeTimedEnd ==
  /\ MaxHold > 0 /\ log.hold # 0 /\ holdLeft = 0 /\ leader.ready
  /\ ends' = ends \cup {[hold |-> log.hold, timed |-> TRUE]}
  /\ UNCHANGED <<log, expiry, leader, holdLeft, keepAlive, inbox, attached, client, lease>>

CommitEnd ==
  \E end \in ends :
    /\ ends' = ends \ {end}
    /\ IF log.hold = end.hold \/ (log.hold # 0 /\ ~ByToken)
       THEN /\ log' = Freed
            /\ holdLeft' = 0
            /\ IF end.timed THEN Tell(Revoked(log.hold)) ELSE UNCHANGED inbox
       ELSE UNCHANGED <<log, holdLeft, inbox>>
    /\ UNCHANGED <<expiry, leader, keepAlive, attached, client, lease>>

ForceRelease ==
  \E now \in BOOLEAN :
    /\ (IF now THEN "force-now" ELSE "force") \in Faults /\ log.hold # 0
    /\ LET mine == log.hold = client.request IN
       log' = [Freed EXCEPT !.forced = mine, !.now = now /\ mine,
                            !.revoked = IF now THEN 0 ELSE log.hold]
    /\ holdLeft' = IF now \/ ~Delay THEN 0 ELSE Ttl
    /\ Tell(Revoked(log.hold))
    /\ UNCHANGED <<expiry, ends, leader, keepAlive, attached, client, lease>>

EndSession ==  \* by an administrator; the client hears nothing
  /\ "force" \in Faults /\ log.hold # 0
  /\ log' = [Freed EXCEPT !.open = FALSE, !.revoked = log.hold]
  /\ holdLeft' = IF Delay THEN Ttl ELSE 0
  /\ UNCHANGED <<expiry, ends, leader, keepAlive, inbox, attached, client, lease>>

(* The timer ends it, or a release. Here every release does, because a lease *)
(* is given up before its release. Only work can outlast that.               *)
EndDelay ==
  /\ log.revoked # 0
  /\ holdLeft = 0 \/ [hold |-> log.revoked, timed |-> FALSE] \in ends
  /\ log' = [log EXCEPT !.revoked = 0] /\ holdLeft' = 0
  /\ UNCHANGED <<expiry, ends, leader, keepAlive, inbox, attached, client, lease>>

RivalQueues ==  \* a try on a cached lock queues too, and leaves after a short time
  /\ Caches /\ log.rival = "idle" /\ log' = [log EXCEPT !.rival = "waits"]
  /\ IF log.cached THEN Tell(Recall(log.hold)) ELSE UNCHANGED inbox
  /\ UNCHANGED <<expiry, ends, leader, holdLeft, keepAlive, attached, client, lease>>

GrantToRival ==
  /\ Free /\ log' = [log EXCEPT !.rival = "holds"]
  /\ UNCHANGED <<expiry, ends, leader, holdLeft, keepAlive, inbox, attached, client, lease>>

RivalLeaves ==
  /\ log.rival # "idle" /\ log' = [log EXCEPT !.rival = "idle"]
  /\ UNCHANGED <<expiry, ends, leader, holdLeft, keepAlive, inbox, attached, client, lease>>

-----------------------------------------------------------------------------
(* The client: Acquisition, LeaseCore, Attachment, CachedHold                *)

Acquire ==  \* news of earlier requests is ignored from now on
  /\ Alive /\ ~client.asking /\ ~lease.held /\ client.request < RequestsMax
  /\ client' = [client EXCEPT !.request = @ + 1, !.asking = TRUE, !.budget = FullBudget,
                              !.missed = ~attached, !.compare = FALSE]
  /\ log' = [log EXCEPT !.answer = "queued", !.forced = FALSE, !.now = FALSE]
  /\ inbox' = {}
  /\ UNCHANGED <<expiry, ends, leader, holdLeft, keepAlive, attached, lease>>

SendRelease == ends' = ends \cup {[hold |-> client.request, timed |-> FALSE]}

TakeGrant ==
  \E grant \in inbox :
    /\ grant.is = "granted" /\ client.asking /\ Alive
    /\ LET formerly == ~LogMarks /\ grant.repeated  \* the former rule had no allowance here
           budget == Less(client.budget, IF formerly THEN Allowance ELSE 0)
           left == IF FromMark THEN Min(MaxHold, budget) ELSE MaxHold
           usable == grant.held /\ ~client.revoked /\ (MaxHold = 0 \/ left > 0)
       IN /\ IF usable
             THEN /\ lease' = [held |-> TRUE, inUse |-> TRUE, left |-> left, stale |-> grant.stale,
                               retired |-> ~grant.cached \/ client.recalled]
                  /\ UNCHANGED ends
             ELSE SendRelease /\ UNCHANGED lease
          /\ client' = [client EXCEPT
               !.asking = FALSE, !.budget = 0, !.missed = FALSE, !.revoked = FALSE,
               !.recalled = FALSE, !.compare = usable /\ grant.repeated /\ CompareHolds]
    /\ inbox' = {event \in inbox : event.is # "granted"}
    /\ UNCHANGED <<log, expiry, leader, holdLeft, keepAlive, attached>>

TakeRevocation ==
  \E event \in inbox :
    /\ event.is = "revoked" /\ inbox' = inbox \ {event}
    /\ LET mine == event.hold = client.request IN
       /\ lease' = IF mine THEN NoLease ELSE lease
       /\ client' = [client EXCEPT !.revoked = @ \/ (mine /\ client.asking /\ RememberRevoked)]
    /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, attached>>

TakeRecall ==
  \E event \in inbox :
    /\ event.is = "recall" /\ inbox' = inbox \ {event}
    /\ LET mine == event.hold = client.request IN
       /\ lease' = [lease EXCEPT !.retired = @ \/ (mine /\ lease.held)]
       /\ client' = [client EXCEPT !.recalled = @ \/ (mine /\ client.asking /\ RememberRecall)]
    /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, attached>>

ChangeLease(next) ==
  lease' = next /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, inbox, attached, client>>

Reuse ==  \* a local lease, without a message
  /\ Caches /\ Alive /\ lease.held /\ ~lease.inUse /\ (~lease.retired \/ ~NoneAfterRecall)
  /\ ChangeLease([lease EXCEPT !.inUse = TRUE])

EndLease == lease.inUse /\ ChangeLease([lease EXCEPT !.inUse = FALSE, !.left = 0])

Retire ==  \* by the at-risk alarm, the idle time or the bound of the cache
  lease.held /\ ~lease.retired /\ ChangeLease([lease EXCEPT !.retired = TRUE])

Release ==
  /\ lease.held /\ lease.retired /\ (~lease.inUse \/ ~AfterLocalLease)
  /\ lease' = [NoLease EXCEPT !.inUse = lease.inUse] /\ SendRelease
  /\ client' = [client EXCEPT !.compare = FALSE]
  /\ UNCHANGED <<log, expiry, leader, holdLeft, keepAlive, inbox, attached>>

(* Events are lost: the connection broke, the client followed a new leader,  *)
(* or its peer installed a snapshot.                                         *)
Reconnect ==
  /\ "reconnect" \in Faults /\ Alive
  /\ inbox' = {} /\ attached' = FALSE /\ keepAlive' = NoKeepAlive
  /\ client' = [client EXCEPT !.missed = client.asking, !.compare = lease.held /\ CompareHolds]
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, lease>>

Attach ==
  /\ ~attached /\ attached' = TRUE
  /\ inbox' = IF Recalled /\ RecallOnAttach THEN inbox \cup {Recall(log.hold)} ELSE inbox
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, client, lease>>

Compare ==  \* a linearizable list of the session's holds
  /\ client.compare /\ attached
  /\ client' = [client EXCEPT !.compare = FALSE]
  /\ inbox' = IF log.hold = client.request THEN inbox ELSE inbox \cup {Revoked(client.request)}
  /\ UNCHANGED <<log, expiry, ends, leader, holdLeft, keepAlive, attached, lease>>

Next ==
  \/ Tick
  \/ SendKeepAlive \/ LeaderTakesKeepAlive \/ ConfirmKeepAlive \/ DeposedLeaderAnswers
  \/ KeepAliveAnswered \/ ProposeExpiry \/ CommitExpiry \/ Elect \/ Lead
  \/ GrantToClient \/ RepeatGrant \/ ProposeTimedEnd \/ CommitEnd
  \/ ForceRelease \/ EndSession \/ EndDelay
  \/ RivalQueues \/ GrantToRival \/ RivalLeaves
  \/ Acquire \/ TakeGrant \/ TakeRevocation \/ TakeRecall \/ Reuse \/ EndLease \/ Retire \/ Release
  \/ Reconnect \/ Attach \/ Compare
Spec == Init /\ [][Next]_vars

(* Retire is not fair: a busy client with a healthy session keeps its hold.  *)
FairSpec ==
  /\ Spec
  /\ WF_vars(Attach \/ RepeatGrant \/ TakeGrant \/ TakeRecall \/ Release \/ CommitEnd \/ GrantToRival)
  /\ WF_vars(EndLease)

(* Once the client has given up for good, it believes nothing any more.      *)
Relevant == Alive \/ (Renews /\ (log.open \/ keepAlive.at = "answered"))

-----------------------------------------------------------------------------
(* Properties                                                                *)

Conflict == Believes /\ log.rival = "holds"

(* No conflicting grant while the client believes in its lease. Only a       *)
(* forced release with `now` is exempt, if the grant was reported before it. *)
NoConflict == Conflict => (log.now /\ ~lease.stale)

(* Part of NoConflict: a grant that is repeated after its end is harmless.   *)
NoStaleLease == ~(Conflict /\ lease.stale)

(* A client that believes in a lease after a forced release will be told.    *)
LossIsReported ==
  (Believes /\ log.forced) => (Revoked(client.request) \in inbox \/ client.compare)

(* No starvation, once the client's connection stays up.                     *)
RivalIsServed == <>[][~Reconnect]_vars => (log.rival = "waits" ~> log.rival # "waits")

(* These must be violated with all rules on, or the properties hold only     *)
(* because nothing happens.                                                  *)
NeverRenewedByNewLeader ==
  [][~(Believes /\ leader.deposed /\ leader.left = Ttl /\ client'.life > client.life)]_vars
NeverTakenByExpiry == ~(lease.inUse /\ ~log.open /\ log.rival = "holds")
NeverTakenByTimer == ~(lease.inUse /\ Alive /\ log.rival = "holds")
NeverLeasedByRepeat == [][~(TakeGrant /\ Believes' /\ client'.compare)]_vars
NeverTakenAfterDelay == ~(Alive /\ log.forced /\ ends = {} /\ log.rival = "holds")
NeverReusedWhileWanted == [][~(Reuse /\ Recalled)]_vars
=============================================================================
