package holdfast

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"time"
)

const (
	doublingsMax = 4
	retryFirst   = 20 * time.Millisecond
)

// A link carries requests to the cluster over the connection that its search chooses, and retries.
type link struct {
	*connections
	stop context.CancelFunc
	// Close cancels closing, which ends the application's calls. Releases and keep-alives go on until stop.
	closing    context.Context
	beginClose context.CancelFunc
	step       time.Duration // the pause of those who poll or campaign again
}

// A task is work that several callers wait for. Its error is set before done is closed.
type task struct {
	done chan struct{}
	err  error
}

// start runs the work, unless the task t is still running.
func (t *task) start(work func() error) *task {
	if t != nil && !isClosed(t.done) {
		return t
	}
	next := &task{done: make(chan struct{})}
	go func() { next.end(work()) }()
	return next
}

// end wakes those who wait for a recurring event, and returns the task of the next one.
func (t *task) end(err error) *task {
	t.err = err
	close(t.done)
	return &task{done: make(chan struct{})}
}

// A call is a request and what is known about its attempts.
type call struct {
	build     func() fields
	uncertain bool      // an attempt may have taken effect without a final answer
	firstSent time.Time // no attempt that can have taken effect was sent before this
	lastSent  time.Time
	conn      *conn  // of the last attempt
	onReply   func() // or nil
	// For the calls of a session. enter comes before each attempt, and may close ended.
	enter func(*conn)
	ended <-chan struct{}
}

func fixed(request fields) func() fields { return func() fields { return request } }

func newLink(config *Config, log *logger, files credentials, onEvent func(*conn, *message)) *link {
	l := &link{connections: &connections{
		config:     config,
		log:        log,
		onEvent:    onEvent,
		times:      newSearchTimes(config),
		origin:     time.Now(),
		needs:      map[*need]struct{}{},
		timerAt:    never,
		lines:      map[*peerConnection]*line{},
		choice:     &task{done: make(chan struct{})},
		distrust:   &task{done: make(chan struct{})},
		troubles:   map[string]string{},
		distrusted: map[string]int{},
	}}
	l.token.Store(&bearerToken{config.Token, files.token})
	l.dialer = newDialer(net.DefaultResolver.LookupHost)
	l.dialer.tls, l.dialer.files = config.TLS, files
	l.ctx, l.stop = context.WithCancel(context.Background())
	l.closing, l.beginClose = context.WithCancel(l.ctx)
	l.dialer.ctx = l.ctx
	l.step = max(200*time.Millisecond, min(config.TTL/8, config.Timeout/4, 2*time.Second))
	return l
}

func (c *Config) attemptTimeout() time.Duration { return c.Timeout / 4 }

// tryTimeout gives the service time to elect a leader.
func (c *Config) tryTimeout() time.Duration { return c.Timeout / 3 }

// handshakeTimeout is long, because a handshake that is given up is work that a busy peer has done
// for nothing.
func (c *Config) handshakeTimeout() time.Duration {
	return min(max(c.Timeout, 10*time.Second), 30*time.Second)
}

func withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, timeout, errTimeout)
}

// do sends a request until it has an answer that a retry would not change, which may be a failure.
func (l *link) do(ctx context.Context, call *call) (*message, error) {
	defer l.needUntil(ctx).end()
	for timeouts, refusals := 0, 0; ; {
		c, err := l.connect(ctx, call.ended)
		if c != nil && call.enter != nil {
			call.enter(c)
		}
		switch {
		case isClosed(call.ended):
			return nil, errSessionEnded
		case ctx.Err() != nil:
			return nil, l.interrupted(ctx, call.uncertain)
		case err != nil && err != ErrClosed && call.uncertain:
			return nil, fmt.Errorf("%w: an earlier attempt got no response (%v)", ErrOutcomeUnknown, err)
		case err != nil:
			return nil, err
		}
		reply := l.attempt(ctx, call, c, l.config.attemptTimeout()<<min(timeouts, doublingsMax))
		if reply == nil && !isClosed(c.closed) {
			timeouts++
		}
		if reply != nil && call.onReply != nil {
			call.onReply()
		}
		if reply != nil && (reply.OK || !reply.Retry) {
			return reply, nil
		}
		if reply != nil {
			sleep(retryPause(reply, refusals), ctx.Done(), c.closed)
			refusals++
		}
	}
}

// retryPause is 0 after a first unknown outcome: the peer keeps the retry until there is a leader.
func retryPause(reply *message, earlierRefusals int) time.Duration {
	if earlierRefusals == 0 && reply.Error == "outcome-unknown" {
		return 0
	}
	return jitter(retryFirst << min(earlierRefusals, doublingsMax))
}

func (l *link) attempt(ctx context.Context, call *call, c *conn, timeout time.Duration) *message {
	sent, wasUncertain := time.Now(), call.uncertain
	overdue := time.NewTimer(timeout)
	defer overdue.Stop()
	slots, closed := c.slots, c.closed
	var answer <-chan *message
	for {
		select {
		case slots <- struct{}{}:
			if !wasUncertain {
				call.firstSent = sent
			}
			call.uncertain, call.lastSent, call.conn = true, sent, c
			slots, closed, answer = nil, nil, c.send(call.build(), true)
			continue
		case reply := <-answer:
			if reply != nil {
				call.uncertain = wasUncertain || !(reply.OK || reply.Definite)
			}
			return reply
		case <-overdue.C:
		case <-closed:
		case <-call.ended:
		case <-ctx.Done():
		}
		return nil
	}
}

// interrupted is the error for a call whose context has ended.
func (l *link) interrupted(ctx context.Context, uncertain bool) error {
	switch timedOut := ctx.Err() == nil || context.Cause(ctx) == errTimeout; {
	case uncertain && timedOut:
		return l.interruption(ctx, ErrOutcomeUnknown, "timed out waiting for a response")
	case uncertain:
		return l.interruption(ctx, ErrOutcomeUnknown, "the context ended before the response")
	case timedOut:
		return l.interruption(ctx, ErrUnavailable, ErrUnavailable.Message)
	}
	return l.interruption(ctx, ErrUnavailable, "the context ended before a peer served the request")
}

// interruption matches kind and the error of the caller's context. It says what each address did.
func (l *link) interruption(ctx context.Context, kind error, what string) error {
	heading := strings.TrimSuffix(kind.Error(), ": "+ErrUnavailable.Message)
	err := &interruptedError{heading + ": " + what, []error{kind}}
	if causes := l.causes(); len(causes) > 0 {
		err.text += " (" + strings.Join(causes, "; ") + ")"
	}
	if ctx.Err() != nil && context.Cause(ctx) != errTimeout {
		err.text += ": " + ctx.Err().Error()
		err.causes = append(err.causes, ctx.Err())
	}
	return err
}

// hasFiles reports whether credentials can change without a call of the application.
func (l *link) hasFiles() bool {
	return l.token.Load().file != nil || l.dialer.files.certificate != nil
}

func jitter(duration time.Duration) time.Duration { return duration/2 + rand.N(duration/2) }

// sleep waits until the time has passed or one of the channels is closed.
func sleep(duration time.Duration, a, b <-chan struct{}) {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-a:
	case <-b:
	}
}
