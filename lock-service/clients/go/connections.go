package holdfast

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"
)

// An overloaded peer admits or closes a connection after 8 s at the latest, and under TLS it can give
// no other sign. A peer that hangs does neither, and wrong settings fail at once.
const handshakeQueued = 7 * time.Second

var errSilent = errors.New("the peer is not responding")

// connections run the search: they give it the events of the lines and a timer, and do what it says.
type connections struct {
	config  *Config
	log     *logger
	dialer  *dialer
	token   bearer
	onEvent func(*conn, *message)
	ctx     context.Context // ends when the client is closed
	times   *searchTimes

	mu      sync.Mutex // Whoever holds it takes no other mutex of a connection or a session.
	search  *search    // nil until the first need
	needs   map[*need]struct{}
	timer   *time.Timer
	timerAt moment
	origin  time.Time // of the search's clock, which stops while a timer is overdue
	lastNow moment
	lines   map[*peerConnection]*line
	used    *line
	cluster string
	choice  *task // ends when another line is in use, or a peer refuses the credentials

	troubles map[string]string
	// The last refusal for overload. It outlasts service, because keep-alives are served first.
	overload      string
	overloadUntil moment
	// Until when this process counts as starved of the CPU; see noteStarvation.
	starvedUntil moment
	// Until a configured address has failed too, a learned one that refuses may be a stranger's.
	configuredFailed bool
	distrusted       map[string]int // how often a certificate was refused at each address since the last welcome
	distrust         *task          // ends with the next such refusal, once they include every configured address
}

// A need is a call, a session or an observer that needs a peer until it ends.
type need struct {
	of       *connections
	deadline time.Time // guarded by of.mu
	origin   time.Time // of the search's clock when the need began
}

// need makes the client hurry as the deadline approaches, unless that is zero.
func (s *connections) need(deadline time.Time) *need {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.search == nil {
		jitter := func() float64 { return 0.75 + rand.Float64()/2 }
		s.search = newSearch(newEndpoints(s.config.Endpoints, rand.N(1<<20)), s.times, jitter)
	}
	n := &need{s, deadline, s.origin}
	s.needs[n] = struct{}{}
	s.watchLocked()
	return n
}

func (s *connections) needUntil(ctx context.Context) *need {
	deadline, _ := ctx.Deadline()
	return s.need(deadline)
}

func (n *need) extend(deadline time.Time) {
	n.of.mu.Lock()
	defer n.of.mu.Unlock()
	n.deadline = deadline
}

func (n *need) end() {
	n.of.mu.Lock()
	defer n.of.mu.Unlock()
	delete(n.of.needs, n)
}

// connect returns the connection in use to a caller with a need. It fails if a peer refuses the credentials.
func (s *connections) connect(ctx context.Context, ended <-chan struct{}) (*conn, error) {
	for s.ctx.Err() == nil {
		s.mu.Lock()
		used, choice := s.used, s.choice
		s.mu.Unlock()
		if used != nil && !isClosed(used.conn.closed) {
			return used.conn, nil
		}
		select {
		case <-choice.done:
			if choice.err != nil {
				return nil, choice.err
			}
		case <-ended:
			return nil, errSessionEnded
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-s.ctx.Done():
		}
	}
	return nil, ErrClosed
}

func (s *connections) hasConnected() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cluster != ""
}

// setToken ends the connection that uses another token. The next one goes to the same address.
func (s *connections) setToken(token string) {
	s.token.Store(&bearerToken{text: token})
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.used; l != nil && l.conn.token != token {
		s.search.renew(s.now())
		s.endLocked(l, errTokenReplaced)
		s.advanceLocked()
	}
}

func (s *connections) noteOverloadLocked(address, message string) {
	delete(s.troubles, address)
	s.overload, s.overloadUntil = address+": overloaded: "+message, s.now()+s.config.Timeout
}

// overloadSigns reports what has happened within the last timeout: a peer has refused for overload,
// a handshake or this process has been slow, and this process has been starved of the CPU.
func (s *connections) overloadSigns() (refused, slow, starved bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now() < s.overloadUntil, s.search != nil && s.search.isOverloaded(s.now()), s.now() < s.starvedUntil
}

// noteStarvation counts it as slow if this process has waited for the CPU for a tenth of the
// timeout, because it may then not have read what the peers have sent.
func (s *connections) noteStarvation(during *need) {
	began := time.Now()
	runtime.Gosched() // Timers may be punctual while the goroutines that have input wait.
	s.mu.Lock()
	defer s.mu.Unlock()
	if max(time.Since(began), s.origin.Sub(during.origin)) > s.config.Timeout/10 {
		s.starvedUntil = s.now() + s.config.Timeout
		s.troubles["this process"] = "it waits for the CPU"
		s.search.overloaded(s.now())
	}
}

func (s *connections) noteTrouble(subject string, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.troubles[subject] = why.Error()
}

// causes says what each address did, or still does, instead of serving.
func (s *connections) causes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, now := maps.Clone(s.troubles), s.now()
	for _, l := range s.lines {
		if now >= l.silentFor(probeTimeoutMin) {
			all[l.address] = errSilent.Error()
		} else if l.conn == nil && all[l.address] == "" {
			all[l.address] = l.stage.unfinished().Error()
		}
	}
	var causes []string
	for subject, why := range all {
		causes = append(causes, subject+": "+why)
	}
	if now < s.overloadUntil {
		causes = append(causes, s.overload)
	}
	slices.Sort(causes)
	return causes
}

func (s *connections) now() moment {
	s.lastNow = max(s.lastNow, time.Since(s.origin))
	return s.lastNow
}

// watchLocked follows a request or a need. At a peer that serves, that costs no timer of its own.
func (s *connections) watchLocked() {
	if s.search.state == stateServing {
		s.wakeByLocked(s.now() + probeTimeoutMin)
	} else {
		s.wakeByLocked(0)
	}
}

func (s *connections) wakeByLocked(at moment) {
	if at >= s.timerAt {
		return
	}
	if s.timerAt = at; s.timer != nil {
		s.timer.Stop() // Before Go 1.23, a Reset to an earlier time scans all timers of the process.
	}
	s.timer = time.AfterFunc(at-s.now(), s.wake)
}

// wake does not hold the time in which the process waited for the CPU against a peer. Go runs timers
// before the goroutines that have input, so a busy process would dial instead of reading its answers.
func (s *connections) wake() {
	runtime.Gosched()
	s.mu.Lock()
	defer s.mu.Unlock()
	if due, now := max(s.timerAt, s.lastNow), time.Since(s.origin); due < now {
		s.origin, s.lastNow = s.origin.Add(now-due), due
	}
	s.advanceLocked()
}

func (s *connections) advanceLocked() {
	if s.timerAt = never; s.ctx.Err() != nil {
		return
	}
	deadline := never
	for n := range s.needs {
		if !n.deadline.IsZero() {
			deadline = min(deadline, n.deadline.Sub(s.origin))
		}
	}
	actions := s.search.advance(s.now(), len(s.needs) > 0, deadline)
	s.wakeByLocked(s.search.wakeAt)
	for _, a := range actions {
		switch l := s.lines[a.connection]; {
		case a.verb == doDial:
			s.dialLocked(a.connection)
		case l == nil: // An earlier action has ended it.
		case a.verb == doProbe:
			go l.conn.send(fields{"op": "keepAlive", "session": probeSession}, false)
		case a.verb == doClose:
			s.closeLocked(l)
		case a.verb == doMove:
			s.useLocked(l)
		}
	}
}

func (s *connections) useLocked(l *line) {
	if s.used != nil {
		s.log.debug("disconnected", "address", s.used.address, "reason", "another connection is used")
		s.closeLocked(s.used)
	}
	s.used, s.configuredFailed = l, false
	if s.admitsLocked(l) { // The token may have changed since the welcome.
		s.log.debug("connected", "address", l.address, "peer", l.peer)
		go s.learnMembers(l.conn)
		s.choice = s.choice.end(nil)
	}
}
