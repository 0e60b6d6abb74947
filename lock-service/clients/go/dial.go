package holdfast

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	lookupTimeout = time.Minute
	// For so long the result of a lookup is current, which lets a slow name server confirm an address.
	lookupCurrent = 5 * time.Second
	// How long a dial waits for a lookup if the name's last addresses are known.
	refreshMax = 250 * time.Millisecond
)

// A stage says how far a dial has come.
type stage int

const (
	resolving stage = iota
	connecting
	established // The handshakes follow.
	securing    // They include that of TLS.
)

// unfinished is what the user is told about a dial that gets no further.
func (s stage) unfinished() error {
	switch s {
	case resolving:
		return errors.New("the name lookup has not finished; check the name servers")
	case connecting:
		return errors.New("the connection timed out; check the port and the TLS settings")
	}
	return errHandshakeTimeout
}

var errHandshakeTimeout = errors.New("the handshake timed out; the peer is overloaded or stalled, or the port or the TLS settings are wrong")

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
	offset    int            // so that clients spread over the addresses
	turns     map[string]int // by port, or the endpoints of one name could each keep to one address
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
		name = &resolvedName{offset: rand.N(1 << 20), turns: map[string]int{}}
		d.names[host] = name
	}
	if len(name.addresses) > 0 {
		timeout = min(timeout, refreshMax)
	}
	name.lookup = name.lookup.start(func() error { return d.refresh(d.ctx, host, name) })
	lookup := name.lookup
	d.mu.Unlock()

	sleep(timeout, lookup.done, ctx.Done())
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case len(name.addresses) > 0:
		return name.addresses, time.Since(name.confirmed) > lookupCurrent, nil
	case isClosed(lookup.done) && lookup.err != nil:
		return nil, false, lookup.err
	}
	return nil, false, resolving.unfinished()
}

// connectToAny tries the addresses of a host in turn, one at a time, until one accepts a connection.
// The next dial goes on after that one, so an address that hangs hides no other.
func (d *dialer) connectToAny(ctx context.Context, host, port string, ips []string) (socket net.Conn, err error) {
	for range ips {
		ip := ips[d.nextTurn(host, port)%len(ips)]
		if socket, err = d.connect(ctx, "tcp", net.JoinHostPort(ip, port)); err == nil || ctx.Err() != nil {
			break
		}
	}
	return socket, err
}

func (d *dialer) nextTurn(host, port string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	name := d.names[host]
	if name == nil {
		return 0
	}
	name.turns[port]++
	return name.offset + name.turns[port]
}

// turnsOf is the number of dials that reach every IP address of an address.
func (d *dialer) turnsOf(address string) int {
	host, _, _ := net.SplitHostPort(address)
	d.mu.Lock()
	defer d.mu.Unlock()
	if name := d.names[host]; name != nil {
		return max(1, len(name.addresses))
	}
	return 1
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
		name.addresses = slices.Clone(addresses)
		slices.Sort(name.addresses)
	}
	return err
}

// dial connects to one IP address of the host, and greets. The error is a *RefusedError if the peer
// refuses the credentials.
//
// The timeout starts again once the connection is established. The handshakes take up to three round
// trips, so on a slow link they also get twice the time that the connection took.
func (d *dialer) dial(ctx context.Context, address, token string, timeout time.Duration, reached func(stage)) (*conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ips, isFormer, err := d.resolve(ctx, host, timeout)
	if err != nil {
		return nil, err
	}
	reached(connecting)
	config, began := d.files.tlsConfig(d.tls), time.Now()
	connectCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	socket, err := d.connectToAny(connectCtx, host, port, ips)
	if err != nil {
		return nil, err
	}
	reached(established)
	ctx, cancel = context.WithTimeout(ctx, timeout+2*time.Since(began))
	defer cancel()
	if config != nil {
		reached(securing)
		config.ServerName = cmp.Or(config.ServerName, host)
		secure := tls.Client(socket, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			socket.Close()
			if ctx.Err() != nil {
				err = errHandshakeTimeout
			}
			return nil, err
		}
		socket = secure
	}
	c, err := newConn(ctx, socket, address, token)
	if err == nil {
		c.atFormerAddress = isFormer
	}
	return c, err
}
