package holdfast

import (
	"cmp"
	"maps"
	"slices"
)

const membersMax = 64

// endpoints are the configured addresses and those of the members. Every address gets its turn: the
// next one is that which was used longest ago.
//
// The leader's address goes first once in each search. A learned address is followed by a configured
// one: after a rollout, every member's name may be stale, while a load balancer still leads to a peer.
type endpoints struct {
	offset                        int // where to begin in each list, so that clients spread over the peers
	configured, members, all      []string
	turns                         map[string]int // the number of the last turn of each address
	turn, turnBeforeSearch        int
	dialedLearned, reachedLearned bool
}

func newEndpoints(configured []string, offset int) *endpoints {
	e := &endpoints{offset: offset, turns: map[string]int{}}
	e.configured = e.rotated(configured)
	e.all = e.configured
	return e
}

func (e *endpoints) rotated(addresses []string) []string {
	addresses = distinct(addresses)
	first := e.offset % max(1, len(addresses))
	return slices.Concat(addresses[first:], addresses[:first])
}

// learn replaces the addresses of the members.
func (e *endpoints) learn(members []string) {
	e.members = e.rotated(members[:min(len(members), membersMax)])
	e.all = distinct(slices.Concat(e.configured, e.members))
	maps.DeleteFunc(e.turns, func(address string, _ int) bool { return !slices.Contains(e.all, address) })
}

func (e *endpoints) isConfigured(address string) bool { return slices.Contains(e.configured, address) }

// isOfOnePeer reports whether the address leads to one peer. Any other may be a load balancer.
func (e *endpoints) isOfOnePeer(address string) bool {
	return slices.Contains(e.members, address) || !e.isConfigured(address)
}

// isUnproven reports whether it is a learned address, and no such address has led to a peer so far.
func (e *endpoints) isUnproven(address string) bool {
	return !e.reachedLearned && !e.isConfigured(address)
}

// rounds is how many times the search has dialed as many connections as there are addresses.
func (e *endpoints) rounds() int { return (e.turn - e.turnBeforeSearch) / len(e.all) }

// isUntried reports whether the search has not dialed this address yet.
func (e *endpoints) isUntried(address string) bool { return e.turns[address] <= e.turnBeforeSearch }

// next returns the address to dial: one of those that are free, or the leader's unless that is empty.
func (e *endpoints) next(free []string, leader string) string {
	choice := slices.DeleteFunc(slices.Clone(free), func(it string) bool { return !e.isConfigured(it) })
	if !e.dialedLearned || len(choice) == 0 {
		if leader != "" {
			return leader
		}
		choice = free
	}
	return slices.MinFunc(choice, func(a, b string) int { return cmp.Compare(e.turns[a], e.turns[b]) })
}

func (e *endpoints) dialed(address string) {
	e.turn++
	e.turns[address], e.dialedLearned = e.turn, !e.isConfigured(address)
}

// reached notes that the connection in use goes to this address from now on.
func (e *endpoints) reached(address string) {
	e.turns[address], e.dialedLearned = e.turn, false
	e.reachedLearned = e.reachedLearned || !e.isConfigured(address)
}

// served notes that the search has ended.
func (e *endpoints) served() { e.turnBeforeSearch = e.turn }
