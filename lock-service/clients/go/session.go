package holdfast

import (
	"context"
	"slices"
	"sync"
	"time"
)

const marksMax = 8 // keep-alives that a session remembers, which span more than two TTLs

// The service forgets a response once the session has so many with higher request ids.
const responsesRemembered = 1024

// A mark says that the log ended at an index after a moment, so every later grant is younger.
type mark struct {
	sent  time.Time
	index int64
}

// A session's life is counted from the sending of the last acknowledged keep-alive. The service
// counts from a later moment, so the client knows of a loss first, even without a network.
type session struct {
	link    *link
	id      int64
	cluster string
	ttl     time.Duration
	ended   chan struct{}
	need    *need
	window  chan struct{} // one element for each request id from the lowest unanswered one

	mu               sync.Mutex
	loss             LossReason // set before ended is closed
	renewed          time.Time
	atRisk           chan struct{} // closed while the session is at risk
	marks            []mark
	attached         *conn
	lostOmitted      int64
	lossesUnreported bool // the next attach must find losses that no keep-alive lists
	leases           map[grant]*hold
	unconfirmed      map[grant]bool          // holds of lost leases that the application has yet to release
	working          map[grant]chan struct{} // holds of Run and the like; each channel is closed when its release begins
	pending          map[int64]*acquisition
	releases         map[grant]*release
	periodRequests   sync.WaitGroup // each is done when it has a lease, a release or no grant
	lastNumber       int64
	unanswered, open numberSet
}

func startSession(l *link, opened *message, c *conn, sent time.Time) *session {
	s := &session{
		link:        l,
		id:          opened.Session,
		cluster:     c.welcome.Cluster,
		ttl:         time.Duration(opened.TTLMillis) * time.Millisecond,
		ended:       make(chan struct{}),
		renewed:     sent,
		atRisk:      make(chan struct{}),
		leases:      map[grant]*hold{},
		unconfirmed: map[grant]bool{},
		working:     map[grant]chan struct{}{},
		pending:     map[int64]*acquisition{},
		releases:    map[grant]*release{},
		window:      make(chan struct{}, responsesRemembered),
	}
	s.unanswered.has, s.open.has = map[int64]bool{}, map[int64]bool{}
	s.need = l.need(s.keepAliveDeadline())
	go func() {
		sleep(s.renewAfter()-time.Since(sent), c.closed, s.ended) // The opening counts as a keep-alive.
		s.keepAlive()
	}()
	go s.watchClock()
	return s
}

func (s *session) renewAfter() time.Duration   { return s.ttl / 3 }
func (s *session) atRiskAfter() time.Duration  { return s.ttl * 2 / 3 }
func (s *session) lostAfter() time.Duration    { return s.ttl - s.ttl/20 }
func (s *session) answerWithin() time.Duration { return s.ttl / 6 }
func (s *session) retryAfter() time.Duration   { return min(s.ttl/24, time.Second) }

// keepAliveDeadline is when the next keep-alive should be answered. It gets no more than a try does,
// however long the TTL, because waiters learn through it that their peer has failed.
func (s *session) keepAliveDeadline() time.Time {
	return s.renewed.Add(s.renewAfter() + min(s.renewAfter(), s.link.config.tryTimeout()))
}

// age is the time since a moment. The monotonic clock stops while the machine is suspended, so the
// wall clock counts too, but can only make it longer.
func age(moment time.Time) time.Duration {
	now := time.Now()
	return max(now.Sub(moment), now.Round(0).Sub(moment.Round(0)))
}

// remaining is the time for which the session certainly lives. It acts on the time that has passed.
func (s *session) remaining() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.remainingLocked()
}

func (s *session) remainingLocked() time.Duration {
	elapsed := age(s.renewed)
	if elapsed >= s.atRiskAfter() && s.loss == "" && !isClosed(s.atRisk) {
		close(s.atRisk)
		s.link.log.warn("session at risk: no keep-alive was acknowledged", "session", s.id, "for", elapsed)
	}
	left := s.lostAfter() - elapsed
	if left <= 0 {
		s.endLocked(Expired)
	}
	if s.loss != "" {
		return 0
	}
	return left
}

// hasHolds reports whether the end of the session would free a lock that should stay taken.
func (s *session) hasHolds() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, keeping := s.nextKeepLocked()
	return len(s.leases)+len(s.unconfirmed) > 0 || keeping != nil
}

func (s *session) end(reason LossReason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endLocked(reason)
}

func (s *session) endLocked(reason LossReason) {
	if s.loss != "" {
		return
	}
	s.loss = reason
	if reason != Closed {
		s.link.log.warn("session lost", "session", s.id, "reason", reason, "leases", len(s.leases))
	}
	for _, h := range s.leases {
		h.endLocked(reason)
	}
	clear(s.unconfirmed)
	close(s.ended)
	if lost := s.link.config.OnSessionLost; lost != nil && reason != Closed {
		go lost()
	}
}

func (s *session) watchClock() {
	for !isClosed(s.ended) {
		s.mu.Lock()
		for _, h := range s.leases {
			if h.maxHold > 0 {
				h.remainingLocked()
			}
		}
		next := s.remainingLocked()
		if !isClosed(s.atRisk) {
			next = s.atRiskAfter() - age(s.renewed)
		}
		s.mu.Unlock()
		// Timers stop in a suspended machine, and a session at risk may recover: look often.
		sleep(min(next, s.answerWithin(), time.Second), s.ended, nil)
	}
}

func (s *session) keepAlive() {
	defer s.need.end()
	for s.remaining() > 0 {
		c, err := s.link.connect(context.Background(), s.ended)
		if err != nil {
			sleep(s.retryAfter(), s.ended, nil)
			continue
		}
		if s.enter(c); isClosed(s.ended) {
			return
		}
		sent := time.Now()
		answer := c.send(fields{"op": "keepAlive", "session": s.id}, false)
		answered, renewed := make(chan struct{}), false
		go func() { // An answer counts even if it comes after the next keep-alive was sent.
			renewed = s.keptAlive(c, sent, <-answer)
			close(answered)
		}()
		sleep(s.answerWithin(), answered, s.ended)
		switch {
		case isClosed(s.ended) || !isClosed(answered):
		case renewed:
			sleep(s.renewAfter()-time.Since(sent), c.closed, s.ended)
		default:
			sleep(s.retryAfter(), c.closed, s.ended)
		}
	}
}

func (s *session) acceptsLocked(reply *message) bool {
	if reply != nil && reply.Error == "session-expired" {
		s.endLocked(SessionEnded)
	}
	return s.remainingLocked() > 0 && reply != nil && reply.OK
}

// keptAlive reports whether the session is renewed and attached.
func (s *session) keptAlive(c *conn, sent time.Time, reply *message) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.acceptsLocked(reply) {
		return false
	}
	if sent.After(s.renewed) {
		s.renewed = sent
		s.need.extend(s.keepAliveDeadline())
	}
	if isClosed(s.atRisk) && age(s.renewed) < s.atRiskAfter() {
		s.atRisk = make(chan struct{})
	}
	if reply.Index > 0 {
		s.marks = append(s.marks[max(0, len(s.marks)+1-marksMax):], mark{sent, reply.Index})
	}
	for _, lost := range reply.Lost {
		s.dropLocked(lost.grant, lossReason(lost.Reason))
	}
	if reply.LostOmitted > s.lostOmitted {
		s.lostOmitted = reply.LostOmitted
		s.compareSoonLocked(true)
		s.attachLocked(c)
	}
	return s.attached != nil
}

// lossReason translates the service's reason for ending one hold.
func lossReason(reported string) LossReason {
	if reported == "holdExpired" {
		return HoldExpired
	}
	return Revoked
}

// enter comes before each request of the session. It ends the session if it cannot go on at c.
func (s *session) enter(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.welcome.Cluster != s.cluster {
		s.endLocked(SessionEnded) // There, this session's number may be a stranger's.
	} else if s.remainingLocked() > 0 && c != s.attached {
		s.attachLocked(c)
	}
}

func (s *session) event(c *conn, event *message) {
	if event.Session != s.id || c.welcome.Cluster != s.cluster {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case event.Event == "sessionEnded" || event.Reason == "session-ended":
		s.endLocked(SessionEnded)
	case event.Event == "revoked":
		s.dropLocked(grant{event.Lock, event.Token}, lossReason(event.Reason))
	case event.Event == "holdsReset":
		s.attachLocked(c)
	case event.Event == "cycle":
		for _, a := range s.pending {
			a.inCycle = a.inCycle || a.named != nil && slices.Contains(a.locks, event.Lock)
		}
	case event.Event == "granted" || event.Event == "grantedAll" || event.Event == "waitEnded":
		if a := s.pending[event.RequestID]; a == nil {
			return // The withdrawal finds the grant of a caller that has gone.
		} else if event.Reason == "cancelled" && event.Skipped == nil { // Its result may be a grant that is no longer stored.
			signal(a.recheck)
		} else if len(a.outcome) == 0 {
			a.outcome <- event
		}
	}
}

// A numberSet has request ids, which are added in order.
type numberSet struct {
	has  map[int64]bool
	gone int64 // all ids up to this one have been removed
}

// remove returns by how much gone has risen. No id above last has been added.
func (n *numberSet) remove(number, last int64) (risen int) {
	delete(n.has, number)
	for ; n.gone < last && !n.has[n.gone+1]; risen++ {
		n.gone++
	}
	return risen
}

// openNumber waits for a request id inside the window. The service keeps its answer until closeNumber.
func (s *session) openNumber(ctx context.Context) (int64, error) {
	select {
	case s.window <- struct{}{}:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.lastNumber++
		s.unanswered.has[s.lastNumber], s.open.has[s.lastNumber] = true, true
		return s.lastNumber, nil
	case <-s.ended:
		return 0, errSessionEnded
	case <-ctx.Done():
		return 0, s.link.interrupted(ctx, false)
	}
}

// slide moves the window to the lowest request that is still unanswered.
func (s *session) slide(answered int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range s.unanswered.remove(answered, s.lastNumber) {
		<-s.window
	}
}

func (s *session) closeNumber(number int64) {
	s.slide(number)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open.remove(number, s.lastNumber)
}

// numbered adds the session and an open request id to a request.
func (s *session) numbered(number int64, request fields) fields {
	s.mu.Lock()
	defer s.mu.Unlock()
	request["session"], request["requestId"], request["acknowledged"] = s.id, number, s.open.gone+1
	return request
}

func (s *session) do(ctx context.Context, call *call) (*message, error) {
	call.enter, call.ended = s.enter, s.ended
	reply, err := s.link.do(ctx, call)
	if err == nil && reply.Error == "session-expired" {
		s.end(SessionEnded)
		return nil, errSessionEnded
	}
	return reply, err
}

// doNumbered sends a request under a new id, and reports whether an attempt has no final answer.
// Each attempt is made for the feature level of its peer.
func (s *session) doNumbered(ctx context.Context, request func(level int) fields) (*message, bool, error) {
	number, err := s.openNumber(ctx)
	if err != nil {
		return nil, false, err
	}
	defer s.closeNumber(number)
	call := &call{}
	call.build = func() fields { return s.numbered(number, request(call.conn.welcome.Level)) }
	reply, err := s.do(ctx, call)
	return reply, call.uncertain, err
}
