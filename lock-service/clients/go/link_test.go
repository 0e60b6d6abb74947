package holdfast

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http/httptest"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// awaitMembers waits until the client has learned another address, which it does in the background.
func (s script) awaitMembers() {
	for timeout := time.Now().Add(testTimeout); len(s.client.link.addressesExcept(s.address)) == 0; runtime.Gosched() {
		equal(s.t, time.Now().Before(timeout), true)
	}
}

// named makes the client reach its peer by a name, which lookUp resolves.
func (s script) named(host string, lookUp func(context.Context, string) ([]string, error)) (port string) {
	_, port, _ = net.SplitHostPort(s.address)
	s.client.config.Endpoints = []string{net.JoinHostPort(host, port)}
	s.client.link.dialer.lookUp = lookUp
	return port
}

func resolvingTo(addresses ...string) func(context.Context, string) ([]string, error) {
	return func(context.Context, string) ([]string, error) { return addresses, nil }
}

func TestASlowLookupOutlivesItsAttemptAndItsResultIsRemembered(t *testing.T) {
	s := newScript(t)
	answers := make(chan []string)
	s.named("lock.test", func(ctx context.Context, _ string) ([]string, error) {
		select {
		case addresses := <-answers:
			return addresses, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	})
	_, err := s.client.link.open(s.client.config.Endpoints[0], time.Millisecond)
	mentions(t, err, "the name lookup has not finished")
	select {
	case answers <- []string{"127.0.0.1"}:
	case <-time.After(testTimeout):
		t.Fatal("the lookup ended with the attempt")
	}
	s.lease("a", 1) // No further lookup is answered.
}

func TestTheAddressesOfANameAreShuffledAndOutlastAFailedLookupButNotTheName(t *testing.T) {
	d := &dialer{lookUp: resolvingTo("127.0.0.1", "127.0.0.2"), names: map[string]*resolvedName{}}
	resolve := func() ([]string, error) {
		addresses, err := d.resolve(background, "lock.test", testTimeout)
		await(t, d.names["lock.test"].lookup.done)
		return addresses, err
	}
	first := map[string]bool{}
	for range 100 {
		addresses, err := resolve()
		must(t, err)
		first[addresses[0]] = true
		d.lookUp = func(context.Context, string) ([]string, error) { return nil, errors.New("no name server") }
	}
	equal(t, len(first), 2)
	d.lookUp = func(context.Context, string) ([]string, error) { return nil, &net.DNSError{IsNotFound: true} }
	resolve()
	addresses, _ := resolve()
	equal(t, len(addresses), 0)
}

// A hungListener accepts every other connection without ever answering it.
type hungListener struct {
	net.Listener
	t *testing.T
}

func (l hungListener) Accept() (net.Conn, error) {
	hung, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.t.Cleanup(func() { hung.Close() })
	return l.Listener.Accept()
}

func TestAHungAddressDoesNotHideTheOthersOfItsName(t *testing.T) {
	t.Parallel()
	peer := newScriptedPeerOn(t, hungListener{listen(t, "127.0.0.1:0"), t})
	d := &dialer{lookUp: resolvingTo("127.0.0.1", "127.0.0.1"), names: map[string]*resolvedName{}}
	c, err := d.dial(background, peer.address, "", testTimeout)
	must(t, err)
	c.close(ErrClosed)
}

func TestTheConnectTimeoutStartsAgainWhenTheConnectionIsEstablished(t *testing.T) {
	s := newScript(t)
	s.client.link.dialer.tcp.Control = func(string, string, syscall.RawConn) error {
		time.Sleep(500 * time.Millisecond)
		return nil
	}
	s.takeOver("hello")
	opened := make(chan error)
	go func() {
		c, err := s.client.link.open(s.address, 1250*time.Millisecond)
		if err == nil {
			c.close(ErrClosed)
		}
		opened <- err
	}()
	hello := s.expect("hello")
	time.Sleep(time.Second)
	hello.answer(fields{"peer": "p1", "cluster": "one"})
	must(t, await(t, opened))
}

func TestOnlyARoundInWhichNoPeerServedIsFollowedByAPause(t *testing.T) {
	s := newScript(t)
	s.lease("a", 1)
	_, pause, _ := s.client.link.nextAddress()
	equal(t, pause, 0)

	unserved := newScriptedPeer(t)
	client, err := New(Config{Endpoints: []string{unserved.address}})
	must(t, err)
	defer client.Close()
	client.link.nextAddress()
	_, pause, _ = client.link.nextAddress()
	equal(t, pause > 0, true)
}

func TestAPeerThatServesOneCallAndClosesCausesNoBusyLoop(t *testing.T) {
	s := newScript(t)
	s.lease("a", 1)
	l, began := s.client.link, time.Now()
	l.nextAddress()
	l.noteHealth(l.conn, &message{OK: true})
	_, pause, _ := l.nextAddress()
	equal(t, time.Since(began)+pause >= reconnectFirst, true)
}

func TestOnlyTheFirstUnknownOutcomeIsRetriedAtOnce(t *testing.T) {
	equal(t, retryPause(&message{Error: "outcome-unknown"}, 0), 0)
	equal(t, retryPause(&message{Error: "outcome-unknown"}, 1) > 0, true)
	equal(t, retryPause(&message{Error: "overloaded"}, 0) > 0, true)
}

// As after a rollout: the members' names drop packets, and the load balancer fails once.
func TestStaleMemberAddressesDoNotOutlastALeaseWithTheDefaultTTL(t *testing.T) {
	s := newScriptWith(t, 0, 0)
	for range 9 {
		stale := listen(t, "127.0.0.1:0").Addr().String()
		s.set(func() { s.members = append(s.members, fields{"peer": stale, "clientAddress": stale}) })
	}
	lease := s.lease("a", 1)
	s.awaitMembers()
	s.takeOver("hello", "attach")
	s.disconnect()
	s.expect("hello").refuse("unavailable")
	s.takeOver("attach")
	s.expect("attach")
	must(t, lease.Context().Err())
}

func TestAnotherPeerAtTheAddressOfTheLeaderIsNotUsed(t *testing.T) {
	for name, it := range map[string]struct{ cluster, leader string }{
		"a follower":                    {"one", "p2"},
		"the leader of another cluster": {"two", "p3"},
	} {
		t.Run(name, func(t *testing.T) {
			s, other := newScript(t), newScriptedPeer(t)
			other.set(func() { other.name, other.cluster, other.leader = "p3", it.cluster, fields{"peer": it.leader} })
			lease := s.lease("a", 1)
			s.client.link.follow(other.address)
			s.lease("b", 2)
			other.set(func() { equal(t, len(other.seen), 1) }) // the hello
			must(t, lease.Context().Err())
		})
	}
}

func TestAnotherPeerAtTheAddressOfAMemberGetsTheSessionOnlyInTheSameCluster(t *testing.T) {
	for _, cluster := range []string{"one", "two"} {
		t.Run(cluster, func(t *testing.T) {
			s, other := newScript(t), newScriptedPeer(t)
			s.set(func() { s.members = []fields{{"peer": "p2", "clientAddress": other.address}} })
			other.takeOver("hello", "attach")
			lease := s.lease("a", 1)
			s.awaitMembers()
			s.takeOver("hello")
			s.disconnect()
			hello := s.expect("hello")
			s.takeOver("attach")
			hello.refuse("unavailable")
			other.expect("hello").answer(fields{"peer": "p3", "cluster": cluster, "limits": fields{"requestsInFlightMax": 99}})
			if cluster == "one" {
				other.expect("attach")
			} else {
				s.expect("attach")
			}
			must(t, lease.Context().Err())
		})
	}
}

func TestANameIsLookedUpAgainWhenItsAddressStopsResponding(t *testing.T) {
	s := newScriptWith(t, 0, 0)
	var lookups atomic.Int32
	port := s.named("lock.test", func(context.Context, string) ([]string, error) {
		if lookups.Add(1) == 1 {
			return []string{"127.0.0.2"}, nil
		}
		return []string{"127.0.0.1"}, nil
	})
	listen(t, "127.0.0.2:"+port)
	s.lease("a", 1)
}

func TestTheCertificateMustMatchTheNameNotItsAddress(t *testing.T) {
	t.Parallel()
	issuer := httptest.NewTLSServer(nil) // Its certificate is for example.com and 127.0.0.1.
	issuer.Close()
	peer := newScriptedPeerOn(t, tls.NewListener(listen(t, "127.0.0.1:0"), issuer.TLS))
	_, port, _ := net.SplitHostPort(peer.address)
	d := &dialer{tls: &tls.Config{RootCAs: x509.NewCertPool()}, lookUp: resolvingTo("127.0.0.1"), names: map[string]*resolvedName{}}
	d.tls.RootCAs.AddCert(issuer.Certificate())
	c, err := d.dial(background, "example.com:"+port, "", testTimeout)
	must(t, err)
	c.close(ErrClosed)
	_, err = d.dial(background, "lock.test:"+port, "", testTimeout)
	mentions(t, err, "not lock.test")
}

// The timeouts are minutes long, so only the probe can make the client move within the test's.
func TestASilentLeaderIsLeftWhenAnotherPeerNamesTheNext(t *testing.T) {
	s := newScript(t)
	next := newScriptedPeer(t)
	oldLeader := fields{"peer": "p1", "clientAddress": s.address}
	newLeader := fields{"peer": "p2", "clientAddress": next.address}
	next.set(func() { next.name, next.leader, next.manual = "p2", newLeader, []string{"hello"} })
	s.set(func() { s.members = []fields{oldLeader, newLeader} })
	lease := s.lease("a", 1)
	s.awaitMembers()
	s.takeOver("cluster")
	acquiring := s.start(background, "b")
	unanswered := await(t, s.requests)
	for unanswered.Op == "cluster" {
		unanswered = await(t, s.requests)
	}

	probe := next.expect("hello")
	next.takeOver()
	probe.answer(fields{"peer": "p2", "cluster": "one", "leader": oldLeader})
	next.event(fields{"event": "leader", "leader": newLeader})
	repeated := next.expect("acquire")
	equal(t, repeated.RequestID, unanswered.RequestID)
	repeated.answer(fields{"token": 2})
	s.granted(acquiring)
	must(t, lease.Context().Err())
}

func TestOnlyTheLeaderKeepsAClientByAnsweringPings(t *testing.T) {
	for name, leader := range map[string]string{"no leader": "", "follower": "p2", "leader": "p1"} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t)
			s.set(func() { s.leader = fields{"peer": leader} })
			c, err := s.client.link.connect(background, nil)
			must(t, err)
			sent := time.Now()
			equal(t, await(t, c.send(fields{"op": "cluster"}, false)).OK, true)
			c.closeIfSilent(sent)
			equal(t, isClosed(c.closed), leader != "p1")
		})
	}
}
