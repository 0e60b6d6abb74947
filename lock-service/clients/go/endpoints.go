package holdfast

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// endpoints choose the next address: the leader's if it is known, otherwise the most promising of
// the configured and the learned ones, in turns.
//
// A learned address is followed by a configured one: after a rollout, every member's name may be
// stale, while a load balancer still leads to a peer. Only a configured address gets several lines
// at once, because it may lead to several peers.
type endpoints struct {
	configured, all []string
	members         []string
	leader          leaderHint
	triedLearned    bool
	reachedLearned  bool
	turn            int // in all
	configuredTurn  int
	avoided         avoidance
	// Separate, because one failed move to a peer must not exclude it: it may be the last one.
	avoidedHints avoidance
}

// An avoidance says until when each address is avoided.
type avoidance map[string]time.Time

func (a avoidance) add(address string, duration time.Duration) {
	now := time.Now()
	maps.DeleteFunc(a, func(_ string, until time.Time) bool { return until.Before(now) })
	a[address] = now.Add(duration)
}

func (a avoidance) has(address string) bool { return time.Now().Before(a[address]) }

// newEndpoints begins at a random address, so that clients spread over the peers.
func newEndpoints(configured []string) *endpoints {
	return &endpoints{configured: configured, all: configured, turn: rand.N(len(configured)),
		avoided: avoidance{}, avoidedHints: avoidance{}}
}

func (e *endpoints) learn(members []string) {
	e.members, e.all = members, slices.Clone(e.configured)
	for _, address := range members {
		if !slices.Contains(e.all, address) {
			e.all = append(e.all, address)
		}
	}
}

func (e *endpoints) isConfigured(address string) bool { return slices.Contains(e.configured, address) }

// areOfTwoMembers says whether the addresses certainly lead to two peers. Any other address may be a
// load balancer or an alias.
func (e *endpoints) areOfTwoMembers(one, other string) bool {
	return one != other && slices.Contains(e.members, one) && slices.Contains(e.members, other)
}

// avoid passes over the address of a line for a while, unless there is no other.
func (e *endpoints) avoid(l *line, duration time.Duration) {
	if e.leader.Peer == l.peer() { // The hint may name that peer by another address.
		e.leader = leaderHint{}
	}
	e.avoided.add(l.address, duration)
}

func (e *endpoints) reached(address string) {
	e.reachedLearned = e.reachedLearned || !e.isConfigured(address)
	e.triedLearned = false
	delete(e.avoided, address)
	delete(e.avoidedHints, address)
}

// isUnproven says whether it is a learned address, and no such address has led to a peer so far.
func (e *endpoints) isUnproven(address string) bool {
	return !e.reachedLearned && !e.isConfigured(address)
}

func (e *endpoints) followsHintTo(address string) bool {
	return address != "" && !e.avoided.has(address) && !e.avoidedHints.has(address)
}

// next returns the address to try. busy are those that have a line.
func (e *endpoints) next(busy []string) string {
	if e.triedLearned {
		return e.best(e.configured, &e.configuredTurn, busy)
	}
	hinted := e.leader.ClientAddress
	if e.leader = (leaderHint{}); e.followsHintTo(hinted) && !slices.Contains(busy, hinted) {
		return hinted
	}
	return e.best(e.all, &e.turn, busy)
}

// best returns the first of the most promising addresses from turn on, and moves turn past it.
func (e *endpoints) best(addresses []string, turn *int, busy []string) string {
	best := *turn % len(addresses)
	for i := range addresses {
		if other := (*turn + i) % len(addresses); e.rank(addresses[other], busy) < e.rank(addresses[best], busy) {
			best = other
		}
	}
	*turn = best + 1
	return addresses[best]
}

// rank is lower for a more promising address.
func (e *endpoints) rank(address string, busy []string) int {
	switch isBusy := slices.Contains(busy, address); {
	case isBusy && !e.isConfigured(address):
		return 2
	case isBusy || e.avoided.has(address):
		return 1
	}
	return 0
}
