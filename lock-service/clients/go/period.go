package holdfast

import (
	"cmp"
	"fmt"
	"time"
)

// A JobPeriod names the period of a job. Make one with [Cron], [Every] or [BeginningAt]. The service
// has the calendar, so it is the acquire that refuses an unknown zone or length.
type JobPeriod struct {
	cron, every, zone, offset string
	beginning, next, at       time.Time
}

// Cron names periods that last from one firing of a crontab(5) expression, such as "0 3 * * 1-5" or
// "@daily", to the next. The zone may be empty unless the expression names hours or days.
func Cron(expression, zone string) JobPeriod { return JobPeriod{cron: expression, zone: zone} }

// Every names periods by the clock of a zone, such as "Europe/Berlin". The length is such as "1h",
// "1d", "1w" or "15m"; up to an hour, the zone may be empty. A day is a date, and a week begins on Monday.
func Every(length, zone string) JobPeriod { return JobPeriod{every: length, zone: zone} }

// BeginningAt names one period of your own scheduler by the instant at which it begins.
func BeginningAt(period time.Time) JobPeriod { return JobPeriod{beginning: period} }

// Offset says when in a period of [Every] the job is due: "3h" for 03:00, "4d18h" for Friday at 18:00.
func (p JobPeriod) Offset(offset string) JobPeriod { p.offset = offset; return p }

// At says when a job of [Cron] or [Every] was started. By default, that is when each call begins.
func (p JobPeriod) At(start time.Time) JobPeriod { p.at = start; return p }

// Next says when the period after one of [BeginningAt] begins, so that the service knows when the job
// is overdue.
func (p JobPeriod) Next(next time.Time) JobPeriod { p.next = next; return p }

// ofCall reads the clock, so once for each call: no wait or retry may change the period.
func (p JobPeriod) ofCall() *JobPeriod {
	if p.beginning.IsZero() && p.at.IsZero() {
		p.at = time.Now()
	}
	return &p
}

const (
	periodTextBytesMax = 64
	cronBytesMax       = 256
)

func (p *JobPeriod) check() error {
	if p.cron == "" && p.every == "" && p.beginning.IsZero() {
		return invalid("the period is empty; give Cron an expression, Every a length, or BeginningAt a time")
	}
	return cmp.Or(
		checkText("the cron expression", p.cron, 0, cronBytesMax),
		checkText("the length", p.every, 0, periodTextBytesMax),
		checkText("the zone", p.zone, 0, periodTextBytesMax),
		checkText("the offset", p.offset, 0, periodTextBytesMax))
}

func (p *JobPeriod) addTo(request fields) {
	for name, text := range map[string]string{"cron": p.cron, "every": p.every, "zone": p.zone, "offset": p.offset} {
		if text != "" {
			request[name] = text
		}
	}
	for name, instant := range map[string]time.Time{"period": p.beginning, "next": p.next, "at": p.at} {
		if !instant.IsZero() {
			request[name] = instant.UTC().Format(time.RFC3339Nano)
		}
	}
}

// A RunOutcome says what became of an attempt.
type RunOutcome string

// The outcomes of an attempt.
const (
	RunRunning   RunOutcome = "running"    // its holder still has the lock
	RunSucceeded RunOutcome = "succeeded"  // its holder recorded a success
	RunFailed    RunOutcome = "failed"     // its holder released the lock without a success
	RunGivenBack RunOutcome = "given-back" // its holder did none of the work, so it does not count
	RunLost      RunOutcome = "lost"       // its hold ended without a release
)

// A JobRun is one attempt to run a job. Token, Client and Owner are empty without the permission to
// read the lock.
type JobRun struct {
	Outcome            RunOutcome
	Period             time.Time // zero for a holder that named none, such as a run by hand
	Zone               string
	Attempt            int
	Token              int64
	Client, Owner      string
	StartedAt, EndedAt time.Time // by the leader's clock; EndedAt is zero while it runs
}

// String says who ran when, and with what outcome.
func (r JobRun) String() string {
	text := "a run without a period"
	if !r.Period.IsZero() {
		text = fmt.Sprintf("attempt %d of period %s", r.Attempt, r.Period.Format(time.RFC3339Nano))
	}
	if who := cmp.Or(r.Client, r.Owner); who != "" {
		text += " by " + who
	}
	text += ": " + string(r.Outcome)
	if !r.EndedAt.IsZero() {
		return text + " at " + r.EndedAt.Format(time.RFC3339Nano)
	} else if !r.StartedAt.IsZero() {
		return text + " since " + r.StartedAt.Format(time.RFC3339Nano)
	}
	return text
}

// A PeriodStatus says whether a period was granted, and why not.
type PeriodStatus string

// The answers to a request for a period.
const (
	PeriodGranted    PeriodStatus = "granted"    // this caller got the period
	PeriodRunning    PeriodStatus = "running"    // the lock stayed taken for the whole wait
	PeriodDone       PeriodStatus = "done"       // the period has succeeded, or has used up its attempts
	PeriodSuperseded PeriodStatus = "superseded" // a later period was granted, so this one never will be
)

// A PeriodResult is the answer to a request for a period, which a job cannot produce.
type PeriodResult struct {
	Lock   string
	Status PeriodStatus // empty if the acquire failed
	Period time.Time    // when it begins; zero if the client ended a wait that had no answer
	Lease  *Lease       // nil unless the period was granted
	Run    *JobRun      // the reason for a skip, if the service named it
}

// Granted reports whether this caller got the period. After [PeriodLock.Run], whether the work ran.
func (r PeriodResult) Granted() bool { return r.Status == PeriodGranted }

// String is a sentence for a log.
func (r PeriodResult) String() string {
	period, status := "the period", cmp.Or(string(r.Status), "not granted")
	if !r.Period.IsZero() {
		period = "period " + r.Period.Format(time.RFC3339Nano)
	}
	if r.Status == PeriodRunning {
		status = "running elsewhere"
	}
	if r.Lease != nil {
		status += fmt.Sprint(", attempt ", r.Lease.Attempt())
	} else if r.Run != nil {
		status += " (" + r.Run.String() + ")"
	}
	return fmt.Sprintf("%s of %q is %s", period, r.Lock, status)
}

// A skip is the service's refusal of a period. As an error it never reaches the application.
type skip struct {
	Reason PeriodStatus
	Period time.Time
	Run    *JobRun
}

func (s *skip) Error() string { return "holdfast: the period is " + string(s.Reason) }

// skip returns the skip that an answer or an event reports, or nil.
func (m *message) skip() *skip {
	if m.Result == "skipped" {
		return &skip{PeriodStatus(m.Reason), m.Period, m.Run}
	}
	return m.Skipped
}
