package holdfast

import (
	"context"
	"log/slog"
	"runtime"
	"strings"
	"testing"
	"time"
)

// A testLog receives the lines of a logger.
type testLog chan string

func (l testLog) Write(line []byte) (int, error) { l <- string(line); return len(line), nil }

func (l testLog) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// expect waits for a line with the text.
func (l testLog) expect(t *testing.T, text string) {
	t.Helper()
	for timeout := time.After(testTimeout); ; {
		select {
		case line := <-l:
			if strings.Contains(line, text) {
				return
			}
		case <-timeout:
			t.Fatalf("%q was not logged", text)
		}
	}
}

func inBackground(call func() error) <-chan error {
	done := make(chan error, 1)
	go func() { done <- call() }()
	return done
}

func cancelled() context.Context {
	ctx, cancel := context.WithCancel(background)
	cancel()
	return ctx
}

func mentions(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

// reportHolds makes the client attach again, and lists these holds.
func (s script) reportHolds(holds ...fields) {
	s.set(func() { s.holds = append([]fields{}, holds...) })
	s.event(fields{"event": "holdsReset"})
}

func TestAReleaseOutlastsItsContextAndEveryRefusal(t *testing.T) {
	for _, code := range []string{"unauthorized", "forbidden", "limit-exceeded", "unavailable", "novel"} {
		simulateCase(t, code, func(t *testing.T) {
			s := newScript(t)
			lease := s.lease("a", 1)
			err := lease.Release(cancelled())
			is(t, err, ErrOutcomeUnknown)
			is(t, err, context.Canceled)
			mentions(t, err, "continues in the background")
			s.expect("release").refuse(code)
			again := s.expect("release")
			is(t, lease.Release(cancelled()), ErrOutcomeUnknown)
			again.answer(nil)
			must(t, lease.Release(background))
		})
	}
}

func TestANewTokenCarriesTheReleaseThatTheOldOneCouldNot(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		kept, lease := s.lease("a", 1), s.lease("b", 2)
		s.takeOver("hello")
		s.client.SetToken("old")
		released := inBackground(func() error { return lease.Release(background) })
		s.expect("hello").refuse("unauthorized")
		s.client.SetToken(" new\n")
		hello := s.expect("hello")
		for ; string(hello.AnyToken) == `"old"`; hello = s.expect("hello") {
			hello.refuse("unauthorized")
		}
		equal(t, string(hello.AnyToken), `"new"`)
		hello.answer(fields{"peer": "p1", "level": levelMin, "cluster": "one"})
		s.expect("release").answer(nil)
		must(t, await(t, released))
		must(t, kept.Context().Err())
	})
}

func TestATokenFromAFileIsStrippedAndAnInvalidOneIgnored(t *testing.T) {
	client, err := New(Config{Endpoints: []string{"127.0.0.1"}, Token: "secret\r\n", Logger: make(testLog, 1).logger()})
	must(t, err)
	defer client.Close()
	client.SetToken("\xff")
	equal(t, client.link.token.current(), "secret")
}

func TestALossDuringAnUnconfirmedReleaseIsReported(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease, later := s.lease("a", 1), s.lease("b", 2)
		is(t, lease.Release(cancelled()), ErrOutcomeUnknown)
		s.event(fields{"event": "revoked", "lock": "a", "token": 1})
		s.event(fields{"event": "revoked", "lock": "b", "token": 2, "reason": "holdExpired"})
		s.assertLost(later, HoldExpired)
		is(t, lease.Release(cancelled()), ErrLeaseLost)
	})
}

func TestAnEmptyListOfHoldsEndsEveryLease(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease := s.lease("a", 1)
		s.reportHolds()
		s.assertLost(lease, Revoked)
	})
}

// assertNoRelease fails if the client has begun a release, or sends anything before an acquire.
func (s script) assertNoRelease(of *Lease) {
	s.t.Helper()
	session := of.hold.session
	session.mu.Lock()
	releases := len(session.releases)
	session.mu.Unlock()
	equal(s.t, releases, 0)
	s.lease("next", 99)
}

func TestALeaseThatCannotBeCheckedIsLostButHeldUntilItsWorkEnds(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		kept := s.lease("a", 1)
		work, done := s.run(background, "b", 2, KeepFor(time.Minute))
		s.keepAlive().answer(fields{"lostOmitted": 1})
		for range 2 {
			if check := s.expect("check"); check.Lock == "a" {
				check.answer(fields{"current": true})
			} else {
				check.refuse("forbidden")
			}
		}
		await(t, work.ctx.Done())
		s.assertNoRelease(kept)
		work.result <- nil
		is(t, await(t, done), ErrLeaseLost)
		release := s.expect("release")
		equal(t, release.Token, 2)
		equal(t, release.KeepMillis, 0)
		must(t, kept.Context().Err())
	})
}

func TestHoldsThatOthersTookInTheSessionAreLeftAlone(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		kept := s.lease("a", 1)
		acquiring := s.start(background, "b", Shared())
		first := s.expect("acquire")
		first.answer(fields{"result": "queued"})
		s.event(fields{"event": "granted", "requestId": 99, "lock": "c", "token": 3})
		s.event(fields{"event": "granted", "requestId": "text", "lock": "b", "token": 4})
		s.reportHolds(fields{"lock": "a", "token": 1}, fields{"lock": "b", "token": 4}, fields{"lock": "c", "token": 3})
		again := s.expect("acquire")
		equal(t, again.RequestID, first.RequestID)
		again.answer(fields{"token": 5, "repeated": true, "held": true})
		equal(t, s.granted(acquiring).Token(), 5)
		s.assertNoRelease(kept)
		must(t, kept.Context().Err())
	})
}

func TestAnUnknownOutcomeIsNotAcknowledgedUntilItsGrantIsKnown(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		acquiring := s.start(ctx, "a")
		abandoned := s.expect("acquire")
		cancel()
		is(t, await(t, acquiring).err, ErrOutcomeUnknown)
		s.expect("release").refuse("invalid-request")
		withdrawal := s.expect("cancelWait")
		acquiring = s.start(background, "b")
		equal(t, s.expect("acquire").Acknowledged, abandoned.RequestID)
		withdrawal.answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 5}}, "held": false})
		equal(t, s.expect("release").Token, 5)
	})
}

func TestAWaitThatIsReportedAsCancelledMayHaveBeenGranted(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a")
		request := s.expect("acquire")
		request.answer(fields{"result": "queued"})
		s.event(fields{"event": "waitEnded", "requestId": request.RequestID, "reason": "cancelled"})
		s.expect("acquire").answer(fields{"token": 2, "repeated": true, "held": true})
		equal(t, s.granted(acquiring).Token(), 2)
	})
}

func TestARefusedWithdrawalIsRepeated(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		acquiring := s.start(ctx, "a")
		request := s.expect("acquire")
		request.answer(fields{"result": "queued"})
		s.event(fields{"event": "waitEnded", "requestId": request.RequestID, "reason": "cancelled"})
		s.expect("acquire") // so it knows that it is queued
		cancel()
		mentions(t, await(t, acquiring).err, `the wait for "a" is being withdrawn: context canceled`)
		s.expect("cancelWait").refuse("forbidden")
		s.expect("cancelWait")
	})
}

func TestARefusedCloseIsAnError(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 9*time.Second)
		s.lease("a", 1)
		s.takeOver("closeSession")
		closed := inBackground(s.client.Close)
		s.expect("closeSession").refuse("forbidden")
		assertRefused(t, await(t, closed), "forbidden")
	})
}

func TestADroppedClientIsClosedOnceItsDroppedLeaseHasEnded(t *testing.T) {
	t.Parallel()
	s := script{scriptedPeer: newScriptedPeerOn(t, listen(t, "127.0.0.1:0")), log: make(testLog, 100)}
	var err error
	s.client, err = New(Config{Endpoints: []string{s.address}, TTL: longTTL, Logger: s.log.logger()})
	must(t, err)
	h := s.lease("a", 1).hold
	s.client = nil
	eventually(t, func() bool { runtime.GC(); return len(s.log) >= 2 })
	s.log.expect(t, "a lease was garbage collected")
	s.log.expect(t, "a client was garbage collected")
	equal(t, h.remaining() > 0, true)
	s.takeOver("closeSession")
	s.event(fields{"event": "revoked", "lock": "a", "token": 1})
	for timeout := time.Now().Add(testTimeout); len(s.requests) == 0 || (<-s.requests).Op != "closeSession"; runtime.GC() {
		equal(t, time.Now().Before(timeout), true)
	}
}

func TestABlockedLoggerDelaysNoLoss(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		for len(s.log) < cap(s.log) {
			s.log <- ""
		}
		for token := range int64(2) {
			lease := s.lease("a", token+1)
			s.event(fields{"event": "revoked", "lock": "a", "token": token + 1})
			s.assertLost(lease, Revoked)
			s.expect("release")
		}
		for range cap(s.log) {
			<-s.log
		}
		s.log.expect(t, `"holdfast: lease lost" lock=a token=2 reason=revoked`)
	})
}

func TestTheLastObserverEndsTheWatch(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		observe := func() (stop func()) {
			ctx, cancel := context.WithCancel(background)
			ended := inBackground(func() error { return s.client.Observe(ctx, "a", func(Leader) {}) })
			return func() { cancel(); is(t, await(t, ended), context.Canceled) }
		}
		stopFirst := observe()
		s.expect("watch").answer(fields{"watch": 5})
		s.expect("getLock")
		stopSecond := observe()
		s.expect("getLock")
		stopFirst()
		stopThird := observe()
		s.expect("getLock")
		stopSecond()
		stopThird()
		equal(t, s.expect("unwatch").Watch, 5)
	})
}

func TestAWatchThatIsRefusedForNowIsAskedForAgainOnTheSameConnection(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, time.Second, longTTL)
		leaders := make(chan Leader, 1)
		go s.client.Observe(background, "a", func(leader Leader) { leaders <- leader })
		first := s.expect("watch")
		first.refuse("unavailable")
		s.expect("getLock").answer(fields{"holders": []fields{{"token": 3}}})
		equal(t, await(t, leaders).Token, 3)
		request := await(t, s.requests)
		if request.Op == "getLock" { // The refusal came after the first read.
			request.answer(fields{"holders": []fields{{"token": 3}}})
			request = await(t, s.requests)
		}
		equal(t, request.Op, "watch")
		equal(t, request.socket, first.socket)
	})
}

func TestTheReleaseOfSeveralLocksNamesEachCauseOnce(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		all := newLeases(background, s.lease("a", 1), s.lease("b", 1))
		ctx, cancel := context.WithCancel(background)
		cancel()
		err := all.Release(ctx)
		is(t, err, ErrOutcomeUnknown)
		equal(t, strings.Count(err.Error(), "not confirmed"), 1)
	})
}

func TestRequestsBesideALongWaitLeaveNothingBehind(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		session := s.lease("a", 1).hold.session
		s.start(background, "busy")
		s.expect("acquire").answer(fields{"result": "queued"})
		for range 2 * responsesRemembered {
			number, err := session.openNumber(background)
			must(t, err)
			session.closeNumber(number)
		}
		equal(t, session.numbered(2, fields{})["acknowledged"], any(int64(2)))
		session.mu.Lock()
		defer session.mu.Unlock()
		equal(t, len(session.open.has)+len(session.unanswered.has), 1)
	})
}

func TestOnlyTheReleaseAtTheMaximumHoldTimeSaysSoAndOnlyToAPeerThatKnowsIt(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.set(func() { s.level = maxHoldLevel })
		run := func(work func(context.Context, *Lease) error) <-chan error {
			done := inBackground(func() error { return s.client.Run(background, "a", work, MaxHold(time.Second)) })
			s.expect("acquire").answer(fields{"token": 1})
			return done
		}
		done := run(succeeds)
		release := s.expect("release")
		equal(t, release.MaxHold, false)
		release.answer(nil)
		must(t, await(t, done))

		done = run(func(ctx context.Context, _ *Lease) error { <-ctx.Done(); return nil })
		equal(t, s.expect("release").MaxHold, true)
		s.set(func() { s.level = maxHoldLevel - 1 })
		s.disconnect()
		release = s.expect("release")
		equal(t, release.MaxHold, false)
		release.answer(nil)
		is(t, await(t, done), ErrLeaseLost)
	})
}
