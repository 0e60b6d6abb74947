package holdfast

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

// A line is the socket of one connection of the search. It is guarded by connections.mu.
type line struct {
	*peerConnection
	cancel context.CancelFunc
	stage  stage
	conn   *conn // nil until the welcome
}

func (s *connections) dialLocked(p *peerConnection) {
	ctx, cancel := context.WithCancel(s.ctx)
	l := &line{peerConnection: p, cancel: cancel}
	if host, _, _ := net.SplitHostPort(p.address); isLiteral(host) {
		l.stage = connecting
	}
	s.lines[p] = l
	go func() {
		defer cancel()
		why := s.carry(ctx, l)
		s.update(l, func() { s.endLocked(l, why) })
	}()
}

// closeLocked leaves the socket to carry, which may take its mutex.
func (s *connections) closeLocked(l *line) {
	delete(s.lines, l.peerConnection)
	l.cancel()
}

// update applies news about a line, and reports whether that line was still open.
func (s *connections) update(l *line, change func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isOpen := s.lines[l.peerConnection] != nil
	if isOpen {
		change()
	}
	return isOpen
}

// carry connects a line, and returns why it has ended.
func (s *connections) carry(ctx context.Context, l *line) error {
	token, began := s.token.current(), time.Now()
	c, err := s.dialer.dial(ctx, l.address, token, s.config.handshakeTimeout(), func(reached stage) {
		s.update(l, func() {
			l.stage = max(l.stage, reached)
			l.isConnected = l.stage >= established
		})
	})
	s.update(l, func() {
		wasClosed := err != nil && err != errHandshakeTimeout && l.stage == securing
		if (err == nil || wasClosed) && time.Since(began) >= handshakeQueued {
			if s.search.overloaded(s.now()); wasClosed {
				err = fmt.Errorf("closed after a long handshake; the cluster may be overloaded or down: %w", err)
			}
		}
	})
	if err != nil && token != s.token.current() {
		return errTokenReplaced
	} else if err != nil {
		return err
	}
	c.onRequest = func(kind requestKind) {
		s.update(l, func() {
			l.sent(kind, s.now())
			s.watchLocked()
		})
	}
	s.update(l, func() { s.welcomedLocked(l, c) })
	if ctx.Err() != nil {
		return c.close(ErrClosed)
	}
	defer context.AfterFunc(ctx, func() { c.close(ErrClosed) })()
	go c.write()
	return c.close(c.read(func(event *message) { s.event(l, c, event) }, func(a answer) { s.answered(l, a) }))
}

func (s *connections) welcomedLocked(l *line, c *conn) {
	l.conn = c
	clear(s.distrusted)
	if s.admitsLocked(l) {
		s.search.welcomed(l.peerConnection, c.welcome.Peer, c.welcome.Leader, s.now())
		s.advanceLocked()
	}
}

// admitsLocked ends a line with an outdated token or to another cluster, before anything is sent on
// it. Only a configured address moves the client to another cluster, and only while no peer of its
// own serves it: a learned address, or one that a name once had, may have been given to a stranger.
func (s *connections) admitsLocked(l *line) bool {
	if l.conn.token != s.token.Load().text {
		s.endLocked(l, errTokenReplaced)
		return false
	}
	named := l.conn.welcome.Cluster
	if s.cluster != "" && named != s.cluster {
		why := fmt.Errorf("it belongs to cluster %s, not to %s", named, s.cluster)
		isServed := s.used != nil && s.now() < s.used.owingFor(s.times.broken)
		if isServed || l.conn.atFormerAddress || !s.search.endpoints.isConfigured(l.address) {
			s.endLocked(l, why)
			return false
		}
		for _, other := range s.lines {
			if other != l {
				s.endLocked(other, errors.New("another cluster answers"))
			}
		}
		s.search.endpoints.learn(nil)
	}
	s.cluster = named
	return true
}

func (s *connections) answered(l *line, a answer) {
	s.update(l, func() {
		now, isRoutine := s.now(), l == s.used && s.search.state == stateServing
		if a.isFirst {
			l.heard(now)
		}
		isService := s.search.answered(l.peerConnection, a.kind, a.isRefusal(), now)
		if !a.OK && a.Leader.Peer != "" {
			s.search.leaderNamed(l.peerConnection, a.Leader)
		}
		switch {
		case a.Error == "overloaded":
			s.noteOverloadLocked(l.address, a.Message)
		case !a.OK && a.Retry:
			s.troubles[l.address] = a.Error + ": " + a.Message
		case isService && a.kind == kindProbe:
			delete(s.troubles, l.address)
		case isService:
			clear(s.troubles)
		}
		s.configuredFailed = s.configuredFailed && !isService
		if !isRoutine {
			s.wakeByLocked(0)
		}
	})
}

func (s *connections) event(l *line, c *conn, event *message) {
	s.update(l, func() {
		l.heard(s.now())
		switch event.Event {
		case "goingAway":
			s.search.sentAway(l.peerConnection, s.now())
			s.wakeByLocked(0)
		case "leader":
			s.search.leaderChanged(l.peerConnection, event.Leader)
			s.wakeByLocked(0)
			if l == s.used {
				go s.learnMembers(c)
			}
		}
	})
	switch event.Event {
	case "goingAway", "leader":
	case "lock", "watchReset":
		c.changed(event.Lock)
	default:
		s.onEvent(c, event)
	}
}

func (s *connections) learnMembers(c *conn) {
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
		s.search.endpoints.learn(members)
		s.watchLocked()
	}
}

// endLocked is for a line that has broken or could not be opened. why is a *RefusedError if the
// peer refuses the credentials.
func (s *connections) endLocked(l *line, why error) {
	if s.closeLocked(l); s.ctx.Err() != nil {
		return
	}
	if l.conn == nil {
		s.log.debug("cannot connect", "address", l.address, "error", why)
	} else {
		s.log.debug("disconnected", "address", l.address, "reason", why)
	}
	s.troubles[l.address] = why.Error()
	if refusal := (*connRefusal)(nil); errors.As(why, &refusal) && refusal.Code == "overloaded" {
		s.noteOverloadLocked(l.address, refusal.Message)
		s.search.overloaded(s.now())
	}
	s.noteTrustLocked(l.address, why)
	s.search.closed(l.peerConnection)
	s.wakeByLocked(0)
	s.configuredFailed = s.configuredFailed || l != s.used && s.search.endpoints.isConfigured(l.address)
	var refusal *RefusedError
	isRefused := errors.As(why, &refusal) && (l == s.used || s.configuredFailed)
	if l == s.used {
		s.used = nil
	} else if isRefused && s.used != nil && s.now() >= s.used.silentFor(s.times.broken) {
		s.endLocked(s.used, errSilent)
	}
	if isRefused && s.used == nil && s.search.firstWelcomed() == nil {
		s.choice = s.choice.end(refusal)
	}
}
