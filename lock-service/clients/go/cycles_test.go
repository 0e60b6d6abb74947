package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"
)

const noLimit, shortLimit = time.Duration(0), 5 * time.Second

// A member of a cycle holds its lock and waits for that of the next.
type member struct {
	client    *Client
	limit     time.Duration
	byContext bool

	err    error
	ctxErr error
	waited time.Duration
}

// runCycle lets the members begin to wait in their order, and calls closed as the last one does.
func runCycle(prefix string, members []member, closed func()) {
	var holding, ended sync.WaitGroup
	holding.Add(len(members))
	ended.Add(len(members))
	for at := range members {
		m, own, next := &members[at], fmt.Sprint(prefix, at), fmt.Sprint(prefix, (at+1)%len(members))
		go func() {
			defer ended.Done()
			m.err = nest(background, m.client, []string{own}, func(ctx context.Context) error {
				holding.Done()
				holding.Wait()
				if at > 0 {
					if err := awaitWaiting(m.client, own, 1); err != nil {
						return err
					}
				}
				if at == len(members)-1 {
					closed()
				}
				began := time.Now()
				var options []Option
				if m.limit != noLimit && m.byContext {
					bounded, cancel := context.WithTimeout(ctx, m.limit)
					defer cancel()
					ctx = bounded
				} else if m.limit != noLimit {
					options = []Option{Wait(m.limit)}
				}
				defer func() { m.waited, m.ctxErr = time.Since(began), ctx.Err() }()
				return nest(ctx, m.client, []string{next}, nothing, options...)
			})
		}()
	}
	ended.Wait()
}

func checkGeneratedCycle(prefix string, seed int, detection Detection, clients []*Client, closed func()) error {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	members := make([]member, 1+random.IntN(4))
	isEndless := detection != DetectNever && random.IntN(5) == 0
	for at := range members {
		members[at] = member{client: clients[random.IntN(2)], byContext: random.IntN(2) == 0}
		if !isEndless {
			members[at].limit = []time.Duration{9 * time.Second, time.Minute, noLimit}[random.IntN(3)]
		}
	}
	loser := random.IntN(len(members))
	if !isEndless {
		members[loser].limit = shortLimit
	}
	atOnce := isEndless || detection == DetectAtOnce
	if atOnce {
		loser = len(members) - 1
	}
	runCycle(fmt.Sprint(prefix, seed, "/"), members, closed)

	m := members[loser]
	others := slices.Delete(slices.Clone(members), loser, loser+1)
	deadlineEnded := m.byContext && !atOnce
	for _, holds := range []bool{
		m.err != nil && !slices.ContainsFunc(others, func(it member) bool { return it.err != nil }),
		(m.waited < shortLimit*99/100) == atOnce,
		errors.Is(m.err, ErrDeadlock) == (detection != DetectNever),
		errors.Is(m.err, ErrBusy) == (m.limit != noLimit && !m.byContext),
		errors.Is(m.err, context.DeadlineExceeded) == (m.limit != noLimit && m.byContext),
		errors.Is(m.err, ErrOutcomeUnknown) == deadlineEnded,
		(m.ctxErr != nil) == deadlineEnded,
	} {
		if !holds {
			return fmt.Errorf("seed %d, detection %d: member %d should fail, with %v: %+v", seed, detection, loser, m.err, members)
		}
	}
	return nil
}

func clientsWith(t *testing.T, detection Detection) ([]*Client, string) {
	one, name := realClientWith(t, detection)
	other, _ := realClientWith(t, detection)
	return []*Client{one, other}, name
}

func TestOnlyTheWaitWhoseLimitEndsFirstFailsInGeneratedCycles(t *testing.T) {
	atLimit, name := clientsWith(t, 0)
	atOnce, _ := clientsWith(t, DetectAtOnce)
	never, _ := clientsWith(t, DetectNever)
	// A cycle must close well within the short limit. With more at once, that takes seconds on a busy machine.
	closing := make(chan struct{}, 6)
	concurrently(t, 90, func(seed int) error {
		closing <- struct{}{}
		closed := sync.OnceFunc(func() { <-closing })
		defer closed()
		return checkGeneratedCycle(name, seed, Detection(1+seed%3), [][]*Client{atLimit, atOnce, never}[seed%3], closed)
	})
}

func crossWithEqualLimits(t *testing.T, detection Detection) []member {
	clients, name := clientsWith(t, detection)
	members := []member{{client: clients[0], limit: 3 * time.Second}, {client: clients[1], limit: 3 * time.Second}}
	runCycle(name, members, func() {})
	failed := slices.DeleteFunc(members, func(it member) bool { return it.err == nil })
	equal(t, len(failed) > 0, true)
	return failed
}

func TestAProgramMayHandleOnlyTheDeadlock(t *testing.T) {
	for _, m := range crossWithEqualLimits(t, 0) {
		is(t, m.err, ErrDeadlock)
		refusedWith(t, m.err, "deadlock")
	}
}

func TestTheCodeIsBusyWithDetectionOff(t *testing.T) {
	for _, m := range crossWithEqualLimits(t, DetectNever) {
		refusedWith(t, m.err, "busy")
	}
}

func TestACycleThatBecomesEndlessIsReported(t *testing.T) {
	client, name := realClient(t)
	var first <-chan error
	is(t, await(t, inBackground(func() error {
		return nest(background, client, []string{name}, func(ctx context.Context) error {
			first = inBackground(func() error {
				return nest(background, client, []string{name + "b"}, func(ctx context.Context) error {
					if err := nest(ctx, client, []string{name}, nothing, Wait(2*time.Second)); !errors.Is(err, ErrDeadlock) {
						return fmt.Errorf("the bounded wait ended with %v", err)
					}
					return nest(ctx, client, []string{name}, nothing)
				})
			})
			return errors.Join(awaitWaiting(client, name, 1), nest(ctx, client, []string{name + "b"}, nothing))
		})
	})), ErrDeadlock)
	must(t, await(t, first))
}

func TestANestedTimeoutWithoutACycleIsNoDeadlock(t *testing.T) {
	client, name := realClient(t)
	_, err := client.Acquire(background, name)
	must(t, err)
	refusedWith(t, nest(background, client, []string{name + "outer", name}, nothing, Wait(time.Second)), "busy")
}

func TestAnUnknownDetectionIsRefused(t *testing.T) {
	_, err := New(Config{Endpoints: []string{"127.0.0.1:1"}, DetectDeadlocks: DetectNever + 1})
	mentions(t, err, "DetectDeadlocks must be")
}
