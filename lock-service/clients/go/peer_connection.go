package holdfast

import "time"

// A requestKind says what a request needs from the peer.
type requestKind int

const (
	kindLocal requestKind = iota
	kindQuorum
	kindProbe
)

const roundTripsPerHandshake = 4

// A peerConnection is what the search knows about one connection, from its dial to its end. Only an
// answer that needed a quorum counts as service: a peer that is cut off from the others still sends
// events, refusals and what it knows by itself.
type peerConnection struct {
	address  string
	dialedAt moment
	jitter   float64 // a factor around 1 for the pauses that depend on this connection

	isConnected, isWelcomed bool
	peer                    string
	leader                  leaderHint // that the peer has named last
	servedUnderLeader       int64      // requests since it named that leader
	isPreferred             bool       // the client moves here once it is welcomed
	drainsUntil             moment     // until then the peer is left although it serves
	refusals                int        // of probes, since it last served
	isProbing               bool
	probeAt                 moment        // the earliest time for the next probe
	latency                 time.Duration // the longest of the recent waits for a message

	inFlight, needingQuorum    int
	silentSince, unservedSince moment
	probeServedAt              moment
	// When the unanswered requests that need a quorum were sent. An answer counts for the oldest.
	backlog []moment
}

func (p *peerConnection) jittered(duration time.Duration) time.Duration {
	return time.Duration(float64(duration) * p.jitter)
}

func (p *peerConnection) sent(kind requestKind, now moment) {
	p.isProbing = p.isProbing || kind == kindProbe
	p.inFlight++
	p.silentSince = min(p.silentSince, now)
	if kind != kindLocal {
		p.needingQuorum++
		p.unservedSince = min(p.unservedSince, now)
	}
	if kind == kindQuorum {
		p.backlog = append(p.backlog, now)
	}
}

// heard notes that messages have arrived.
func (p *peerConnection) heard(now moment) {
	if p.inFlight > 0 {
		p.latency, p.silentSince = max(now-p.silentSince, p.latency/2), now
	}
}

// answered reports whether the answer is service. After any other, service that was owed stays owed.
func (p *peerConnection) answered(kind requestKind, isRefusal bool, now moment) bool {
	if p.inFlight--; p.inFlight == 0 {
		p.silentSince = never
	}
	if kind == kindLocal {
		return false
	}
	p.isProbing = p.isProbing && kind != kindProbe
	p.needingQuorum--
	if kind == kindQuorum {
		p.backlog = p.backlog[min(1, len(p.backlog)):]
	} else if !isRefusal {
		p.probeServedAt = now
	}
	switch {
	case !isRefusal && p.needingQuorum == 0:
		p.refusals, p.unservedSince = 0, never
	case !isRefusal:
		p.refusals, p.unservedSince = 0, now
	case kind == kindProbe:
		p.refusals++
		p.probeAt = now + p.jittered(doubled(probeBackoffFirst, p.refusals, backoffMax))
	}
	return !isRefusal
}

// silentFor is when the peer will have sent nothing for this long, although it owes an answer.
func (p *peerConnection) silentFor(duration time.Duration) moment {
	if p.silentSince == never {
		return never
	}
	return p.silentSince + duration
}

// owingFor is when the peer will have been silent or have given no service for this long.
func (p *peerConnection) owingFor(duration time.Duration) moment {
	if !p.isOwing() {
		return never
	}
	return min(p.silentSince, p.unservedSince) + duration
}

// behindFor is when a request will have waited for this long, however many answers arrive. A served
// probe gives the peer a quarter of that time, so that a search ends if all peers are as slow.
func (p *peerConnection) behindFor(duration time.Duration) moment {
	if len(p.backlog) == 0 {
		return never
	}
	return max(p.backlog[0]+duration, p.probeServedAt+duration/4)
}

func (p *peerConnection) isOwing() bool { return p.inFlight > 0 || p.unservedSince != never }

func (p *peerConnection) isAt(named leaderHint) bool {
	return p != nil && (named.Peer == p.peer || named.ClientAddress == p.address)
}
