package holdfast

import (
	"context"
	"crypto/tls"
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	lookupTimeout = time.Minute
	// For so long the result of a lookup is current, which lets a slow name server confirm an address.
	lookupCurrent = 5 * time.Second
	// The head start of one address of a name over the next (RFC 8305, section 5).
	staggerMax = 250 * time.Millisecond
)

// A stage says how far a dial has come.
type stage int

const (
	resolving stage = iota
	connecting
	established // The handshakes follow.
)

// unfinished is what the user is told about a dial that gets no further.
func (s stage) unfinished() error {
	switch s {
	case resolving:
		return errors.New("the name lookup has not finished; check the name servers")
	case connecting:
		return errors.New("the connection timed out; check the port and the TLS settings")
	}
	return errors.New("the handshake timed out; the peer is overloaded or stalled, or the port or the TLS settings are wrong")
}

func isLiteral(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

// A dialer opens connections. A name lookup has a timeout of its own and outlives the attempt that
// began it, so a slow name server delays only the first connection.
type dialer struct {
	ctx     context.Context // ends the lookups
	tls     *tls.Config
	files   credentials
	lookUp  func(ctx context.Context, host string) ([]string, error)
	connect func(ctx context.Context, network, address string) (net.Conn, error)

	mu    sync.Mutex
	names map[string]*resolvedName
}

func newDialer(lookUp func(context.Context, string) ([]string, error)) *dialer {
	return &dialer{ctx: context.Background(), lookUp: lookUp, connect: new(net.Dialer).DialContext, names: map[string]*resolvedName{}}
}

type resolvedName struct {
	addresses []string  // of the last lookup that succeeded
	confirmed time.Time // when that ended; zero if one has failed since
	lookup    *task
	turn      int // Each dial begins at another address.
}

// resolve returns the addresses of a host, and whether they are only remembered. ctx and timeout end
// only the wait.
func (d *dialer) resolve(ctx context.Context, host string, timeout time.Duration) ([]string, bool, error) {
	if isLiteral(host) {
		return []string{host}, false, nil
	}
	d.mu.Lock()
	name := d.names[host]
	if name == nil {
		name = &resolvedName{turn: rand.N(1 << 20)}
		d.names[host] = name
	}
	if len(name.addresses) > 0 {
		timeout = min(timeout, staggerMax)
	}
	name.lookup = name.lookup.start(func() error { return d.refresh(d.ctx, host, name) })
	lookup := name.lookup
	d.mu.Unlock()

	sleep(timeout, lookup.done, ctx.Done())
	d.mu.Lock()
	addresses, areFormer := slices.Clone(name.addresses), time.Since(name.confirmed) > lookupCurrent
	name.turn++
	turn := name.turn
	d.mu.Unlock()
	switch {
	case len(addresses) > 0:
		slices.Sort(addresses)
		first := turn % len(addresses)
		return slices.Concat(addresses[first:], addresses[:first]), areFormer, nil
	case isClosed(lookup.done) && lookup.err != nil:
		return nil, false, lookup.err
	}
	return nil, false, resolving.unfinished()
}

func (d *dialer) refresh(ctx context.Context, host string, name *resolvedName) error {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	addresses, err := d.lookUp(ctx, host)
	d.mu.Lock()
	defer d.mu.Unlock()
	if name.confirmed = (time.Time{}); err == nil {
		name.confirmed = time.Now()
	}
	// The addresses of a deleted name may be given to a stranger.
	if failed := (*net.DNSError)(nil); err == nil || errors.As(err, &failed) && failed.IsNotFound {
		name.addresses = addresses
	}
	return err
}

// dial returns the first connection to one of the host's addresses that a peer welcomes. It tries no
// further address during a handshake, which the search decides. The error is a *RefusedError if a peer
// refuses the credentials.
func (d *dialer) dial(ctx context.Context, address, token string, timeout time.Duration, reached func(stage)) (*conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ips, areFormer, err := d.resolve(ctx, host, timeout)
	if err != nil {
		return nil, err
	}
	reached(connecting)
	config := d.files.tlsConfig(d.tls)
	if config != nil && config.ServerName == "" {
		config.ServerName = host
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	deadline := time.Now().Add(timeout)
	connect := func(ip string) (net.Conn, error) {
		ctx, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		return d.connect(ctx, "tcp", net.JoinHostPort(ip, port))
	}
	var handshakes atomic.Int32
	open := func(ip string) (*conn, error) {
		var begun int32
		c, err := connectTo(ctx, connect, config, address, ip, token, timeout, func(now stage) {
			begun = 1
			handshakes.Add(1)
			reached(now)
		})
		handshakes.Add(-begun)
		if err == nil {
			c.atFormerAddress = areFormer
		}
		return c, err
	}
	if len(ips) == 1 {
		return open(ips[0])
	}
	type result struct {
		conn *conn
		err  error
	}
	results, returned := make(chan result), make(chan struct{})
	defer close(returned)
	stagger := min(staggerMax, timeout/time.Duration(len(ips)))
	for running := 0; running > 0 || len(ips) > 0; {
		var next <-chan time.Time
		if len(ips) > 0 && handshakes.Load() == 0 {
			go func(ip string) {
				c, err := open(ip)
				select {
				case results <- result{c, err}:
				case <-returned:
					if err == nil {
						c.close(errors.New("another address was faster"))
					}
				}
			}(ips[0])
			running, ips, next = running+1, ips[1:], time.After(stagger)
		}
		select {
		case <-next:
		case r := <-results:
			if running--; r.err == nil {
				return r.conn, nil
			} else if refusal := (*RefusedError)(nil); !errors.As(err, &refusal) {
				err = r.err
			}
			if !time.Now().Before(deadline) {
				ips = nil
			}
		}
	}
	return nil, err
}

// connectTo connects to one of the IP addresses of address, and greets.
//
// The timeout starts again once the connection is established. The handshakes take up to three round
// trips, so on a slow link they also get twice the time that the connection took.
func connectTo(ctx context.Context, connect func(ip string) (net.Conn, error), config *tls.Config, address, ip, token string, timeout time.Duration, reached func(stage)) (*conn, error) {
	began := time.Now()
	socket, err := connect(ip)
	if err != nil {
		return nil, err
	}
	reached(established)
	ctx, cancel := context.WithTimeout(ctx, timeout+2*time.Since(began))
	defer cancel()
	if config != nil {
		secure := tls.Client(socket, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			socket.Close()
			return nil, err
		}
		socket = secure
	}
	return newConn(ctx, socket, address, token)
}
