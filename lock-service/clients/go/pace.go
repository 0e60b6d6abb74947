package holdfast

import (
	"math/rand/v2"
	"time"
)

const (
	// Short enough to reach another peer before an election with the default timeouts ends.
	patienceUsual = 100 * time.Millisecond
	// A peer or proxy that closes every connection after one answer must cause no busy loop.
	afterWelcome = 10 * time.Millisecond
	backoffFirst = 50 * time.Millisecond
	backoffMax   = time.Second
	// A peer that answers will also tell when the cluster has a leader again.
	backoffInTouchMax = 4 * time.Second
)

// A pace says when the search probes and opens lines. These times only decide how soon the client
// tries something more: none of them ends a line or chooses a peer.
type pace struct {
	config      *Config
	floor       time.Duration // raises the shortest pauses; zero except in tests
	usesTLS     bool
	handshake   time.Duration // of the last line
	lostAt      time.Time     // when a line in use broke; zero if a peer has served since
	lostAddress string
	failures    int
}

func (c *Config) attemptTimeout() time.Duration { return c.Timeout / 4 }

// handshakeTimeout is long, because a handshake that is given up is work that a busy peer has done
// for nothing.
func (c *Config) handshakeTimeout() time.Duration {
	return min(max(c.Timeout, 10*time.Second), 30*time.Second)
}

// patience is for how long the line in use may owe an answer before it is probed.
func (p *pace) patience(d dues) time.Duration {
	most := max(time.Millisecond, min(p.config.attemptTimeout()/5, p.config.TTL/12))
	return min(most, max(p.floor, patienceUsual, 2*d.usualSilence))
}

// grace is how long after that the search begins.
func (p *pace) grace(l *line) time.Duration { return scaled(p.patience(l.dues()), 0.75+l.jitter) }

// beforeFollowing is for how long to put off a move to the leader, which is never urgent.
func (p *pace) beforeFollowing(l *line) time.Duration {
	return max(afterWelcome, scaled(p.handshake, l.jitter))
}

// headStart is the time that a line which may yet serve has to itself. For a doubtful line it is
// short. Otherwise it is a step longer once the line is established, and a step longer if it waits
// for the TLS handshake of a running peer. It doubles with every second attempt beside it, and the
// short one with every fourth.
func (p *pace) headStart(l *line, isDoubtful, leadsToRunningPeer bool, beside int) time.Duration {
	medium := min(max(200*time.Millisecond, p.config.TTL/8), p.config.attemptTimeout()/2, 2*time.Second)
	steps := []time.Duration{min(medium, max(p.floor, staggerMax)), medium, max(medium, min(p.config.TTL, p.config.Timeout)/3)}
	step, doublings := 0, beside/4
	if !isDoubtful && l.stage == established {
		step++
	}
	if !isDoubtful && p.usesTLS && leadsToRunningPeer {
		step++
	}
	if step > 0 {
		doublings = beside / 2
	}
	doubled := max(steps[step], afterWelcome) << min(doublings, 8)
	return scaled(min(doubled, p.config.handshakeTimeout()/3), l.jitter)
}

// failed returns the pause after an attempt that has brought nothing, counted from its start. There
// is none in the first round over the addresses, because each may be the only one that is up.
func (p *pace) failed(l *line, addresses int, inTouch bool) time.Duration {
	p.failures++
	switch rounds := p.failures / addresses; {
	case rounds > 0 && inTouch:
		return backoff(rounds, backoffFirst, backoffInTouchMax)
	case rounds > 0:
		return backoff(rounds, backoffFirst, backoffMax)
	case l.conn != nil:
		return afterWelcome
	}
	return 0
}

// lost returns the pause after the line in use has broken, counted from its start.
func (p *pace) lost(l *line, addresses int) time.Duration {
	p.lostAt, p.lostAddress = time.Now(), l.address
	if l.hasServed || time.Since(l.opened) >= backoffMax {
		p.failures = 0
		return afterWelcome
	}
	return p.failed(l, addresses, false)
}

// An alarm collects the earliest of the times that have not come yet.
type alarm struct{ now, next time.Time }

func (a *alarm) isDue(moment time.Time) bool {
	if moment.After(a.now) && (a.next.IsZero() || moment.Before(a.next)) {
		a.next = moment
	}
	return !moment.After(a.now)
}

func backoff(failures int, first, most time.Duration) time.Duration {
	return jitter(min(first<<min(failures-1, 16), most))
}

func jitter(duration time.Duration) time.Duration { return duration/2 + rand.N(duration/2) }

func scaled(duration time.Duration, factor float64) time.Duration {
	return time.Duration(float64(duration) * factor)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
