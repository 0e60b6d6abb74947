package holdfast

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	// Short enough to reach another peer before an election with the default timeouts ends.
	silenceMax = 100 * time.Millisecond
	// Bounds the load that waiting clients add to a slow peer.
	pingIntervalMax     = time.Second
	probeConnectTimeout = 500 * time.Millisecond
)

// probe finds the new leader if the peer at c stops responding without closing its socket.
//
// A peer that is silent with requests in flight is pinged. If it ignores that too, another peer is
// asked for the leader. c stays in use meanwhile, so a false alarm repeats no request.
func (l *link) probe(c *conn) {
	silence := max(time.Millisecond, min(silenceMax, l.config.Timeout/16))
	interval := min(pingIntervalMax, l.config.Timeout/8)
	var pinged time.Time
	for c.awaitRequest() {
		sleep(silence, c.closed, nil)
		if c.silentFor() >= silence && time.Since(pinged) >= interval {
			pinged = time.Now()
			l.ping(c, silence)
		}
	}
}

// ping looks for another leader until c answers or ends.
func (l *link) ping(c *conn, silence time.Duration) {
	sent, answer := time.Now(), c.send(fields{"op": "cluster"}, false)
	unanswered, stop := context.WithCancel(l.ctx)
	go func() {
		<-answer
		stop()
	}()
	var others []string
	for sleep(silence, unanswered.Done(), nil); unanswered.Err() == nil && c.isSilentSince(sent); sleep(silence, unanswered.Done(), nil) {
		if len(others) == 0 {
			if others = l.addressesExcept(c.address); len(others) == 0 {
				return
			}
		}
		if leader := l.askForLeader(unanswered, others[0], c); leader != "" && c.isSilentSince(sent) {
			l.follow(leader)
		}
		others = others[1:]
	}
}

// addressesExcept returns the other known addresses in random order.
func (l *link) addressesExcept(excluded string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.DeleteFunc(slices.Concat(l.config.Endpoints, l.members), func(it string) bool { return it == excluded })
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// askForLeader waits until the peer at address names a leader other than the silent peer, and returns
// the leader's address. That is empty if ctx or the connection ends first.
func (l *link) askForLeader(ctx context.Context, address string, silent *conn) (leader string) {
	c, err := l.dialer.dial(l.ctx, address, l.currentToken(), probeConnectTimeout)
	if err != nil {
		return ""
	}
	done := errors.New("the probe has ended")
	defer c.close(done)
	defer context.AfterFunc(ctx, func() { c.close(done) })()
	if c.welcome.Cluster != silent.welcome.Cluster {
		return ""
	}
	report := func(_ *conn, news *message) {
		if named := news.Leader; named.Peer != "" && named.Peer != silent.welcome.Peer {
			leader = named.ClientAddress
			c.close(done)
		}
	}
	if report(c, c.welcome); leader == "" {
		_ = c.read(report)
	}
	return leader
}
