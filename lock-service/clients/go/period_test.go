package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

var noon = time.Date(2024, 3, 30, 12, 0, 0, 0, time.UTC)

var errOfJob = errors.New("the job has failed")

func succeeds(context.Context, *Lease) error { return nil }

func mustNotRun(context.Context, *Lease) error { return errors.New("the work must not run") }

func grantOfNoon() fields { return fields{"token": 1, "period": noon, "attempt": 1} }

var endsOfJobs = []struct {
	work    func(context.Context, *Lease) error
	outcome RunOutcome
}{
	{succeeds, RunSucceeded},
	{func(_ context.Context, lease *Lease) error { return lease.Succeed(background) }, RunSucceeded},
	{func(context.Context, *Lease) error { return errOfJob }, RunFailed},
	{func(context.Context, *Lease) error { panic(errOfJob) }, RunFailed},
	{func(_ context.Context, lease *Lease) error { return lease.Release(background) }, RunFailed},
	{func(_ context.Context, lease *Lease) error { return lease.GiveBack(background) }, RunGivenBack},
}

// checkHistory draws runs of one job, and compares each answer with a model of its record.
func checkHistory(t *testing.T, client *Client, name string, seed uint64, seen map[string]bool) {
	random := rand.New(rand.NewPCG(seed, 0))
	limit, latest, attempts, last := []int{1, 2, 1000}[random.IntN(3)], -1, 0, RunOutcome("")
	for range 20 {
		hour := max(0, latest+[]int{-1, 0, 0, 0, 1}[random.IntN(5)])
		period, end := noon.Add(time.Duration(hour)*time.Hour), endsOfJobs[random.IntN(len(endsOfJobs))]
		job := client.OncePer(fmt.Sprint(name, seed), BeginningAt(period))
		run := job.Run
		if random.IntN(2) == 0 {
			run = job.RunIfFree
		}
		var lease *Lease
		result, err := func() (result PeriodResult, err error) {
			defer func() {
				if recovered := recover(); recovered != nil {
					result, err = PeriodResult{Status: PeriodGranted, Period: period}, recovered.(error)
				}
			}()
			return run(background, func(ctx context.Context, l *Lease) error { lease = l; return end.work(ctx, l) }, MaxAttempts(limit))
		}()
		isDue := hour > latest || hour == latest && last != RunSucceeded && attempts < limit
		equal(t, result.Granted(), isDue)
		equal(t, lease != nil, isDue)
		equal(t, result.Period, period)
		equal(t, err == nil || isDue && errors.Is(err, errOfJob), true)
		seen[string(result.Status)] = true
		if !isDue {
			equal(t, hour < latest || result.Status == PeriodDone && result.Run.Outcome == last, true)
			continue
		}
		if hour > latest {
			attempts = 0
		}
		equal(t, lease.Period(), period)
		equal(t, lease.Attempt(), attempts+1)
		if latest, last = hour, end.outcome; last != RunGivenBack {
			attempts++
		}
		seen[string(last)] = true
	}
}

func TestGeneratedHistoriesOfAJob(t *testing.T) {
	client, name := realClient(t)
	seen := map[string]bool{}
	for seed := range uint64(12) {
		checkHistory(t, client, name, seed, seen)
	}
	equal(t, fmt.Sprint(seen), "map[done:true failed:true given-back:true granted:true succeeded:true superseded:true]")
}

func TestAStandbyTakesOverAfterAFailureAndIsToldDoneAfterASuccess(t *testing.T) {
	for how, end := range map[string]func(*Lease) error{
		"success": func(lease *Lease) error { return lease.Succeed(background) },
		"failure": func(lease *Lease) error { return lease.Release(background) },
		"close":   func(lease *Lease) error { return lease.client.Close() },
	} {
		client, name := realClient(t)
		other, _ := realClient(t)
		first, err := other.OncePer(name, BeginningAt(noon)).Acquire(background)
		must(t, err)
		job := client.OncePer(name, BeginningAt(noon))
		for _, wait := range []time.Duration{0, 50 * time.Millisecond} {
			result, err := job.Run(background, mustNotRun, Wait(wait))
			must(t, err)
			equal(t, result.Run.Token, first.Lease.Token())
			mentions(t, errors.New(result.String()), "is running elsewhere (attempt 1 of period 2024-03-30T12:00:00Z by go ")
		}
		var result PeriodResult
		standby := inBackground(func() (err error) { result, err = job.Run(background, succeeds); return err })
		must(t, awaitWaiting(client, name, 1))
		must(t, end(first.Lease))
		must(t, await(t, standby))
		if how == "success" {
			equal(t, result.Status, PeriodDone)
			equal(t, result.Run.EndedAt.IsZero(), false)
		} else {
			equal(t, result.Lease.Attempt(), 2)
		}
	}
}

func TestTheServiceFindsThePeriodOfAStart(t *testing.T) {
	client, name := realClient(t)
	periodOf := func(period JobPeriod) time.Time {
		result, err := client.OncePer(name, period).Run(background, succeeds)
		must(t, err)
		return result.Period
	}
	nightly := Every("1d", "Europe/Berlin").Offset("3h")
	equal(t, periodOf(nightly.At(noon)), noon.Add(-10*time.Hour))
	equal(t, periodOf(nightly.At(noon.Add(13*time.Hour))), noon.Add(13*time.Hour)) // a day of 23 hours
	weekdays := Cron("0 3 * * mon-fri", "Europe/Berlin")
	equal(t, periodOf(weekdays.At(noon.AddDate(0, 0, 7))), noon.AddDate(0, 0, 6).Add(-11*time.Hour))
	equal(t, time.Since(periodOf(Every("1h", ""))).Abs() < 61*time.Minute, true)
}

func TestOnlyABusyLockIsASkip(t *testing.T) {
	client, name := realClient(t)
	byHand, err := client.Acquire(background, name)
	must(t, err)
	mentions(t, byHand.Succeed(background), "has no period")
	ran, err := client.RunIfFree(background, name, mustNotRun)
	must(t, err)
	equal(t, ran, false)
	result, err := client.OncePer(name, BeginningAt(noon)).RunIfFree(background, mustNotRun)
	must(t, err)
	mentions(t, errors.New(result.String()), "running elsewhere (a run without a period")

	blocked := func(ctx context.Context, _ *Lease) error { return client.Run(ctx, name, succeeds, Wait(0)) }
	ran, err = client.RunIfFree(background, name+"free", blocked)
	is(t, err, ErrBusy)
	equal(t, ran, true)
	result, err = client.OncePer(name+"free", BeginningAt(noon)).RunIfFree(background, blocked)
	is(t, err, ErrBusy)
	equal(t, result.Granted(), true)
}

func TestALostLeaseRecordsNoSuccess(t *testing.T) {
	client, name := realClient(t)
	job := client.OncePer(name, BeginningAt(noon))
	_, err := job.Run(background, func(ctx context.Context, _ *Lease) error { <-ctx.Done(); return nil }, MaxHold(50*time.Millisecond))
	is(t, err, ErrLeaseLost)
	result, err := job.Acquire(background)
	must(t, err)
	must(t, result.Lease.Release(background))
	mentions(t, result.Lease.Succeed(background), "already been released as failed")
}

func TestABadPeriodIsRefusedByName(t *testing.T) {
	client, name := realClient(t)
	for text, period := range map[string]JobPeriod{
		"is empty": {}, "zone": Every("1d", ""), "Mars": Every("1d", "Mars/Olympus"), "every": Every("often", ""),
		"cron": Cron("0 0 30 2 *", "UTC"), "offset": BeginningAt(noon).Offset("1h"), "next": Every("1h", "").Next(noon), "2999": BeginningAt(noon.AddDate(975, 0, 0)),
	} {
		_, err := client.OncePer(name, period).Run(background, mustNotRun)
		mentions(t, err, text)
	}
	for text, option := range map[string]Option{
		"MaxAttempts": MaxAttempts(0), "exclusive": Shared(), "KeepFor": KeepFor(time.Hour), "does not wait": Wait(time.Second),
		"RetryDelay": RetryDelay(-1), "LateAfter": LateAfter(0),
	} {
		_, err := client.OncePer(name, BeginningAt(noon)).RunIfFree(background, mustNotRun, option)
		mentions(t, err, text)
	}
	mentions(t, client.Run(background, name, mustNotRun, MaxAttempts(1)), "needs a period")
	mentions(t, client.Run(background, name, mustNotRun, StandBy()), "need a period")
}

func (s script) runJob() <-chan error {
	done := inBackground(func() error {
		_, err := s.client.OncePer("a", BeginningAt(noon)).Run(background, succeeds)
		return err
	})
	s.expect("acquire").answer(grantOfNoon())
	return done
}

func (s script) expectOutcome(outcome RunOutcome) received {
	s.t.Helper()
	request := s.expect("release")
	equal(s.t, request.Outcome, outcome)
	return request
}

func TestASuccessIsRetriedBeyondTheTimeoutUntilItIsRecorded(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 1500*time.Millisecond)
		done := s.runJob()
		for range 3 { // Each refusal is followed by a pause of 1 s.
			s.expectOutcome(RunSucceeded).refuse("limit-exceeded")
		}
		request := s.expectOutcome(RunSucceeded)
		equal(t, len(done), 0)
		request.answer(nil)
		must(t, await(t, done))
	})
}

func TestTheCallerLearnsWhetherASuccessIsOrMayBeUnrecorded(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := s.runJob()
		s.expectOutcome(RunSucceeded).refuse("not-holder")
		is(t, await(t, done), ErrLeaseLost)

		done = s.runJob()
		s.expectOutcome(RunSucceeded)
		s.event(fields{"event": "sessionEnded"})
		err := await(t, done)
		is(t, err, ErrOutcomeUnknown)
		mentions(t, err, "may be unrecorded")
	})
}

func TestClosingDoesNotOvertakeASuccess(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := s.runJob()
		s.takeOver("closeSession")
		request := s.expectOutcome(RunSucceeded)
		closed := inBackground(s.client.Close)
		request.refuse("forbidden")
		s.expectOutcome(RunSucceeded).answer(nil)
		s.expect("closeSession").answer(nil)
		must(t, errors.Join(await(t, closed), await(t, done)))
	})
}

func TestClosingDoesNotOvertakeTheReleaseAtTheMaximumHoldTime(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		done := inBackground(func() error {
			hang := func(ctx context.Context, _ *Lease) error { <-ctx.Done(); return nil }
			_, err := s.client.OncePer("a", BeginningAt(noon)).Run(background, hang, MaxHold(time.Second))
			return err
		})
		s.expect("acquire").answer(grantOfNoon())
		s.takeOver("closeSession")
		request := s.expectOutcome("")
		is(t, await(t, done), ErrLeaseLost)
		closed := inBackground(s.client.Close)
		defer func() { must(t, <-closed) }()
		request.refuse("forbidden")
		s.expectOutcome("").answer(nil)
		s.expect("closeSession").answer(nil)
	})
}

func TestASupersededStandbyIsAWarning(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		var result PeriodResult
		done := inBackground(func() (err error) {
			result, err = s.client.OncePer("a", Every("1s", "")).Acquire(background)
			return err
		})
		request := s.expect("acquire")
		request.answer(fields{"result": "queued"})
		s.event(fields{"event": "waitEnded", "requestId": request.RequestID, "reason": "cancelled",
			"skipped": fields{"reason": "superseded", "period": noon}})
		must(t, await(t, done))
		equal(t, result.Status, PeriodSuperseded)
		s.log.expect(t, "very late")
	})
}

func TestAGrantThatTheCallerNeverSawIsGivenBack(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		go s.client.OncePer("a", BeginningAt(noon)).Acquire(ctx)
		request := s.expect("acquire")
		cancel()
		for ; request.Op != "cancelWait"; request = await(t, s.requests) {
			request.answer(fields{"result": "queued"})
		}
		request.answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 1}}})
		s.expectOutcome(RunGivenBack).answer(nil)
	})
}
