package holdfast

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

var (
	errSilent    = errors.New("the peer is not responding")
	errNotNeeded = errors.New("another connection has served")
)

// A search chooses the line in use. A client leaves a peer because another one has served it.
//
// A line in use that is late is probed. If that is late too, or the peer sends the client away, the
// line stays in use while attempts are opened beside it. They carry only probes, and the first line
// that serves ends the search. The client follows the leader in the same way.
type search struct {
	config   *Config
	log      *logger
	dialer   *dialer
	token    *bearer
	onEvent  func(*conn, *message)
	ctx      context.Context // ends when the client is closed
	users    atomic.Int64    // the calls, sessions and observers that need a peer
	wake     chan struct{}   // asks for a review
	watching atomic.Bool     // a review will come without another request

	mu        sync.Mutex
	endpoints *endpoints // nil until the first connect
	pace      pace
	cluster   string
	used      *line
	attempts  []*line
	choice    *task     // ends when another line is in use, or a peer refuses the credentials
	lateSince time.Time // when the line in use was found late; zero if it has served since
	openAt    time.Time
	followAt  time.Time
	searching bool
	troubles  map[string]string
	// Until a configured address has failed too, a learned one that refuses may be a stranger's.
	configuredFailed bool
	distrusted       []string // the addresses at which a certificate was refused since the last welcome
	distrust         *task    // ends with the next such refusal, once they include every configured address
}

// connect returns the connection in use. It fails if a peer refuses the credentials.
func (s *search) connect(ctx context.Context, ended <-chan struct{}) (*conn, error) {
	s.users.Add(1)
	defer s.users.Add(-1)
	for s.ctx.Err() == nil {
		s.mu.Lock()
		if s.endpoints == nil {
			s.endpoints = newEndpoints(s.config.Endpoints)
			go s.run()
		}
		used, choice := s.used, s.choice
		s.mu.Unlock()
		if used != nil && !isClosed(used.conn.closed) {
			return used.conn, nil
		}
		signal(s.wake)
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

// announceLocked wakes the callers of connect.
func (s *search) announceLocked(refusal error) {
	s.choice.err = refusal
	close(s.choice.done)
	s.choice = &task{done: make(chan struct{})}
}

func (s *search) hasConnected() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cluster != ""
}

// setToken ends the connection that uses another token. The next one goes to the same peer.
func (s *search) setToken(token string) {
	s.token.set(token)
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.used; l != nil && l.conn.token != token {
		s.closeAttemptsLocked(func(*line) bool { return true })
		s.endLocked(l, errTokenReplaced)
		s.endpoints.reached(l.address)
		s.endpoints.leader = leaderHint{l.peer(), l.address}
		s.openAt = time.Time{}
		signal(s.wake)
	}
}

func (s *search) noteTrouble(subject string, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.troubles[subject] = why.Error()
}

// causes says what each address did, or still does, instead of serving.
func (s *search) causes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]string{}
	for _, l := range s.attempts {
		if l.conn == nil {
			all[l.address] = l.stage.unfinished().Error()
		}
	}
	for subject, why := range s.troubles {
		all[subject] = why
	}
	for _, l := range s.linesLocked() {
		if s.isSilent(l) {
			all[l.address] = errSilent.Error()
		}
	}
	var causes []string
	for subject, why := range all {
		causes = append(causes, subject+": "+why)
	}
	slices.Sort(causes)
	return causes
}

// watch is called for each request, so it takes no mutex.
func (s *search) watch() {
	if !s.watching.Swap(true) {
		signal(s.wake)
	}
}

func (s *search) run() {
	for s.ctx.Err() == nil {
		s.mu.Lock()
		alarm := alarm{now: time.Now()}
		s.reviewLocked(&alarm)
		s.mu.Unlock()
		pause := time.Hour
		if !alarm.next.IsZero() {
			pause = time.Until(alarm.next)
		}
		sleep(pause, s.wake, s.ctx.Done())
	}
}

// reviewLocked does what is due, and sets the alarm for what is not.
func (s *search) reviewLocked(alarm *alarm) {
	s.watching.Store(false)
	if s.used != nil && s.isBroken(s.used) && s.bestAttemptLocked() != nil {
		s.endLocked(s.used, errSilent)
	}
	for s.used == nil && s.ctx.Err() == nil && s.bestAttemptLocked() != nil {
		s.useLocked(s.bestAttemptLocked())
	}
	needed, searched := s.users.Load() > 0, s.searching
	mayBeOvertaken := searched && needed && len(s.attempts) > 0
	s.searching = s.used == nil || s.isLateLocked(needed, alarm) || s.used.leaving ||
		mayBeOvertaken && !s.used.hasServed
	if !s.searching {
		s.followLocked(searched, alarm)
	} else if needed && alarm.isDue(s.nextOpeningLocked()) {
		var busy []string
		for _, l := range s.linesLocked() {
			busy = append(busy, l.address)
		}
		s.openLocked(s.endpoints.next(busy))
		alarm.isDue(s.nextOpeningLocked())
	}
	if needed && s.used != nil && s.used.leaving { // If it falls silent, the head starts become shorter.
		dues := s.used.dues()
		alarm.isDue(alarm.now.Add(s.pace.patience(dues) - dues.silent(alarm.now)))
	}
	for _, l := range s.attempts {
		if l.conn != nil && (needed || !l.refuses()) {
			l.probe(alarm)
		}
	}
}

func (s *search) isLateLocked(needed bool, alarm *alarm) bool {
	dues := s.used.dues()
	if !needed || !dues.isOwing() {
		s.lateSince = time.Time{}
		return false
	}
	s.watching.Store(true)
	if s.lateSince.IsZero() {
		if !alarm.isDue(alarm.now.Add(s.pace.patience(dues) - dues.waited(alarm.now))) {
			return false
		}
		s.lateSince = alarm.now
	}
	s.used.probe(alarm)
	return alarm.isDue(s.lateSince.Add(s.pace.grace(s.used)))
}

func (s *search) isSilent(l *line) bool {
	dues := l.dues()
	return dues.silent(time.Now()) >= s.pace.patience(dues)
}

// isBroken is true of a connection on which nothing at all arrives. That counts only once another
// has got an answer.
func (s *search) isBroken(l *line) bool {
	return l.dues().silent(time.Now()) >= s.config.attemptTimeout()
}

func (s *search) linesLocked() []*line {
	if s.used == nil {
		return s.attempts
	}
	return append(slices.Clip(s.attempts), s.used)
}

// nextOpeningLocked is when every line that may yet serve has had its head start.
func (s *search) nextOpeningLocked() time.Time {
	// Behind a load balancer, the members' own addresses often drop packets.
	mayCostAPeer := func(l *line) bool { return l.stage == established || s.endpoints.isConfigured(l.address) }
	due := s.openAt
	for _, l := range s.linesLocked() {
		if l.hasServed || l.refuses() || l.leaving {
			continue
		}
		beside := 0
		for _, other := range s.attempts {
			if other != l && mayCostAPeer(l) && mayCostAPeer(other) {
				beside++
			}
		}
		isDoubtful := s.leadsToPeerInUseLocked(l) || l.conn == nil && s.endpoints.isUnproven(l.address)
		due = later(due, l.opened.Add(s.pace.headStart(l, isDoubtful, s.leadsToRunningPeerLocked(l), beside)))
	}
	return due
}

// If one peer has failed, the other members run, but are busy with the handshakes of its clients. If
// it sends its clients away and still answers, it runs too.
func (s *search) leadsToRunningPeerLocked(l *line) bool {
	if s.used != nil && s.used != l {
		return s.used.leaving && !s.isSilent(s.used) || s.endpoints.areOfTwoMembers(l.address, s.used.address)
	}
	return time.Since(s.pace.lostAt) < s.config.TTL && s.endpoints.areOfTwoMembers(l.address, s.pace.lostAddress)
}

func (s *search) leadsToPeerInUseLocked(l *line) bool {
	switch {
	case s.used == nil || s.used == l:
		return false
	case l.conn != nil:
		return l.peer() == s.used.peer()
	}
	return l.address == s.used.address && s.isSilent(s.used)
}

// followLocked keeps an attempt beside a line that serves only if it leads to the leader. searched
// says that a search ends now, whose handshakes are no longer needed.
func (s *search) followLocked(searched bool, alarm *alarm) {
	leader := s.used.leader.ClientAddress
	if s.used.leader.Peer == s.used.peer() || leader == s.used.address || !s.endpoints.followsHintTo(leader) {
		leader = ""
	}
	if searched {
		s.leaveHandshakesLocked(s.used.address)
	}
	leadsThere := func(l *line) bool { return l.address == leader }
	s.closeAttemptsLocked(func(l *line) bool { return (searched || l.conn != nil) && !leadsThere(l) })
	if leader != "" && !slices.ContainsFunc(s.attempts, leadsThere) && alarm.isDue(s.followAt) {
		s.openLocked(leader)
	}
}

// leaveHandshakesLocked lets the handshakes with an address run out. If they were closed, a load
// balancer that counts connections would prefer the peer that hangs, and send all other clients there.
func (s *search) leaveHandshakesLocked(address string) {
	s.attempts = slices.DeleteFunc(s.attempts, func(l *line) bool {
		l.dropped = l.conn == nil && l.address == address
		return l.dropped
	})
}

// closeAttemptsLocked reports whether there were any.
func (s *search) closeAttemptsLocked(which func(*line) bool) bool {
	before := len(s.attempts)
	s.attempts = slices.DeleteFunc(s.attempts, func(l *line) bool {
		if which(l) {
			l.close(errNotNeeded)
		}
		return l.dropped
	})
	return len(s.attempts) < before
}

// bestAttemptLocked returns the welcomed attempt that is most likely to serve, or nil.
func (s *search) bestAttemptLocked() (best *line) {
	for _, l := range s.attempts {
		if l.conn != nil && (best == nil || best.refuses() || best.leaving) {
			best = l
		}
	}
	return best
}

func (s *search) useLocked(l *line) {
	if !s.admitsLocked(l) { // The token may have changed since the welcome.
		return
	}
	if s.used != nil {
		s.log.debug("disconnected", "address", s.used.address, "reason", errNotNeeded)
		s.used.close(errNotNeeded)
	}
	s.log.debug("connected", "address", l.address, "peer", l.peer())
	s.attempts = slices.DeleteFunc(s.attempts, func(it *line) bool { return it == l })
	s.used, s.lateSince, s.followAt = l, time.Time{}, time.Now().Add(s.pace.beforeFollowing(l))
	s.configuredFailed = false
	s.endpoints.reached(l.address)
	if l.leaving {
		s.fruitlessLocked(l)
	} else if l.hasServed {
		s.succeededLocked()
		delete(s.troubles, l.address)
	}
	go s.learnMembers(l.conn)
	s.announceLocked(nil)
}

func (s *search) succeededLocked() {
	s.pace.failures, s.pace.lostAt = 0, time.Time{}
	s.openAt, s.configuredFailed = time.Time{}, false
}

// fruitlessLocked delays the attempt after one that has brought nothing.
func (s *search) fruitlessLocked(l *line) {
	pause := s.pace.failed(l, len(s.endpoints.all), s.bestAttemptLocked() != nil)
	s.openAt = later(s.openAt, l.opened.Add(pause))
}
