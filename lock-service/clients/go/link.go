package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	doublingsMax   = 4
	retryFirst     = 20 * time.Millisecond
	reconnectFirst = 10 * time.Millisecond
)

// A link carries requests to the cluster: it chooses a peer, follows the leader and retries.
type link struct {
	config  *Config
	log     *logger
	dialer  *dialer
	onEvent func(*conn, *message)
	ctx     context.Context // ends when the link is closed
	stop    context.CancelFunc
	// The time for a connection or a leader: short, so that a bad peer costs little of a session's life.
	step      time.Duration
	following sync.Mutex // held while a connection to the leader is being opened

	mu         sync.Mutex
	token      string
	tokenFile  *reloaded[string] // the source of token, if any
	conn       *conn
	cluster    string
	members    []string
	untried    []string
	rounds     int
	replaced   time.Time // when a connection that had served was last replaced
	troubles   map[string]string
	connecting *task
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
	go func() {
		next.err = work()
		close(next.done)
	}()
	return next
}

// A call is a request and what is known about its attempts.
type call struct {
	build     func() fields
	uncertain bool      // an attempt may have taken effect without a final answer
	firstSent time.Time // no attempt that can have taken effect was sent before this
	lastSent  time.Time
	conn      *conn // of the last attempt
	// For the calls of a session. enter comes before each attempt, and may close ended.
	enter func(*conn)
	ended <-chan struct{}
}

func fixed(request fields) func() fields { return func() fields { return request } }

func newLink(config *Config, log *logger, files credentials, onEvent func(*conn, *message)) *link {
	l := &link{config: config, log: log, token: config.Token, tokenFile: files.token, onEvent: onEvent, troubles: map[string]string{}}
	l.dialer = &dialer{tls: config.TLS, files: files, lookUp: net.DefaultResolver.LookupHost, names: map[string]*resolvedName{}}
	l.ctx, l.stop = context.WithCancel(context.Background())
	l.step = max(200*time.Millisecond, min(config.TTL/8, config.Timeout/4, 2*time.Second))
	return l
}

func withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, timeout, errTimeout)
}

// do sends a request until it has an answer that a retry would not change, which may be a failure.
func (l *link) do(ctx context.Context, call *call) (*message, error) {
	for attempt, refusals := 0, 0; ; attempt++ {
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
		backoff := time.Duration(1) << min(attempt, doublingsMax)
		reply := l.attempt(ctx, call, c, l.config.Timeout/4*backoff)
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
				l.noteHealth(c, reply)
				call.uncertain = wasUncertain || !(reply.OK || reply.Definite)
			}
			return reply
		case <-overdue.C:
			l.noteTrouble(c.address, errSilent)
			c.closeIfSilent(sent)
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
	var causes []string
	l.mu.Lock()
	for address, why := range l.troubles {
		causes = append(causes, address+": "+why)
	}
	l.mu.Unlock()
	if slices.Sort(causes); len(causes) > 0 {
		err.text += " (" + strings.Join(causes, "; ") + ")"
	}
	if ctx.Err() != nil && context.Cause(ctx) != errTimeout {
		err.text += ": " + ctx.Err().Error()
		err.causes = append(err.causes, ctx.Err())
	}
	return err
}

// setToken ends the connection that uses another token. The next one goes to the same peer.
func (l *link) setToken(token string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.token, l.tokenFile = token, nil
	if l.isConnected() && l.conn.token != token {
		l.conn.close(errTokenReplaced)
		l.rounds, l.untried = 0, []string{l.conn.address}
	}
}

// hasFiles reports whether credentials can change without a call of the application.
func (l *link) hasFiles() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tokenFile != nil || l.dialer.files.certificate != nil
}

// currentToken reads the token file, if there is one. An open connection keeps its token.
func (l *link) currentToken() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if file := l.tokenFile; file != nil {
		l.mu.Unlock()
		token := file.get()
		if l.mu.Lock(); l.tokenFile != nil {
			l.token = token
		}
	}
	return l.token
}

func (l *link) noteTrouble(address string, why error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.troubles[address] = why.Error()
}

// noteHealth leaves a peer that keeps refusing, for instance because it is cut off from the others.
func (l *link) noteHealth(c *conn, reply *message) {
	if reply.OK || !reply.Retry {
		c.refusingFor(false)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.rounds, l.untried = 0, nil
		clear(l.troubles)
		return
	}
	why := errors.New(reply.Error + ": " + reply.Message)
	l.noteTrouble(c.address, why)
	if reply.Error != "overloaded" && c.refusingFor(true) >= l.step {
		c.close(why)
	}
}

// connect returns the connection in use.
func (l *link) connect(ctx context.Context, ended <-chan struct{}) (*conn, error) {
	for l.ctx.Err() == nil {
		l.mu.Lock()
		if l.isConnected() {
			defer l.mu.Unlock()
			return l.conn, nil
		}
		l.connecting = l.connecting.start(l.connectNext)
		connecting := l.connecting
		l.mu.Unlock()
		select {
		case <-connecting.done:
			if connecting.err != nil {
				return nil, connecting.err
			}
		case <-ended:
			return nil, errSessionEnded
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return nil, ErrClosed
}

func (l *link) isConnected() bool { return l.conn != nil && !isClosed(l.conn.closed) }

func (l *link) hasConnected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conn != nil
}

// connectNext tries one address. It fails only if the peer refuses the credentials.
func (l *link) connectNext() error {
	address, pause, timeout := l.nextAddress()
	sleep(pause, l.ctx.Done(), nil)
	c, err := l.open(address, timeout)
	if refusal := (*RefusedError)(nil); errors.As(err, &refusal) {
		return refusal
	} else if err != nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch cluster := c.welcome.Cluster; {
	case l.isConnected():
		c.close(errors.New("another connection is in use"))
	case cluster == l.cluster:
		l.use(c)
	case slices.Contains(l.config.Endpoints, address):
		l.cluster, l.members, l.untried = cluster, nil, nil
		l.use(c)
	default: // A learned address may have been given to a stranger.
		l.troubles[address] = c.close(fmt.Errorf("it belongs to cluster %s, not to %s", cluster, l.cluster)).Error()
	}
	return nil
}

// nextAddress goes in rounds. Configured addresses come first; in each group, the one that has
// just failed is last. A configured address also separates the learned ones: after a rollout, every
// member's name may be stale, while a load balancer still leads to a peer.
func (l *link) nextAddress() (address string, pause, timeout time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.untried) == 0 {
		if l.rounds > 0 { // No peer has served since the last round began.
			pause = jitter(min(reconnectFirst<<min(l.rounds, 10), l.step))
		} else if l.conn != nil {
			// A peer or proxy that closes every connection after one answer causes no busy loop.
			pause = max(0, time.Until(l.replaced.Add(reconnectFirst)))
			l.replaced = time.Now().Add(pause)
		}
		l.rounds++
		for _, group := range [][]string{l.config.Endpoints, l.members} {
			var last []string
			for _, i := range rand.Perm(len(group)) {
				switch {
				case slices.Contains(l.untried, group[i]):
				case l.conn != nil && l.conn.address == group[i]:
					last = group[i : i+1]
				default:
					l.untried = append(l.untried, group[i])
				}
			}
			l.untried = append(l.untried, last...)
		}
		l.untried = separateLearned(l.untried, l.config.Endpoints)
	}
	address, l.untried = l.untried[0], l.untried[1:]
	return address, pause, l.step << min(max(l.rounds-1, 0), doublingsMax)
}

func separateLearned(round, configured []string) []string {
	var separated []string
	for i, address := range round {
		if i > 0 && !slices.Contains(configured, address) && !slices.Contains(configured, round[i-1]) {
			separated = append(separated, configured[i%len(configured)])
		}
		separated = append(separated, address)
	}
	return separated
}

func (l *link) open(address string, timeout time.Duration) (*conn, error) {
	token := l.currentToken()
	c, err := l.dialer.dial(l.ctx, address, token, timeout)
	if err != nil && token != l.currentToken() {
		return nil, errTokenReplaced
	} else if err != nil {
		l.log.debug("cannot connect", "address", address, "error", err)
		l.noteTrouble(address, err)
	}
	return c, err
}

// use makes c the connection in use. The caller holds l.mu.
func (l *link) use(c *conn) {
	if c.token != l.token {
		c.close(errTokenReplaced)
		return
	}
	l.log.debug("connected", "address", c.address, "peer", c.welcome.Peer)
	if l.conn != nil {
		l.conn.close(errors.New("moved to the leader"))
	}
	l.conn = c
	go c.write()
	go l.probe(c)
	go func() {
		defer context.AfterFunc(l.ctx, func() { c.close(ErrClosed) })()
		l.leaderIs(c, c.welcome)
		why := c.close(c.read(l.event))
		l.log.debug("disconnected", "address", c.address, "reason", why)
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.conn == c {
			l.troubles[c.address] = why.Error()
		}
	}()
}

func (l *link) leaderIs(c *conn, news *message) {
	go l.learnMembers(c)
	if leader := news.Leader; leader.Peer != "" && leader.Peer != c.welcome.Peer {
		go l.follow(leader.ClientAddress)
	}
}

func (l *link) learnMembers(c *conn) {
	reply := <-c.send(fields{"op": "cluster"}, false)
	if reply == nil {
		return
	}
	var members []string
	for _, peer := range reply.Peers {
		if peer.ClientAddress != "" {
			members = append(members, peer.ClientAddress)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if members != nil && c.welcome.Cluster == l.cluster {
		l.members = members
	}
}

// follow moves to the leader, which saves a hop. The connection in use serves meanwhile.
func (l *link) follow(address string) {
	if !l.following.TryLock() {
		return
	}
	defer l.following.Unlock()
	c, err := l.open(address, l.step)
	if err != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.welcome.Leader.Peer == c.welcome.Peer && c.welcome.Cluster == l.cluster {
		l.use(c)
	} else {
		c.close(errors.New("not the leader"))
	}
}

func (l *link) event(c *conn, event *message) {
	switch event.Event {
	case "goingAway":
		c.close(errors.New("the peer is stopping"))
	case "leader":
		l.leaderIs(c, event)
	case "lock", "watchReset":
		c.changed(event.Lock)
	default:
		l.onEvent(c, event)
	}
}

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

func jitter(duration time.Duration) time.Duration { return duration/2 + rand.N(duration/2) }
