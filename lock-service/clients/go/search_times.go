package holdfast

import (
	"math"
	"time"
)

// A moment is a time of the search, counted from any earlier one.
type moment = time.Duration

const (
	never moment = math.MaxInt64
	// Short enough to reach another peer before an election with the default timeouts ends.
	probeTimeoutMin = 100 * time.Millisecond
	// The delay between two connection attempts that RFC 8305 recommends.
	headStartShort = 250 * time.Millisecond
	// A peer or proxy that closes every connection after one answer must cause no busy loop.
	reconnectMin = 10 * time.Millisecond
	// A peer reports overload once a connection has waited for so long.
	welcomeLate = time.Second
	// For how long a peer that has sent the client away is left although it serves.
	drainTime = 5 * time.Second
	// Beside an open connection, a client may dial so often at once, and then once per interval.
	budgetDials = 16
	// Shorter than the longest backoff, so that a long outage leaves the budget full.
	budgetInterval = 500 * time.Millisecond
	// On all its connections, a client may probe so often at once, and then once per interval.
	budgetProbes  = 8
	probeInterval = 125 * time.Millisecond

	dialBackoffFirst  = 40 * time.Millisecond
	probeBackoffFirst = 16 * time.Millisecond
	backoffMax        = 800 * time.Millisecond
	// A peer that has welcomed an attempt will report when the cluster has a leader again.
	backoffWelcomedMax = 3200 * time.Millisecond
)

// searchTimes only decide how soon the client tries something more: none of them chooses a peer.
type searchTimes struct {
	// The client hurries when a deadline is this close. It is the time that a try may take.
	haste time.Duration
	// A connection on which nothing at all has arrived for this long counts as broken.
	broken time.Duration
	// For so long after a sign of overload, the cluster counts as overloaded.
	overloadLasts time.Duration
	// A peer is behind once a request has waited for this long, even if it answers earlier ones.
	behind time.Duration
	// The initial timeout of RFC 6298, for a client that knows little about its cluster.
	initialTimeout                          time.Duration
	probeTimeoutMin, probeTimeoutHurriedMax time.Duration
	headStartMin, headStartMax              time.Duration
}

func newSearchTimes(config *Config) *searchTimes {
	broken := config.attemptTimeout()
	initial := max(headStartShort, min(time.Second, config.TTL/8, broken/2))
	return &searchTimes{
		haste:                  config.tryTimeout(),
		broken:                 broken,
		overloadLasts:          config.Timeout,
		behind:                 initial,
		initialTimeout:         initial,
		probeTimeoutMin:        probeTimeoutMin,
		probeTimeoutHurriedMax: min(broken/5, config.TTL/12),
		headStartMin:           headStartShort,
		headStartMax:           max(initial, min(2500*time.Millisecond, config.TTL/4, broken)),
	}
}

// probeTimeout is for how long the peer in use may owe an answer before it is probed.
func (t *searchTimes) probeTimeout(latency time.Duration, hurried, warm bool) time.Duration {
	switch {
	case hurried:
		return min(t.probeTimeoutHurriedMax, max(t.probeTimeoutMin, 2*latency))
	case warm:
		return min(t.broken, max(t.probeTimeoutMin, 2*latency))
	}
	return min(t.broken, max(t.initialTimeout, 2*latency))
}

// shortHeadStart is for an attempt that probably leads to no peer, or to the one that has failed.
func (t *searchTimes) shortHeadStart(hurried, warm bool) time.Duration {
	if hurried || warm {
		return t.headStartMin
	}
	return t.initialTimeout
}

// longHeadStart is for an attempt that may be queued at a busy peer.
func (t *searchTimes) longHeadStart(timeLeft time.Duration) time.Duration {
	return min(t.headStartMax, max(t.initialTimeout, timeLeft/3))
}

// newHeadStart is for a client that has not been welcomed yet: each earlier attempt that is still open
// doubles a head start, as far as the deadline leaves time for further dials.
func (t *searchTimes) newHeadStart(first time.Duration, earlier int, timeLeft time.Duration) time.Duration {
	return max(first, doubled(first, earlier+1, timeLeft-t.broken))
}

// dialBackoff is the pause after a dial. The first round has none, because any address may be the only one.
func dialBackoff(rounds int, isWelcomed bool) time.Duration {
	switch {
	case rounds == 0:
		return 0
	case isWelcomed:
		return doubled(dialBackoffFirst, rounds, backoffWelcomedMax)
	}
	return doubled(dialBackoffFirst, rounds, backoffMax)
}

func doubled(first time.Duration, times int, most time.Duration) time.Duration {
	return min(first<<min(times-1, 8), most)
}
