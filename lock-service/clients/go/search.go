package holdfast

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// A client with fewer served requests may be short-lived, and knows little of its latency.
const warmRequests = 16

type verb int

const (
	doDial verb = iota
	doProbe
	doClose
	doMove // Close the connection in use, if there is one, and use this one.
)

type action struct {
	verb       verb
	connection *peerConnection
}

// A search chooses the connection in use: a client leaves a peer because another one has served it.
// Attempts beside that connection carry only probes.
//
// It has no socket, timer or clock. It is told of events, and advance returns what to do. The Java
// and Python clients have the same machine, and all three replay the traces in ../search-traces.
type search struct {
	endpoints *endpoints
	times     *searchTimes
	jitter    func() float64 // from 0.75 to 1.25

	state                      searchState
	attempts                   []*peerConnection // open and not in use, oldest first
	used, lastUsed, lastDialed *peerConnection
	actions                    []action
	leader                     leaderHint // that any peer has named last
	served                     int64
	probingSince               moment
	overloadedUntil            moment
	dials, probes              budget
	now, deadline              moment // of the last advance
	wakeAt                     moment // when to call advance again, even without an event
}

func newSearch(endpoints *endpoints, times *searchTimes, jitter func() float64) *search {
	return &search{
		endpoints: endpoints, times: times, jitter: jitter, state: stateConnecting, wakeAt: never,
		dials: budget{interval: budgetInterval}, probes: budget{interval: probeInterval},
	}
}

// welcomed closes an earlier attempt at the same peer, because only the later is known to work.
func (s *search) welcomed(p *peerConnection, peer string, named leaderHint, now moment) {
	s.close(func(it *peerConnection) bool { return it.isWelcomed && it.peer == peer })
	p.isConnected, p.isWelcomed, p.peer = true, true, peer
	p.latency = (now - p.dialedAt) / roundTripsPerHandshake
	// Only the first welcome counts, or a slow link would hide a cluster that is down.
	if s.lastUsed == nil && now-p.dialedAt >= welcomeLate {
		s.overloaded(now)
	}
	s.leaderNamed(p, named)
}

// answered reports whether the answer is service.
// A peer that is behind ends a search only by serving its probe, because a trickle of answers to old
// requests renews no session in time.
func (s *search) answered(p *peerConnection, kind requestKind, isRefusal bool, now moment) bool {
	if !p.answered(kind, isRefusal, now) {
		return false
	}
	if p != s.used {
		p.isPreferred = true
	} else if !s.state.probes() || now < p.behindFor(s.times.behind) {
		s.signalService(p, now)
	}
	if kind == kindQuorum {
		s.served++
		p.servedUnderLeader++
	}
	return true
}

// leaderChanged is for a peer that reports a new leader or none, and so may answer a probe differently.
func (s *search) leaderChanged(p *peerConnection, named leaderHint) {
	p.probeAt = 0
	s.leaderNamed(p, named)
}

// leaderNamed is for a welcome or a refusal.
func (s *search) leaderNamed(p *peerConnection, named leaderHint) {
	if s.leader = named; named != p.leader {
		p.leader, p.servedUnderLeader = named, 0
	}
}

func (s *search) sentAway(p *peerConnection, now moment) {
	if p.drainsUntil = now + drainTime; p == s.used {
		s.signal(onSentAway)
	}
}

// overloaded says that a peer has had no capacity for a connection, or only after a long time.
func (s *search) overloaded(now moment) { s.overloadedUntil = now + s.times.overloadLasts }

func (s *search) isOverloaded(now moment) bool { return now < s.overloadedUntil }

// closed is for a connection that has broken, or could not be opened.
func (s *search) closed(p *peerConnection) {
	if s.remove(p); p == s.used {
		s.used = nil
		s.signal(onLost)
	}
}

// renew replaces the connection in use by a new one to its address, once that is welcomed.
func (s *search) renew(now moment) {
	if s.used != nil {
		s.now = now
		s.close(func(*peerConnection) bool { return true })
		s.dial(s.used.address).isPreferred = true
	}
}

// advance returns what is due, in order. isNeeded says whether a call, a session or an observer needs
// a peer, and deadline when the first of them runs out of time.
func (s *search) advance(now moment, isNeeded bool, deadline moment) []action {
	s.now, s.deadline, s.wakeAt = now, deadline, never
	for next := s.successor(); next != nil; next = s.successor() {
		s.moveTo(next)
	}
	if !isNeeded {
		s.signal(onIdle)
	}
	for isNeeded && s.hasComeOrWake(s.timeoutAt()) {
		s.probingSince = now
		s.signal(onTimeout)
	}
	if s.state.probes() {
		s.probe(s.used)
	} else if s.state == stateServing {
		s.followLeader()
	}
	for _, p := range s.attempts {
		if p.isWelcomed && (isNeeded || p.refusals == 0) {
			s.probe(p)
		}
	}
	for isNeeded && s.state.dials() && s.hasComeOrWake(s.dialAt()) {
		s.dial(s.nextAddress())
	}
	due := s.actions
	s.actions = nil
	return due
}

func (s *search) signal(signal searchSignal) { s.state = cmp.Or(transitions[s.state][signal], s.state) }

func (s *search) signalService(p *peerConnection, now moment) {
	if now < p.drainsUntil {
		s.signal(onSentAway)
	} else {
		s.signal(onServed)
		s.endpoints.served()
	}
}

// hasComeOrWake reports whether the moment has come. If not, the search wakes then at the latest.
func (s *search) hasComeOrWake(at moment) bool {
	if at > s.now {
		s.wakeAt = min(s.wakeAt, at)
	}
	return at <= s.now
}

func (s *search) isHurried() bool {
	return s.deadline != never && s.hasComeOrWake(s.deadline-s.times.haste)
}

// successor returns the attempt that has served. A client without a working connection has no peer
// to leave, and takes one that has not.
func (s *search) successor() *peerConnection {
	if next := s.first(func(it *peerConnection) bool { return it.isWelcomed && it.isPreferred }); next != nil {
		return next
	}
	if s.used == nil {
		return cmp.Or(s.first(func(it *peerConnection) bool { return it.isWelcomed && s.mayServe(it) }), s.firstWelcomed())
	}
	next := s.first(func(it *peerConnection) bool { return it.refusals > 0 })
	if next == nil || !s.hasComeOrWake(s.used.silentFor(s.times.broken)) {
		return nil
	}
	return next
}

func (s *search) moveTo(next *peerConnection) {
	s.remove(next)
	for _, p := range s.attempts {
		p.isPreferred = false
	}
	s.used, s.lastUsed = next, next
	s.endpoints.reached(next.address)
	s.actions = append(s.actions, action{doMove, next})
	s.signal(onMoved)
	if next.isPreferred || s.now < next.drainsUntil {
		s.signalService(next, s.now)
	}
}

func (s *search) mayServe(p *peerConnection) bool { return p.refusals == 0 && s.now >= p.drainsUntil }

func (s *search) timeoutAt() moment {
	if s.used == nil || !s.used.isOwing() || s.state == stateSearching {
		return never
	}
	timeout := s.times.probeTimeout(s.used.latency, s.isHurried(), s.served >= warmRequests)
	if s.state == stateProbing {
		return s.probingSince + timeout*3/4 + s.used.jittered(timeout)
	}
	if s.isHurried() {
		return min(s.used.owingFor(timeout), s.used.behindFor(s.times.behind))
	}
	return s.used.owingFor(timeout)
}

// probe lets repetitions leave half of the budget to the probes that are more likely to be served.
func (s *search) probe(p *peerConnection) {
	burst := budgetProbes
	if p.refusals > 0 && p.probeAt > 0 {
		burst /= 2
	}
	if !p.isProbing && s.hasComeOrWake(max(p.probeAt, s.probes.allowsAt(burst))) {
		s.probes.spend(s.now)
		p.sent(kindProbe, s.now)
		s.actions = append(s.actions, action{doProbe, p})
	}
}

// followLeader closes the attempts, except one to the leader, which is dialed once the saved hop is
// worth a connection. Handshakes with the address in use run out: if they were closed, a load balancer
// that counts connections would prefer the peer that hangs, and send all other clients there.
func (s *search) followLeader() {
	address := s.used.leader.ClientAddress
	if s.used.isAt(s.used.leader) || s.served < warmRequests {
		address = ""
	}
	leadsThere := func(it *peerConnection) bool { return it.address == address }
	s.close(func(it *peerConnection) bool {
		return !leadsThere(it) && (it.isWelcomed || it.address != s.used.address)
	})
	if address != "" && s.used.servedUnderLeader >= warmRequests && s.first(leadsThere) == nil && s.hasComeOrWake(s.budgetAt()) {
		s.used.servedUnderLeader = math.MinInt64 // Once for each leader that it names.
		s.dial(address)
	}
}

// dialAt is when an address is free, and the budget, the backoff and every head start allow a dial.
func (s *search) dialAt() moment {
	at := never
	for _, address := range s.endpoints.all {
		at = min(at, s.freeAt(address))
	}
	at = max(at, s.budgetAt())
	if last := s.lastDialed; last != nil {
		at = max(at, last.dialedAt+last.jittered(dialBackoff(s.endpoints.rounds(), s.firstWelcomed() != nil)))
	}
	if s.used == nil && s.lastUsed != nil {
		at = max(at, s.lastUsed.dialedAt+reconnectMin)
	}
	for _, p := range s.attempts {
		if s.mayServe(p) {
			at = max(at, p.dialedAt+p.jittered(s.headStart(p)))
		}
		if s.lastUsed == nil && p.isConnected {
			at = max(at, s.overloadedUntil) // A new client waits in one queue at a time.
		}
	}
	return at
}

// freeAt gives a peer one attempt at a time. A configured address that has not connected is no peer.
func (s *search) freeAt(address string) (at moment) {
	for _, p := range s.attempts {
		if p.address == address && s.endpoints.isOfOnePeer(address) && (p.isConnected || !s.endpoints.isConfigured(address)) {
			at = max(at, p.silentFor(s.times.broken))
		}
	}
	return at
}

func (s *search) budgetAt() moment {
	if !s.isAnyOpen() {
		return 0
	}
	return s.dials.allowsAt(budgetDials)
}

func (s *search) isAnyOpen() bool { return s.used != nil || len(s.attempts) > 0 }

func (s *search) headStart(p *peerConnection) time.Duration {
	isSuspect := s.state == stateSearching &&
		(p.isWelcomed && p.peer == s.used.peer || !p.isWelcomed && p.address == s.used.address)
	hasReachedPeer := p.isWelcomed || p.isConnected && !s.endpoints.isUnproven(p.address)
	first, timeLeft := time.Duration(0), s.deadline-p.dialedAt
	if hasReachedPeer && !isSuspect {
		first = s.times.longHeadStart(timeLeft)
	} else {
		first = s.times.shortHeadStart(s.isHurried(), s.served >= warmRequests)
	}
	if s.lastUsed != nil {
		return first
	}
	return s.times.newHeadStart(first, slices.Index(s.attempts, p), timeLeft)
}

func (s *search) nextAddress() string {
	free := slices.DeleteFunc(slices.Clone(s.endpoints.all), func(it string) bool { return s.freeAt(it) > s.now })
	hint := s.leader.ClientAddress
	if s.lastUsed.isAt(s.leader) || !s.endpoints.isUntried(hint) || s.freeAt(hint) > s.now {
		hint = ""
	}
	return s.endpoints.next(free, hint)
}

func (s *search) dial(address string) *peerConnection {
	if s.isAnyOpen() {
		s.dials.spend(s.now)
	}
	p := &peerConnection{address: address, dialedAt: s.now, jitter: s.jitter(), silentSince: never, unservedSince: never}
	s.lastDialed, s.attempts = p, append(s.attempts, p)
	s.endpoints.dialed(address)
	s.actions = append(s.actions, action{doDial, p})
	return p
}

func (s *search) close(which func(*peerConnection) bool) {
	for p := s.first(which); p != nil; p = s.first(which) {
		s.remove(p)
		s.actions = append(s.actions, action{doClose, p})
	}
}

func (s *search) remove(p *peerConnection) {
	s.attempts = slices.DeleteFunc(s.attempts, func(it *peerConnection) bool { return it == p })
}

func (s *search) first(which func(*peerConnection) bool) *peerConnection {
	if i := slices.IndexFunc(s.attempts, which); i >= 0 {
		return s.attempts[i]
	}
	return nil
}

func (s *search) firstWelcomed() *peerConnection {
	return s.first(func(it *peerConnection) bool { return it.isWelcomed })
}
