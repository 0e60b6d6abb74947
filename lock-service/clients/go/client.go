// Package holdfast is the client of the Holdfast lock service: exclusive and shared locks,
// semaphores and elections.
//
//	err := client.Run(ctx, "orders/42", func(ctx context.Context, lease *holdfast.Lease) error {
//		return orders.Update(ctx, 42, lease.Token())
//	})
package holdfast

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Config is the configuration of a [Client]. Only Endpoints is required.
type Config struct {
	// Endpoints are the host:port of one or more peers. The client learns the others.
	Endpoints []string
	// TTL is the time for which the locks of a dead process stay taken. The default is 10 s.
	TTL time.Duration
	// Timeout is the time for which a request is retried. The default is 10 s.
	Timeout time.Duration
	// Owner is how operators see this client. The default is the process id and the host.
	Owner string
	// TLS turns TLS on. An empty configuration trusts the system's CAs.
	TLS *tls.Config
	// Token is a bearer token. White space around it, such as a file's last newline, is ignored.
	Token string
	// Logger gets losses, refused releases and leaks as warnings, and connections at the debug
	// level. The default is [slog.Default]. It is called asynchronously.
	Logger *slog.Logger
	// OnSessionLost is called in a new goroutine when the session, and so every lease, is lost.
	OnSessionLost func()
	// DetectDeadlocks says when nested calls fail with [ErrDeadlock].
	DetectDeadlocks Detection
}

// A Client is a client of one cluster. One for a process is enough: it is safe for concurrent use.
type Client struct {
	*core
	warned sync.Once
}

// The core is what the client's goroutines refer to, so that a dropped Client can be collected. A
// method of Client keeps its receiver alive for as long as it uses the core.
type core struct {
	config     Config
	link       *link
	waiters    sync.Map // from the id of a goroutine that is in a block to its *waiter
	lastWaiter atomic.Int64

	opensAgain atomic.Bool // the last session was at risk when it opened

	mu      sync.Mutex
	closing *task // nil until Close
	session *session
	opening *task
}

// New checks the configuration and returns a client, which connects when it is first needed.
func New(config Config) (*Client, error) { return NewWithFiles(config, Files{}) }

// NewWithFiles is [New] with credentials from files, and fails if one of them is invalid. Config.TLS
// may add other TLS settings.
func NewWithFiles(config Config, files Files) (*Client, error) {
	host, _ := os.Hostname()
	config.TTL = cmp.Or(config.TTL, 10*time.Second)
	config.Timeout = cmp.Or(config.Timeout, 10*time.Second)
	config.Owner = cmp.Or(config.Owner, fmt.Sprintf("go %d@%s", os.Getpid(), host))
	config.Token = strings.TrimSpace(config.Token)
	endpoints, err := parseEndpoints(config.Endpoints)
	detection, detectionErr := config.DetectDeadlocks.resolved()
	if err := errors.Join(
		err,
		detectionErr,
		checkDuration("TTL", config.TTL, 200*time.Millisecond),
		checkDuration("Timeout", config.Timeout, time.Millisecond),
		checkText("Owner", config.Owner, 0, ownerBytesMax),
		checkText("Token", config.Token, 0, tokenBytesMax),
		files.check(&config),
	); err != nil {
		return nil, err
	}
	config.Endpoints, config.DetectDeadlocks = endpoints, detection
	log := &logger{target: config.Logger}
	loaded, err := files.load(log)
	if err != nil {
		return nil, err
	}
	c := &Client{core: &core{config: config}}
	c.link = newLink(&c.config, log, loaded, c.core.event)
	runtime.SetFinalizer(c, (*Client).dropped)
	return c, nil
}

// dropped closes a client that nothing refers to, but not while it holds a lock: the program may
// rely on that lock until it exits.
func (c *Client) dropped() {
	c.mu.Lock()
	closed, s := c.closing != nil, c.session
	c.mu.Unlock()
	if closed {
		return
	}
	c.warned.Do(func() {
		c.link.log.warn("a client was garbage collected without Close; it is closed once it holds no lock")
	})
	if s != nil && s.hasHolds() {
		runtime.SetFinalizer(c, (*Client).dropped)
	} else {
		go c.Close()
	}
}

// SetToken replaces the bearer token, which must belong to the same principal. The client
// reconnects with it, and keeps its session, leases and waits. If peers refuse the token, calls
// fail, and the leases are lost unless a valid token follows within the TTL. A token that [New]
// would refuse is logged and ignored. After SetToken, a token file is no longer read.
func (c *Client) SetToken(token string) {
	token = strings.TrimSpace(token)
	if err := checkText("the token", token, 0, tokenBytesMax); err != nil {
		c.link.log.warn("SetToken is ignored", "error", err)
		return
	}
	c.link.setToken(token)
}

func checkDuration(field string, value, least time.Duration) error {
	if value < least || value > 24*time.Hour {
		return invalid("%s must be from %v to 24h; it is %v", field, least, value)
	}
	return nil
}

func parseEndpoints(endpoints []string) ([]string, error) {
	if len(endpoints) == 0 {
		return nil, invalid("Endpoints must name at least one host:port")
	}
	addresses := make([]string, len(endpoints))
	for i, endpoint := range endpoints {
		endpoint = strings.TrimSpace(endpoint)
		parts, err := url.Parse("//" + endpoint)
		if err == nil {
			_, err = strconv.ParseUint(cmp.Or(parts.Port(), "0"), 10, 16)
		}
		if err != nil || parts.Host != endpoint || parts.Hostname() == "" || strings.Contains(endpoint, ",") {
			return nil, invalid("an endpoint must be host:port or [IPv6]:port; it is %q", endpoint)
		}
		addresses[i] = net.JoinHostPort(parts.Hostname(), cmp.Or(parts.Port(), "7070"))
	}
	return addresses, nil
}

func (c *core) liveSession(ctx context.Context, standsBy bool) (*session, error) {
	s, opening, err := c.sessionOrOpening()
	if opening == nil {
		return s, err
	}
	ctx, cancel := withTimeout(ctx, c.config.Timeout)
	defer cancel()
	need, distrust := c.link.needUntil(ctx), new(task)
	defer need.end()
	if standsBy {
		distrust = c.link.nextDistrust()
	}
	for ; opening != nil; s, opening, err = c.sessionOrOpening() {
		select {
		case <-opening.done:
			if opening.err != nil {
				return nil, opening.err
			}
		case <-distrust.done:
			return nil, distrust.err
		case <-ctx.Done():
			c.link.noteStarvation(need)
			return nil, c.link.interrupted(ctx, false)
		}
	}
	return s, err
}

func (c *core) sessionOrOpening() (*session, *task, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing != nil {
		return nil, nil, ErrClosed
	}
	if c.session != nil && c.session.remaining() > 0 {
		return c.session, nil, nil
	}
	c.opening = c.opening.start(c.openSession)
	return nil, c.opening, nil
}

// openSession fails only if trying again would not help.
func (c *core) openSession() error {
	var nonce [16]byte
	if _, err := rand.Read(nonce[:]); err != nil {
		return err
	}
	ctx, cancel := withTimeout(context.Background(), c.config.Timeout)
	defer cancel()
	open := &call{build: fixed(fields{
		"op":        "openSession",
		"nonce":     hex.EncodeToString(nonce[:]),
		"ttlMillis": c.config.TTL.Milliseconds(),
		"owner":     c.config.Owner,
	})}
	isSecond := c.opensAgain.Swap(false)
	reply, err := c.link.do(ctx, open)
	switch {
	case errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOutcomeUnknown):
		return nil // There may be a session, but it holds nothing.
	case err != nil:
		return err
	case reply.Error == "session-expired":
		return nil
	case !reply.OK:
		return failure(reply, false)
	case !isSecond && age(open.firstSent) >= time.Duration(reply.TTLMillis)*time.Millisecond*2/3:
		c.opensAgain.Store(true) // It is at risk already, and would take its first grant with it.
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing == nil {
		// A retry finds the session of the first attempt, so its life counts from that attempt.
		c.session = startSession(c.link, reply, open.conn, open.firstSent)
	}
	return nil
}

func (c *core) event(conn *conn, event *message) {
	c.mu.Lock()
	s := c.session
	c.mu.Unlock()
	if s != nil {
		s.event(conn, event)
	}
}
