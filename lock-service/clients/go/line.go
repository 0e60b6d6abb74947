package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	avoidedBroken   = time.Second
	avoidedStopping = 5 * time.Second
	avoidedHint     = 30 * time.Second // for the address of a leader that could not be reached
)

// A line is what the search knows about one connection, from its dial to its end. It is guarded by
// search.mu.
type line struct {
	address string
	opened  time.Time
	jitter  float64 // a factor around 1 for the pauses that depend on this line
	cancel  context.CancelFunc
	stage   stage
	conn    *conn // nil until the welcome
	leader  leaderHint

	probing       bool
	probeAt       time.Time // the earliest time for the next probe
	refusedProbes int       // since it last served
	hasServed     bool
	leaving       bool // the peer has sent the client away
	dropped       bool // the search takes no more news about it
}

func (l *line) peer() string {
	if l.conn == nil {
		return ""
	}
	return l.conn.welcome.Peer
}

func (l *line) dues() dues {
	if l.conn == nil {
		return dues{}
	}
	l.conn.mu.Lock()
	defer l.conn.mu.Unlock()
	return l.conn.dues
}

func (l *line) refuses() bool { return l.refusedProbes > 0 }

func (l *line) probe(alarm *alarm) {
	if !l.probing && alarm.isDue(l.probeAt) {
		l.probing = true
		l.conn.probe()
	}
}

func (l *line) close(why error) {
	if l.dropped = true; l.conn != nil {
		l.conn.close(why)
	}
	l.cancel()
}

// openLocked begins an attempt.
func (s *search) openLocked(address string) {
	ctx, cancel := context.WithCancel(s.ctx)
	l := &line{address: address, opened: time.Now(), jitter: 0.75 + rand.Float64()/2, cancel: cancel}
	s.attempts = append(s.attempts, l)
	s.endpoints.triedLearned = !s.endpoints.isConfigured(address)
	go func() {
		defer cancel()
		why := s.carry(ctx, l)
		s.update(l, func() { s.endLocked(l, why) })
	}()
}

// update tells the search news about a line, and reports whether it still cared for that line.
func (s *search) update(l *line, change func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.dropped {
		return false
	}
	change()
	signal(s.wake)
	return true
}

// carry connects a line, and returns why it has ended.
func (s *search) carry(ctx context.Context, l *line) error {
	token := s.token.current()
	c, err := s.dialer.dial(ctx, l.address, token, s.config.handshakeTimeout(), func(reached stage) {
		s.update(l, func() { l.stage = max(l.stage, reached) })
	})
	if err != nil && token != s.token.current() {
		return errTokenReplaced
	} else if err != nil {
		return err
	}
	c.onRequest = s.watch
	if !s.update(l, func() { s.welcomedLocked(l, c) }) {
		return c.close(errNotNeeded)
	}
	go c.write()
	go func() {
		c.close(c.read(func(event *message) { s.event(l, c, event) }, func(a answer) { s.answered(l, a) }))
	}()
	select {
	case <-c.closed:
	case <-ctx.Done():
	}
	return c.close(ErrClosed)
}

func (s *search) welcomedLocked(l *line, c *conn) {
	l.conn, l.leader = c, c.welcome.Leader
	s.pace.handshake, s.distrusted = time.Since(l.opened), nil
	if !s.admitsLocked(l) {
		return
	}
	s.endpoints.leader = l.leader
	if s.used == nil {
		s.useLocked(l) // There is no peer to leave. Unless this one serves, the search goes on.
	} else if s.closeAttemptsLocked(func(it *line) bool { return it != l && it.conn != nil && it.peer() == l.peer() }) {
		s.fruitlessLocked(l)
	}
}

// admitsLocked ends a line with an outdated token or to another cluster, before anything is sent on
// it. Only a configured address moves the client to another cluster, and only while no peer of its
// own serves it: a learned address, or one that a name once had, may have been given to a stranger.
func (s *search) admitsLocked(l *line) bool {
	if l.conn.token != s.token.last() {
		s.endLocked(l, errTokenReplaced)
		return false
	}
	named := l.conn.welcome.Cluster
	if s.cluster != "" && named != s.cluster {
		why := fmt.Errorf("it belongs to cluster %s, not to %s", named, s.cluster)
		isServed := s.used != nil && s.used.dues().waited(time.Now()) < s.config.attemptTimeout()
		if isServed || l.conn.atFormerAddress || !s.endpoints.isConfigured(l.address) {
			s.endLocked(l, why)
			return false
		}
		s.closeAttemptsLocked(func(it *line) bool { return it != l })
		if s.used != nil {
			s.endLocked(s.used, errors.New("another cluster answers"))
		}
		s.endpoints = newEndpoints(s.config.Endpoints)
	}
	s.cluster = named
	return true
}

func (s *search) answered(l *line, a answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.dropped {
		return
	}
	switch {
	case a.isService:
		l.hasServed, l.refusedProbes = true, 0
	case a.ofProbe:
		l.refusedProbes++
	}
	if a.ofProbe {
		l.probing, l.probeAt = false, time.Now().Add(backoff(max(1, l.refusedProbes), retryFirst, backoffMax))
	}
	if !a.OK && a.Leader.Peer != "" {
		l.leader, s.endpoints.leader = a.Leader, a.Leader
	}
	if !a.OK && a.Retry {
		s.troubles[l.address] = a.Error + ": " + a.Message
	} else if a.isService && !a.ofProbe {
		clear(s.troubles)
	}
	if a.isService && l != s.used {
		s.useLocked(l)
	} else if a.isService {
		if s.lateSince = (time.Time{}); !l.leaving {
			s.succeededLocked()
		}
	}
	if !a.OK || a.ofProbe || a.isService && s.searching {
		signal(s.wake)
	}
}

func (s *search) event(l *line, c *conn, event *message) {
	switch event.Event {
	case "goingAway":
		s.update(l, func() {
			l.leaving = true
			s.endpoints.avoid(l, avoidedStopping)
		})
	case "leader":
		s.update(l, func() {
			l.leader, s.endpoints.leader, l.probeAt = event.Leader, event.Leader, time.Time{}
			if l == s.used {
				go s.learnMembers(c)
			}
		})
	case "lock", "watchReset":
		c.changed(event.Lock)
	default:
		s.onEvent(c, event)
	}
}

func (s *search) learnMembers(c *conn) {
	reply := <-c.send(fields{"op": "cluster"}, false)
	if reply == nil {
		return
	}
	var members []string
	for _, peer := range reply.Peers {
		if peer.ClientAddress != "" {
			members = append(members, peer.ClientAddress)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if members != nil && c.welcome.Cluster == s.cluster {
		s.endpoints.learn(members)
	}
}

// endLocked is for a line that has broken or could not be opened. why is a *RefusedError if the
// peer refuses the credentials.
func (s *search) endLocked(l *line, why error) {
	if l.close(why); s.ctx.Err() != nil {
		return
	}
	if l.conn == nil {
		s.log.debug("cannot connect", "address", l.address, "error", why)
	} else {
		s.log.debug("disconnected", "address", l.address, "reason", why)
	}
	s.troubles[l.address] = why.Error()
	s.noteTrustLocked(l.address, why)
	s.endpoints.avoid(l, avoidedBroken)
	s.attempts = slices.DeleteFunc(s.attempts, func(it *line) bool { return it == l })
	var refusal *RefusedError
	isRefused := errors.As(why, &refusal)
	s.configuredFailed = s.configuredFailed || l != s.used && s.endpoints.isConfigured(l.address)
	isOwn := l == s.used || s.configuredFailed
	switch used := s.used; {
	case l == used:
		s.used, s.lateSince = nil, time.Time{}
		s.openAt = later(s.openAt, l.opened.Add(s.pace.lost(l, len(s.endpoints.all))))
	case used != nil && !s.searching:
		s.endpoints.avoidedHints.add(l.address, avoidedHint)
		if used.leader.ClientAddress == l.address { // It is not followed until it is named again.
			used.leader = leaderHint{}
		}
	default:
		if s.fruitlessLocked(l); isRefused && isOwn && used != nil && s.isBroken(used) {
			s.endLocked(used, errSilent)
		}
	}
	if isRefused && isOwn && s.used == nil && s.bestAttemptLocked() == nil {
		s.announceLocked(refusal)
	}
}
