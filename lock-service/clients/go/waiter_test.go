package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"
)

// nest runs work in one block for each name, the first outermost.
func nest(ctx context.Context, client *Client, names []string, work func(context.Context) error, options ...Option) error {
	if len(names) == 0 {
		return work(ctx)
	}
	return client.Run(ctx, names[0], func(ctx context.Context, _ *Lease) error {
		return nest(ctx, client, names[1:], work, options...)
	}, options...)
}

func nothing(context.Context) error { return nil }

func awaitWaiting(client *Client, name string, count int) error {
	for end := time.Now().Add(testTimeout); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if info, err := client.Read(background, name); err != nil || info.Waiting == count {
			return err
		}
	}
	return fmt.Errorf("%s never had %d waiters", name, count)
}

func TestABlockThatWaitsForItselfIsADeadlockThatMatchesItsBounds(t *testing.T) {
	client, name := realClientWith(t, DetectAtOnce)
	timed, cancel := context.WithTimeout(background, testTimeout)
	defer cancel()
	for _, ctx := range []context.Context{background, timed} {
		for _, options := range [][]Option{nil, {Wait(testTimeout)}} {
			err := await(t, inBackground(func() error {
				return nest(background, client, []string{name}, func(context.Context) error {
					return nest(ctx, client, []string{name}, nothing, options...)
				})
			}))
			is(t, err, ErrDeadlock)
			refusedWith(t, err, "deadlock")
			equal(t, errors.Is(err, ErrBusy), options != nil)
			equal(t, errors.Is(err, context.DeadlineExceeded), ctx == timed)
		}
	}
	client.waiters.Range(func(any, any) bool { t.Error("a waiter outlives its block"); return false })
}

func TestOneOfTwoBlocksInOppositeOrdersFails(t *testing.T) {
	one, name := realClient(t)
	other, _ := realClient(t)
	for _, second := range []*Client{one, other} {
		var holding sync.WaitGroup
		holding.Add(2)
		cross := func(client *Client, outer, inner string) <-chan error {
			return inBackground(func() error {
				return client.RunAll(background, []string{outer, outer + "too"}, func(ctx context.Context, _ *Leases) error {
					holding.Done()
					holding.Wait()
					return nest(ctx, client, []string{inner}, nothing)
				})
			})
		}
		x, y := cross(one, name+"a", name+"b"), cross(second, name+"b", name+"a")
		errX, errY := await(t, x), await(t, y)
		is(t, errors.Join(errX, errY), ErrDeadlock)
		equal(t, errX == nil || errY == nil, true)
	}
}

func awaitWaitingOrEnd(t *testing.T, client *Client, name string, ended <-chan error) {
	for waiting := 0; waiting == 0 && len(ended) == 0; time.Sleep(time.Millisecond) {
		info, err := client.Read(background, name)
		must(t, err)
		waiting = info.Waiting
	}
}

func TestANestedReaderOutlastsAWriterThatGivesUp(t *testing.T) {
	client, name := realClient(t)
	must(t, nest(background, client, []string{name}, func(ctx context.Context) error {
		writer := inBackground(func() error { return nest(background, client, []string{name}, nothing, Wait(500*time.Millisecond)) })
		awaitWaitingOrEnd(t, client, name, writer)
		must(t, nest(ctx, client, []string{name}, nothing, Shared()))
		is(t, await(t, writer), ErrBusy)
		return nil
	}, Shared()))
}

func TestAGoroutineThatInheritsAContextMayWaitForItsBlock(t *testing.T) {
	client, name := realClient(t)
	var detached <-chan error
	must(t, nest(background, client, []string{name}, func(ctx context.Context) error {
		detached = inBackground(func() error { return nest(context.WithoutCancel(ctx), client, []string{name}, nothing) })
		return awaitWaiting(client, name, 1)
	}))
	must(t, await(t, detached))
}

func TestALeaseFromAcquireMayBeReleasedWhileItsBlockWaits(t *testing.T) {
	client, name := realClient(t)
	must(t, nest(background, client, []string{name + "outer"}, func(ctx context.Context) error {
		lease, err := client.Acquire(ctx, name)
		must(t, err)
		released := inBackground(func() error { return errors.Join(awaitWaiting(client, name, 1), lease.Release(background)) })
		return errors.Join(nest(ctx, client, []string{name}, nothing), await(t, released))
	}))
}

func TestAWaiterIsNotNamedWhileItHasALeftover(t *testing.T) {
	for name, leave := range map[string]func(script, context.Context){
		"release": func(s script, ctx context.Context) {
			s.client.Run(ctx, "granted", func(_ context.Context, lease *Lease) error { return lease.Release(cancelled()) })
		},
		"withdrawal": func(s script, ctx context.Context) {
			nest(ctx, s.client, []string{"queued"}, nothing, Wait(time.Millisecond))
		},
	} {
		simulateCase(t, name, func(t *testing.T) {
			s := newScriptWith(t, longTTL, 3*time.Second)
			next := make(chan struct{})
			go nest(background, s.client, []string{"outer"}, func(ctx context.Context) error {
				leave(s, ctx)
				nest(ctx, s.client, []string{"during"}, nothing)
				<-next
				own := new(terms)
				s.client.enterBlock(own)
				own.waiter.settled(ctx, testTimeout) // An acquire would give up sooner on a slow machine.
				return nest(ctx, s.client, []string{"after"}, nothing)
			})
			waiters := map[string]string{}
			var leftovers []received
			for settling := false; ; {
				request := await(t, s.requests)
				if request.Op != "acquire" {
					leftovers = append(leftovers, request)
				} else if waiters[request.Lock] = request.Waiter; request.Lock == "after" {
					break
				}
				switch {
				case request.Op != "acquire":
				case request.Lock == "queued":
					request.answer(fields{"result": "queued"})
				case request.Lock != "during":
					request.answer(fields{"token": 1})
				case !settling:
					settling = true
					close(next)
					fallthrough
				default:
					request.answer(fields{"result": "busy"})
				}
				for ; settling && len(leftovers) > 0; leftovers = leftovers[1:] {
					leftovers[0].answer(nil)
				}
			}
			equal(t, waiters["outer"] != "", true)
			equal(t, waiters["during"], "")
			equal(t, waiters["after"], waiters["outer"])
		})
	}
}

func TestARequestWaitsForLeftoversForAPartOfItsOwnLimit(t *testing.T) {
	for name, c := range map[string]struct {
		wait   time.Duration
		waiter bool
	}{"try": {0, false}, "short": {time.Second, false}, "long": {time.Hour, true}} {
		simulateCase(t, name, func(t *testing.T) {
			s := newScriptWith(t, longTTL, time.Hour)
			go nest(background, s.client, []string{"outer"}, func(ctx context.Context) error {
				s.client.Run(ctx, "left", func(_ context.Context, lease *Lease) error {
					lease.beginRelease(parting{})
					return nest(ctx, s.client, []string{"next"}, nothing, Wait(c.wait))
				})
				return nil
			})
			s.expect("acquire").answer(fields{"token": 1})
			s.expect("acquire").answer(fields{"token": 2})
			request := await(t, s.requests)
			if c.waiter {
				equal(t, request.Op, "release")
				request.answer(nil)
			}
			if request.Op != "acquire" { // Otherwise the release stays in flight.
				request = s.expect("acquire")
			}
			equal(t, request.Waiter != "", c.waiter)
		})
	}
}

func TestADeadlineIsSentAsTheLimitAndOnlyACancellationEndsTheWaitBeforeIt(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithTimeout(background, time.Hour)
		defer cancel()
		acquiring := s.start(ctx, "a")
		request := s.expect("acquire")
		equal(t, (time.Duration(request.WaitMillis) * time.Millisecond).Round(10*time.Minute), time.Hour)
		request.answer(fields{"result": "queued"})
		s.event(fields{"event": "waitEnded", "requestId": request.RequestID, "reason": "timeout"})

		again := s.expect("acquire")
		equal(t, again.RequestID > request.RequestID, true)
		again.answer(fields{"result": "queued"})
		s.event(fields{"event": "waitEnded", "requestId": again.RequestID, "reason": "cancelled"})
		s.expect("acquire").answer(fields{"result": "busy", "repeated": true})
		is(t, await(t, acquiring).err, ErrBusy)
	})
}

// An orderedProgram takes random locks, and only ones above those that it holds or that wait for it.
type orderedProgram struct {
	prefix string
	// Blocks may wait for goroutines that take locks. Such nesting is not declared, so it would wait for
	// the pause of a multi-lock (docs/clients.md) if the waits had no time limits.
	hasChildren bool
	detached    chan error
	running     sync.WaitGroup
}

func (p *orderedProgram) runAll(ctx context.Context, client *Client, names []string, work func(context.Context, *Leases) error) error {
	if !p.hasChildren {
		return client.RunAll(ctx, names, work)
	}
	for {
		if err := client.RunAll(ctx, names, work, Wait(500*time.Millisecond)); !isRefusedAsBusy(err) {
			return err
		}
	}
}

const orderedLocks = 5

func (p *orderedProgram) run(ctx context.Context, client *Client, seed uint64, lowest, depth int) error {
	random := rand.New(rand.NewPCG(seed, 0))
	if lowest >= orderedLocks || depth == 0 {
		return nil
	}
	lock := lowest + random.IntN(orderedLocks-lowest)
	names := []string{fmt.Sprint(p.prefix, lock)}
	if lock+1 < orderedLocks && random.IntN(3) == 0 {
		lock += 1 + random.IntN(orderedLocks-lock-1)
		names = append(names, fmt.Sprint(p.prefix, lock))
	}
	return p.runAll(ctx, client, names, func(ctx context.Context, _ *Leases) error {
		first, second := random.Uint64(), random.Uint64()
		below := func(ctx context.Context, seed uint64) error { return p.run(ctx, client, seed, lock+1, depth-1) }
		switch random.IntN(5) {
		case 0: // one after the other
			return errors.Join(below(ctx, first), below(ctx, second))
		case 1: // side by side, sharing the context
			if !p.hasChildren {
				break
			}
			child := inBackground(func() error { return below(ctx, first) })
			return errors.Join(below(ctx, second), <-child)
		case 2: // beside the block and after it, so with any lock
			p.running.Add(1)
			go func() {
				defer p.running.Done()
				p.detached <- p.run(context.WithoutCancel(ctx), client, first, 0, depth-1)
			}()
		case 3: // after a wait that was given up
			short, cancel := context.WithTimeout(ctx, time.Duration(random.IntN(3000))*time.Microsecond)
			defer cancel()
			if err := below(short, first); errors.Is(err, ErrDeadlock) {
				return err
			}
		}
		return below(ctx, second)
	})
}

func TestOrderedProgramsNeverDeadlock(t *testing.T) {
	t.Run("without limits", func(t *testing.T) { runOrderedPrograms(t, false) })
	t.Run("with children", func(t *testing.T) { runOrderedPrograms(t, true) })
}

func runOrderedPrograms(t *testing.T, hasChildren bool) {
	one, name := realClientWith(t, DetectAtOnce) // Else a false cycle with a time limit is only logged.
	other, _ := realClientWith(t, DetectAtOnce)
	p := orderedProgram{prefix: name, hasChildren: hasChildren, detached: make(chan error, 10_000)}
	concurrently(t, 6, func(worker int) error {
		for round := range 8 {
			seed := uint64(worker*100 + round)
			if err := p.run(background, []*Client{one, other}[worker%2], seed, 0, 3); err != nil {
				return fmt.Errorf("seed %d: %w", seed, err)
			}
		}
		return nil
	})
	must(t, await(t, inBackground(func() error { p.running.Wait(); return nil })))
	for len(p.detached) > 0 {
		must(t, <-p.detached)
	}
	for lock := range orderedLocks {
		_, err := other.Acquire(background, fmt.Sprint(name, lock), Wait(testTimeout))
		must(t, err)
	}
}
