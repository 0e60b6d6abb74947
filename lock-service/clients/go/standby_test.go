package holdfast

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"testing"
	"time"
)

func (s script) runHourly(ctx context.Context, options ...Option) <-chan error {
	return inBackground(func() error {
		_, err := s.client.OncePer("a", Cron("@hourly", "")).Run(ctx, succeeds, options...)
		return err
	})
}

// offer grants from the queue, and returns the confirmation.
func (s script) offer(acquire received, token int64) received {
	s.t.Helper()
	acquire.answer(fields{"result": "queued"})
	s.event(fields{"event": "granted", "requestId": acquire.RequestID, "lock": "a", "token": token,
		"period": noon, "attempt": 1, "unconfirmed": true})
	start := s.expect("start")
	equal(s.t, start.Token, token)
	return start
}

func TestFailuresEndInOneRunOfTheSamePeriodAndOneWarning(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := s.runHourly(background, StandBy())
		first := s.expect("acquire")
		s.offer(first, 1).refuse("session-expired")
		last := s.expect("acquire")
		for i, code := range []string{"outcome-unknown", "not-holder", "outcome-unknown"} {
			s.offer(last, int64(10+i)).answer(fields{"ok": false, "error": code, "definite": code == "not-holder"})
			for range 2 {
				if request := await(t, s.requests); request.Op == "acquire" {
					last = request
				} else {
					equal(t, request.Outcome, RunGivenBack)
					request.answer(nil)
				}
			}
		}
		equal(t, last.At, first.At)
		s.offer(last, 3).answer(fields{"result": "started"})
		release := s.expectOutcome(RunSucceeded)
		release.answer(nil)
		equal(t, release.Token, 3)
		must(t, errors.Join(await(t, done), s.client.Close()))
		s.log.expect(t, "standing by")
		for len(s.log) > 0 {
			equal(t, strings.Contains(<-s.log, "standing by"), false)
		}
	})
}

func TestAnImmediateGrantIsConfirmed(t *testing.T) {
	simulate(t, func(t *testing.T) {
		request := fields{}
		(&terms{period: BeginningAt(noon).ofCall()}).addJobTo(request)
		equal(t, request["confirmsEveryStart"] == true, true)
		s := newScript(t)
		done := s.runHourly(background, MaxAttempts(1))
		s.expect("acquire").answer(fields{"token": 1, "period": noon, "attempt": 1, "unconfirmed": true})
		s.expect("start").answer(fields{"result": "started"})
		s.expectOutcome(RunSucceeded).answer(nil)
		must(t, await(t, done))
	})
}

func TestAStartBeyondTheGraceOfThePeersFiringIsAWarning(t *testing.T) {
	check := func(t *testing.T, late time.Duration, warnings int, options ...Option) {
		simulate(t, func(t *testing.T) {
			s := newScript(t)
			job := s.client.OncePer("a", Cron("* * * * *", "").At(noon.Add(late)))
			run := func() error { _, err := job.Run(background, succeeds, options...); return err }
			done := inBackground(func() error { return errors.Join(run(), run()) })
			s.expect("acquire").answer(grantOfNoon())
			s.expectOutcome(RunSucceeded).answer(nil)
			s.expect("acquire").answer(fields{"result": "skipped", "reason": "done", "period": noon})
			must(t, errors.Join(await(t, done), s.client.Close()))
			for len(s.log) > 0 {
				warnings -= strings.Count(<-s.log, "firing=2024-03-30T12:00:00")
			}
			equal(t, warnings, 0)
		})
	}
	t.Run("punctual", func(t *testing.T) { check(t, 5*time.Minute, 0) })
	t.Run("late", func(t *testing.T) { check(t, 5*time.Minute+time.Second, 2) })
	t.Run("allowed", func(t *testing.T) { check(t, time.Hour, 0, LateAfter(time.Hour)) })
}

func TestOnlyAStandbyWithTimeLeftOutlastsAnAbsentService(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 50*time.Millisecond)
		s.fail(leaderless)
		ctx, cancel := context.WithCancel(background)
		defer cancel()
		cancelled, closed := s.runHourly(ctx, StandBy()), s.runHourly(background, StandBy())
		s.log.expect(t, "standing by")
		s.log.expect(t, "standing by")
		for _, options := range [][]Option{{Wait(time.Hour)}, {StandBy(), Wait(delay)}, {StandBy(), Wait(0)}} {
			is(t, await(t, s.runHourly(background, options...)), ErrUnavailable)
		}
		cancel()
		is(t, await(t, cancelled), context.Canceled)
		must(t, s.client.Close())
		is(t, await(t, closed), ErrClosed)
	})
}

func TestWhatNoRetryCanCureFailsAStandbyAtOnce(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		for _, code := range []string{"forbidden", "invalid-request", "limit-exceeded"} {
			done := s.runHourly(background, StandBy())
			s.expect("acquire").refuse(code)
			mentions(t, await(t, done), code)
		}
	})
}

func TestARefusedCertificateFailsAStandbyAtOnce(t *testing.T) {
	t.Parallel()
	ca, key := selfSigned(t, "peer")
	stranger, _ := selfSigned(t, "stranger")
	pair, err := tls.X509KeyPair([]byte(ca), []byte(key))
	must(t, err)
	config := &tls.Config{ClientAuth: tls.RequireAnyClientCert, Certificates: []tls.Certificate{pair}}
	peer := newScriptedPeerOn(t, tls.NewListener(listen(t, "127.0.0.1:0"), config))
	for _, trusted := range []string{stranger, ca} {
		s := scriptWithFiles(t, peer, Files{CA: written(t, trusted)})
		mentions(t, await(t, s.runHourly(background, StandBy())), "a certificate was refused")
	}
}

func TestTheOptionsAreSentWithThePeriod(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := s.runHourly(background, RetryDelay(time.Minute), LateAfter(2*time.Second))
		request := s.expect("acquire")
		equal(t, request.jobFields, jobFields{"@hourly", 60_000, 2000, true})
		request.refuse("invalid-request")
		refusedWith(t, await(t, done), "invalid-request")
	})
}

func TestAStandbyThatIsStoppedDuringItsStartGivesThePeriodBack(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		done := s.runHourly(ctx, StandBy())
		start := s.offer(s.expect("acquire"), 1)
		cancel()
		start.answer(fields{"result": "started"})
		s.expectOutcome(RunGivenBack).answer(nil)
		is(t, await(t, done), context.Canceled)
	})
}

func TestCloseGivesBackAGrantInFlight(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.takeOver("closeSession")
		done := s.runHourly(background, Wait(0))
		s.expect("acquire")
		closed := inBackground(s.client.Close)
		s.expect("release").refuse("invalid-request")
		s.expect("cancelWait").answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 1}},
			"held": true, "period": noon, "attempt": 1})
		s.expectOutcome(RunGivenBack).answer(nil)
		s.expect("closeSession").answer(nil)
		must(t, await(t, closed))
		is(t, await(t, done), ErrClosed)
	})
}

func TestCloseWithdrawsAStandbyAcrossAFailover(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.takeOver("closeSession")
		s.runHourly(background, StandBy())
		s.expect("acquire")
		closed := inBackground(s.client.Close)
		s.expect("release").refuse("outcome-unknown")
		s.expect("release")
		s.disconnect()
		s.expect("release").refuse("invalid-request")
		s.expect("cancelWait").refuse("outcome-unknown")
		s.expect("cancelWait").answer(fields{"outcome": "cancelled"})
		s.expect("closeSession").answer(nil)
		must(t, await(t, closed))
	})
}

func TestCloseWithAGrantInFlightEndsWithoutAnAnswer(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 1500*time.Millisecond)
		s.takeOver("closeSession")
		done := s.runHourly(background, StandBy())
		s.expect("acquire")
		closing := await(t, inBackground(s.client.Close))
		equal(t, errors.Is(closing, ErrUnavailable) || errors.Is(closing, ErrOutcomeUnknown), true)
		is(t, await(t, done), ErrClosed)
	})
}

func TestAGrantThatEndsAWaitIsConfirmedToo(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := s.runHourly(background)
		s.expect("acquire").answer(fields{"result": "queued"})
		s.disconnect()
		s.expect("acquire").refuse("limit-exceeded")
		request := await(t, s.requests)
		for ; request.Op != "cancelWait"; request = await(t, s.requests) {
			request.answer(fields{"result": "queued"})
		}
		request.answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 1}},
			"held": true, "period": noon, "attempt": 1, "unconfirmed": true})
		s.expect("start").answer(fields{"result": "started"})
		s.expectOutcome(RunSucceeded).answer(nil)
		must(t, await(t, done))
	})
}

func TestWorkThatReleasesItsOwnLeaseGetsAWarning(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := inBackground(func() error {
			release := func(_ context.Context, lease *Lease) error { return lease.Release(background) }
			_, err := s.client.OncePer("a", BeginningAt(noon)).Run(background, release)
			return err
		})
		s.expect("acquire").answer(grantOfNoon())
		s.expectOutcome(RunFailed).answer(nil)
		must(t, await(t, done))
		s.log.expect(t, "its own lease")
	})
}
