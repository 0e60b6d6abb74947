package holdfast

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"time"
)

// A Holder is one hold of a lock. Owner labels the acquire, Client the client that made it.
type Holder struct {
	Token         int64
	Owner, Client string
	Revoked       bool // it has ended by a forced release, and only delays the next grant
}

// LockInfo is the state of a lock.
type LockInfo struct {
	Holders []Holder
	Waiting int    // the length of the queue
	Value   string // what the exclusive holder has published
}

// A Leader leads an election. Token is 0 if there is none, and Value empty until it has published.
type Leader struct {
	Token int64
	Value string
}

// Read returns the state of a lock, by a linearizable read.
func (c *Client) Read(ctx context.Context, name string) (LockInfo, error) {
	defer runtime.KeepAlive(c)
	if err := checkName(name); err != nil {
		return LockInfo{}, err
	}
	ctx, cancel := withTimeout(ctx, c.config.Timeout)
	defer cancel()
	ctx, stop := c.link.untilClose(ctx)
	defer stop()
	reply, err := c.link.do(ctx, &call{build: fixed(fields{"op": "getLock", "lock": name})})
	switch {
	case err != nil && c.link.closing.Err() != nil:
		return LockInfo{}, ErrClosed
	case errors.Is(err, ErrOutcomeUnknown): // A read changes nothing.
		return LockInfo{}, c.link.interrupted(ctx, false)
	case err != nil:
		return LockInfo{}, err
	case !reply.OK:
		return LockInfo{}, failure(reply, false)
	}
	info := LockInfo{Waiting: reply.Waiting, Value: reply.Value}
	err = json.Unmarshal(reply.Holders, &info.Holders)
	return info, err
}

// Campaign waits to lead an election, and publishes value. The leader holds the exclusive lock of
// that name; it resigns by releasing the lease. Otherwise as [Client.Acquire].
func (c *Client) Campaign(ctx context.Context, name, value string) (*Lease, error) {
	return c.campaign(ctx, newTerms([]string{name}, nil), value)
}

func (c *Client) campaign(ctx context.Context, t *terms, value string) (*Lease, error) {
	if err := checkText("the value", value, 0, valueBytesMax); err != nil {
		return nil, err
	}
	lease, err := c.acquireOne(ctx, t)
	if err != nil {
		return nil, err
	}
	if err = lease.Publish(ctx, value); err == nil {
		return lease, nil
	}
	_, _ = lease.beginRelease(parting{})
	if errors.Is(err, ErrLeaseLost) {
		return nil, err
	}
	return nil, errors.Join(fmt.Errorf("%w: elected, but resigned: cannot publish: %v", ErrOutcomeUnknown, err), ctx.Err())
}

// Leader returns the leader of an election, by a linearizable read.
func (c *Client) Leader(ctx context.Context, name string) (Leader, error) {
	info, err := c.Read(ctx, name)
	if err != nil || len(info.Holders) == 0 || info.Holders[0].Revoked {
		return Leader{}, err
	}
	return Leader{info.Holders[0].Token, info.Value}, nil
}

// Observe calls report with the leader, now and after each change; a slow report gets the latest
// state. It outlasts outages, and returns when ctx ends, the client is closed or a peer refuses.
// Once it has reported, it polls while the connection is at its limit of watches. It then also
// outlasts refused credentials, with a warning, if the client rereads [Files]. Otherwise it returns
// the refusal after one Timeout, so that the caller can use [Client.SetToken].
func (c *Client) Observe(ctx context.Context, name string, report func(Leader)) error {
	return c.observe(ctx, name, report, func(refusedFor time.Duration) bool {
		return refusedFor < c.config.Timeout || c.link.hasFiles()
	})
}

// ObserveDespiteRefusals is [Client.Observe], but outlasts refused credentials of any source.
func (c *Client) ObserveDespiteRefusals(ctx context.Context, name string, report func(Leader)) error {
	return c.observe(ctx, name, report, func(time.Duration) bool { return true })
}

// ObserveUntilRefused is [Client.Observe] for a caller that handles refused credentials itself, for
// instance with [Client.SetToken]. It returns their refusal immediately.
func (c *Client) ObserveUntilRefused(ctx context.Context, name string, report func(Leader)) error {
	return c.observe(ctx, name, report, func(time.Duration) bool { return false })
}

func (c *Client) observe(ctx context.Context, name string, report func(Leader), retries func(refusedFor time.Duration) bool) error {
	if err := checkName(name); err != nil {
		return err
	}
	untilClose, stop := c.link.untilClose(ctx)
	defer stop()
	err := c.follow(untilClose, name, report, retries)
	if ctx.Err() == nil && c.link.closing.Err() != nil {
		return ErrClosed
	}
	return err
}

func (c *Client) follow(ctx context.Context, name string, report func(Leader), retries func(refusedFor time.Duration) bool) error {
	defer runtime.KeepAlive(c)
	defer c.link.need(time.Time{}).end()
	known := Leader{Token: -1}
	refusals := 0 // since the last read
	var refusedSince time.Time
	for ctx.Err() == nil {
		conn, err := c.link.connect(ctx, nil)
		if err == nil {
			err = c.observeOn(ctx, conn, name, known.Token >= 0, func(leader Leader) {
				refusals = 0
				if leader != known {
					known = leader
					report(leader)
				}
			})
		}
		if err == nil {
			continue
		}
		if refusals == 0 {
			refusedSince = time.Now()
		}
		var refusal *RefusedError
		if !errors.As(err, &refusal) || refusal.Code != "unauthorized" || known.Token < 0 || !retries(time.Since(refusedSince)) {
			return err
		}
		if refusals == 0 {
			c.link.log.warn("the observer's credentials are refused; retrying", "election", name, "error", err)
		}
		sleep(jitter(min(retryFirst<<min(refusals, 10), c.link.step)), ctx.Done(), nil)
		refusals++
	}
	return ctx.Err()
}

// observeOn reads after each event, and so misses no change, while the watch lasts.
func (c *Client) observeOn(ctx context.Context, conn *conn, name string, running bool, report func(Leader)) error {
	w := conn.watch(name)
	defer w.leave()
	// Only an answered watch can be ended. Not waiting for it could exhaust the peer's limit.
	sleep(c.link.step, w.answered, nil)
	period := time.NewTimer(c.config.Timeout)
	defer period.Stop()
	for ctx.Err() == nil {
		changed, refusal := w.next()
		if refusal != nil && !refusal.Retry && !(running && refusal.Error == "limit-exceeded") {
			return failure(refusal, false)
		}
		hurry := c.link.need(time.Now().Add(c.config.tryTimeout())) // The read takes the place of a keep-alive.
		leader, err := c.Leader(ctx, name)
		if hurry.end(); err == nil {
			report(leader)
		} else if errors.Is(err, ErrUnavailable) {
			return nil
		} else {
			return err
		}
		if refusal != nil { // It polls until the peer accepts a watch.
			sleep(c.link.step, ctx.Done(), conn.closed)
			return nil
		}
		// The periodic read also finds a connection that has died silently.
		period.Reset(c.config.Timeout / 2)
		select {
		case <-changed:
		case <-period.C:
		case <-ctx.Done():
		case <-conn.closed:
			return nil
		}
	}
	return nil
}
