package holdfast

import "time"

// dues are what a peer owes on one connection, and since when. Only an answer that needed a quorum
// counts as service: a peer that is cut off still sends events, refusals and what it knows by itself.
type dues struct {
	inFlight      int
	needingQuorum int // of those in flight
	silentSince   time.Time
	unservedSince time.Time     // zero if no service is owed
	usualSilence  time.Duration // the longest of the recent waits, which follows the network and the load
}

func needsQuorum(request fields) bool {
	op := request["op"]
	return op != "cluster" && op != "watch" && op != "unwatch"
}

func (d *dues) asked(needsQuorum bool, now time.Time) {
	if d.inFlight++; d.inFlight == 1 {
		d.silentSince = now
	}
	if needsQuorum {
		if d.needingQuorum++; d.unservedSince.IsZero() {
			d.unservedSince = now
		}
	}
}

func (d *dues) heard(now time.Time) {
	if d.inFlight > 0 {
		d.usualSilence = max(now.Sub(d.silentSince), d.usualSilence/2)
	}
	d.silentSince = now
}

// answered reports whether the answer is service. After any other, service that was owed stays owed.
func (d *dues) answered(neededQuorum bool, reply *message, now time.Time) bool {
	if d.inFlight--; !neededQuorum {
		return false
	}
	if d.needingQuorum--; !reply.OK && reply.Error != "session-expired" {
		return false
	}
	if d.unservedSince = now; d.needingQuorum == 0 {
		d.unservedSince = time.Time{}
	}
	return true
}

func (d dues) isOwing() bool { return d.inFlight > 0 || !d.unservedSince.IsZero() }

// silent is for how long the peer has sent nothing at all while it owed an answer.
func (d dues) silent(now time.Time) time.Duration {
	if d.inFlight == 0 {
		return 0
	}
	return now.Sub(d.silentSince)
}

// waited is for how long the peer has been silent, or has owed service without giving any.
func (d dues) waited(now time.Time) time.Duration {
	if d.unservedSince.IsZero() {
		return d.silent(now)
	}
	return max(d.silent(now), now.Sub(d.unservedSince))
}
