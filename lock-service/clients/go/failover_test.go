//go:build go1.25

package holdfast

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A scriptedCluster grants every lock, and has one client that holds one.
type scriptedCluster struct {
	t      *testing.T
	peers  []*scriptedPeer
	client *Client
	lease  *Lease
	first  *scriptedPeer // which granted the lease
}

// With a stride, the client knows only a balancer, which chooses each peer so many times in a row.
func newScriptedCluster(t *testing.T, size, stride int, ttl time.Duration) *scriptedCluster {
	c := &scriptedCluster{t: t}
	var addresses []string
	for i := range size {
		p := newScriptedPeerAt(t, fmt.Sprintf("p%d.test:1", i))
		p.name, p.grants = fmt.Sprint("p", i), true
		c.peers, addresses = append(c.peers, p), append(addresses, p.address)
	}
	route := func(address string) *scriptedPeer { return c.peers[slices.Index(addresses, address)] }
	if stride > 0 {
		var connections atomic.Int64
		addresses = []string{"balancer.test:1"}
		route = func(string) *scriptedPeer { return c.peers[int(connections.Add(1)-1)/stride%size] }
	}
	c.client = newSimulatedClient(t, Config{Endpoints: addresses, TTL: ttl}, route)
	var err error
	c.lease, err = c.client.Acquire(background, "held")
	must(t, err)
	for _, p := range c.peers {
		p.set(func() {
			if len(p.sent("acquire")) > 0 && p.open > 0 {
				c.first = p
			}
		})
	}
	return c
}

func (c *scriptedCluster) sum(count func(*scriptedPeer) int) (sum int) {
	for _, p := range c.peers {
		p.set(func() { sum += count(p) })
	}
	return sum
}

func (c *scriptedCluster) count(op string) int {
	return c.sum(func(p *scriptedPeer) int { return len(p.sent(op)) })
}

func (c *scriptedCluster) open() int { return c.sum(func(p *scriptedPeer) int { return p.open }) }
func (c *scriptedCluster) probes() int {
	return c.sum(func(p *scriptedPeer) int { return len(p.probes) })
}

func (c *scriptedCluster) fail(how fault) {
	for _, p := range c.peers {
		p.fail(how)
	}
}

func (c *scriptedCluster) start(options ...Option) <-chan error {
	return inBackground(func() error {
		_, err := c.client.Acquire(background, "free", options...)
		return err
	})
}

// chatter keeps asking for what a peer answers without a quorum.
func (c *scriptedCluster) chatter() {
	for l := c.client.link; l.ctx.Err() == nil; sleep(50*time.Millisecond, l.ctx.Done(), nil) {
		if conn, err := l.connect(background, nil); err == nil {
			conn.send(fields{"op": "cluster"}, false)
		}
	}
}

func TestOneFailedPeerCostsNoLeaseAndNoTry(t *testing.T) {
	const ttl = 4 * time.Second
	for seed := range uint64(90) {
		random := rand.New(rand.NewPCG(seed, 0))
		how, size := []fault{hung, cutOff, leaderless}[seed%3], 3+2*random.IntN(2)
		stride, chatters, tries := random.IntN(2)*(1+random.IntN(3)), random.IntN(2) == 0, random.IntN(2) == 0
		after := time.Duration(random.Int64N(ttl.Milliseconds())) * time.Millisecond
		story := func(t *testing.T) {
			c := newScriptedCluster(t, size, stride, ttl)
			if chatters {
				go c.chatter()
			}
			before, err := c.client.link.connect(background, nil)
			must(t, err)
			time.Sleep(after)
			c.first.fail(how)
			if tries {
				must(t, await(t, c.start(Wait(0))))
			}
			time.Sleep(ttl)
			equal(t, isClosed(before.closed), true)
			leftOver := 0 // handshakes, which keep a balancer from preferring the hung peer
			if how == hung {
				c.first.set(func() { leftOver = len(c.first.sent("hello")) - 1 })
			}
			equal(t, c.open(), 1+leftOver)
			time.Sleep(3 * ttl)
			must(t, c.lease.Context().Err())
			equal(t, c.open(), 1)
			equal(t, c.count("hello"), 1+max(1, stride))
		}
		name := fmt.Sprintf("%s after %v, %d peers, stride %d, chatter %v, try %v", how, after, size, stride, chatters, tries)
		t.Run(name, func(t *testing.T) { simulate(t, story) })
	}
}

func TestWithoutAMajorityTheClientStaysAndItsAttemptsCarryOnlyProbes(t *testing.T) {
	simulate(t, func(t *testing.T) {
		c := newScriptedCluster(t, 3, 0, longTTL)
		c.fail(leaderless)
		c.first.event(fields{"event": "goingAway"})
		acquiring := c.start()
		eventually(t, func() bool { return c.count("hello") >= 6 })
		equal(t, c.count("attach"), 1)
		c.first.set(func() {
			acquires := c.first.sent("acquire")
			equal(t, acquires[len(acquires)-1].socket, acquires[0].socket)
		})
		eventually(t, func() bool { return c.open() <= 4 })

		c.fail("")
		must(t, await(t, acquiring))
		eventually(t, func() bool { return c.open() == 1 })
		must(t, c.lease.Context().Err())
	})
}

func TestAClientMovesAsSoonAsTheElectionEndsAndRepeatsItsRequest(t *testing.T) {
	simulate(t, func(t *testing.T) {
		c := newScriptedCluster(t, 2, 0, longTTL)
		next := c.peers[1-slices.Index(c.peers, c.first)]
		next.fail(cutOff)
		c.first.fail(hung)
		acquiring := c.start()
		next.await(func() bool { return len(next.probes) > 0 })
		next.set(func() {
			next.fault = ""
			next.probes[0].refuse("session-expired")
		})
		must(t, await(t, acquiring))
		var unanswered int64
		c.first.set(func() { unanswered = c.first.sent("acquire")[1].RequestID })
		next.set(func() { equal(t, next.sent("acquire")[0].RequestID, unanswered) })
		c.first.await(func() bool { return c.first.open == 0 })
	})
}

func TestAFalseAlarmRepeatsNothingAndClosesItsConnection(t *testing.T) {
	simulate(t, func(t *testing.T) {
		c := newScriptedCluster(t, 3, 0, longTTL)
		c.fail(cutOff)
		acquiring := c.start(Wait(0))
		eventually(t, func() bool { return c.open() > 1 })
		c.first.set(func() {
			c.first.fault = ""
			c.first.sent("acquire")[1].answer(fields{"token": 9})
		})
		must(t, await(t, acquiring))
		eventually(t, func() bool { return c.open() == 1 })
		equal(t, c.count("acquire"), 2)
	})
}

func TestASlowCallAtAPeerThatServesOpensNoConnection(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, longTTL)
		began := time.Now()
		s.start(background, "a")
		s.await(func() bool { return len(s.probes) >= 3 })
		equal(t, time.Since(began) >= 3*probeTimeoutMin, true)
		s.set(func() { equal(t, len(s.sent("hello")), 1) })
	})
}

func TestTheFirstRefusalOfTheTokenEndsEveryCallThatWaits(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, longTTL)
		s.takeOver("hello")
		_, lead := worker()
		leading := inBackground(func() error { return s.client.Lead(background, "b", "", lead) })
		acquiring := s.start(background, "a")
		hello := s.expect("hello")
		synctest.Wait()
		refused := time.Now()
		hello.refuse("unauthorized")
		assertRefused(t, await(t, acquiring).err, "unauthorized")
		assertRefused(t, await(t, leading), "unauthorized")
		equal(t, time.Since(refused), 0)
		time.Sleep(time.Minute)
		s.set(func() { equal(t, len(s.sent("hello")), 1) })
	})
}

func TestAHandshakeIsNotAbandonedForAnother(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, 2*time.Second)
		s.takeOver("hello")
		s.start(background, "a")
		first := s.expect("hello")
		second := s.expect("hello")
		s.expect("hello")
		first.answer(fields{"peer": "p1", "level": levelMin, "cluster": "one", "limits": fields{"requestsInFlightMax": 99}})
		s.await(func() bool { return len(s.sent("acquire")) > 0 })
		open := 0
		s.set(func() {
			equal(t, s.sent("acquire")[0].socket, first.socket)
			open = s.open
		})
		equal(t, open >= 3, true)
		second.answer(fields{"peer": "p2", "level": levelMin, "cluster": "one"})
		s.await(func() bool { return s.open < open })
	})
}

func TestAPeerThatSendsEveryClientAwayButServesCausesNoBusyLoop(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, longTTL)
		lease := s.lease("a", 1)
		s.takeOver("hello")
		began := time.Now()
		s.event(fields{"event": "goingAway"})
		for range 6 {
			hello := s.expect("hello")
			writeFrame(hello.socket, []fields{{"id": hello.ID, "ok": true, "peer": "p1", "level": levelMin, "cluster": "one"}, {"event": "goingAway"}})
		}
		equal(t, time.Since(began) >= 3*dialBackoffFirst, true)
		s.set(func() { equal(t, len(s.probes) <= 12, true) })
		must(t, lease.Context().Err())
	})
}

func TestClosingTheClientClosesItsAttempts(t *testing.T) {
	simulate(t, func(t *testing.T) {
		c := newScriptedCluster(t, 3, 0, longTTL)
		c.fail(cutOff)
		closing := inBackground(c.client.Close)
		eventually(t, func() bool { return c.open() > 1 && c.probes() > 1 })
		c.first.set(func() { c.first.sent("closeSession")[0].answer(nil) })
		must(t, await(t, closing))
		eventually(t, func() bool { return c.open() == 0 })
	})
}

func TestOnlyAnAnswerThatNeededAQuorumIsService(t *testing.T) {
	for _, it := range []struct {
		op, refusal string
		isService   bool
	}{
		{"keepAlive", "", true}, {"getLock", "", true}, {"keepAlive", "session-expired", true},
		{"cluster", "", false}, {"watch", "", false}, {"unwatch", "", false},
		{"acquire", "no-leader", false}, {"acquire", "forbidden", false},
	} {
		p := peerConnection{silentSince: never, unservedSince: never}
		kind, reply := kindOf(fields{"op": it.op}), &message{OK: it.refusal == "", Error: it.refusal}
		p.sent(kind, 0)
		equal(t, p.answered(kind, reply.isRefusal(), 0), it.isService)
		equal(t, p.isOwing(), kind == kindQuorum && !it.isService)
	}
}

func TestAWelcomeAloneDoesNotEndTheOtherHandshakes(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, 2*time.Second)
		s.takeOver("hello")
		s.fail(cutOff)
		s.start(background, "a")
		first, second := s.expect("hello"), s.expect("hello")
		first.answer(fields{"peer": "p1", "level": levelMin, "cluster": "one"})
		s.await(func() bool { return len(s.sent("openSession")) > 0 })
		s.set(func() { s.fault = "" })
		second.answer(fields{"peer": "p2", "level": levelMin, "cluster": "one", "limits": fields{"requestsInFlightMax": 99}})
		s.await(func() bool {
			return slices.ContainsFunc(s.probes, func(it received) bool { return it.socket == second.socket })
		})
	})
}

func TestTheErrorNamesOverloadAlthoughProbesAreServed(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, longTTL)
		ctx, cancel := context.WithTimeout(background, 2*time.Second)
		defer cancel()
		acquiring := s.start(ctx, "a")
		s.expect("acquire").answer(fields{"ok": false, "error": "overloaded", "definite": true, "retry": true})
		mentions(t, await(t, acquiring).err, ": overloaded: ")
		s.set(func() { equal(t, len(s.probes) > 0, true) })
	})
}

func TestTheReasonPhraseOfA503WithoutABodyNamesAnOverload(t *testing.T) {
	simulate(t, func(t *testing.T) {
		peer := newScriptedPeerAt(t, "p1.test:1")
		client := newSimulatedClient(t, Config{Endpoints: []string{peer.address}}, func(string) *scriptedPeer { return peer })
		client.link.dialer.connect = func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() {
				http.ReadRequest(bufio.NewReader(far))
				fmt.Fprint(far, "HTTP/1.1 503 Cluster Overloaded\r\n\r\n")
			}()
			return near, nil
		}
		_, err := client.Acquire(background, "a", Wait(0))
		mentions(t, err, ": overloaded: ")
	})
}

// Wrong settings end a handshake at once, and a paused peer never does.
func TestLateClosesExtendAWaitOnlyUnderTLSAndOnlyThreeTimes(t *testing.T) {
	for _, it := range []struct {
		tls         *tls.Config
		closesAfter time.Duration
		timeouts    int
	}{{nil, 8 * time.Second, 1}, {&tls.Config{}, 0, 1}, {&tls.Config{}, 8 * time.Second, 4}, {&tls.Config{}, time.Hour, 1}} {
		simulate(t, func(t *testing.T) {
			client, began := newSimulatedClient(t, Config{Endpoints: []string{"p1.test:1"}, TLS: it.tls}, nil), time.Now()
			client.link.dialer.connect = func(context.Context, string, string) (net.Conn, error) {
				near, far := net.Pipe()
				time.AfterFunc(it.closesAfter, func() { far.Close() })
				return near, nil
			}
			_, err := client.Acquire(background, "a", Wait(time.Hour))
			is(t, err, ErrUnavailable)
			equal(t, int(time.Since(began)/client.config.Timeout), it.timeouts)
		})
	}
}

func TestALateWelcomeGivesTheSessionAnotherTimeout(t *testing.T) {
	for delay, timeouts := range map[time.Duration]int{0: 1, 2 * time.Second: 2} {
		simulate(t, func(t *testing.T) {
			peer := newScriptedPeerAt(t, "p1.test:1")
			peer.manual = []string{"openSession", "keepAlive"}
			client := newSimulatedClient(t, Config{Endpoints: []string{peer.address}}, func(string) *scriptedPeer { return peer })
			d, began := client.link.dialer, time.Now()
			connect := d.connect
			d.connect = func(ctx context.Context, network, address string) (net.Conn, error) {
				sleep(delay, ctx.Done(), nil)
				return connect(ctx, network, address)
			}
			_, err := client.Acquire(background, "a", Wait(time.Minute))
			mentions(t, err, "unavailable")
			equal(t, int(time.Since(began)/client.config.Timeout), timeouts)
		})
	}
}

func TestAWaitOutlastsTheTimeoutIfItsProcessWasStarved(t *testing.T) {
	t.Parallel()
	client, err := New(Config{Endpoints: []string{"127.0.0.1:1"}, Timeout: 2 * time.Second})
	must(t, err)
	defer client.Close()
	l := client.link
	l.dialer.connect = func(context.Context, string, string) (net.Conn, error) {
		l.mu.Lock() // It keeps a timer waiting that is due.
		defer l.mu.Unlock()
		l.wakeByLocked(0)
		time.Sleep(300 * time.Millisecond)
		return nil, errors.New("refused")
	}
	began := time.Now()
	_, err = client.Acquire(background, "a", Wait(3*time.Second))
	mentions(t, err, "this process: it waits for the CPU")
	equal(t, time.Since(began) >= 3*time.Second, true)
}

func TestOnlyATimeLimitLetsAStarvedProcessRetryMoreThanThreeTimes(t *testing.T) {
	client, err := New(Config{Endpoints: []string{"127.0.0.1:1"}, Timeout: time.Second})
	must(t, err)
	defer client.Close()
	l := client.link
	need := l.need(time.Time{})
	need.end()
	l.mu.Lock()
	l.advanceLocked() // No timer is left that could be late.
	need.origin = l.origin
	l.mu.Unlock()
	retries := func(options terms) bool {
		options.locks, options.waitEnd = []string{"a"}, time.Now().Add(time.Minute)
		return (&standby{terms: &options, link: l, slowRetries: slowRetriesMax}).pauseAfter(background, ErrUnavailable)
	}
	equal(t, retries(terms{bounded: true}), false)

	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var over atomic.Bool
	for range 1000 { // Each of their rounds keeps the processor for three tenths of the timeout.
		go func() {
			for ; !over.Load(); runtime.Gosched() {
				for began := time.Now(); time.Since(began) < 300*time.Microsecond; {
				}
			}
		}()
	}
	l.noteStarvation(need)
	over.Store(true)
	equal(t, retries(terms{}), false)
	equal(t, retries(terms{bounded: true}), true)
}

func TestANameGetsOneHandshakeAtATimeAndItsAddressesTakeTurns(t *testing.T) {
	simulate(t, func(t *testing.T) {
		d := newDialer(resolvingTo("10.0.0.1", "10.0.0.2", "10.0.0.3"))
		dialed := make(chan string, 9)
		d.connect = func(_ context.Context, _, address string) (net.Conn, error) {
			dialed <- address
			near, _ := net.Pipe()
			return near, nil
		}
		for range 3 {
			_, err := d.dial(background, "lock.test:1", "", 10*time.Second, anyStage)
			mentions(t, err, "the handshake timed out")
		}
		equal(t, len(dialed), 3)
		equal(t, len(distinct([]string{<-dialed, <-dialed, <-dialed})), 3)
	})
}

func TestALookupOutlivesTheDialThatFailedAtTheFormerAddress(t *testing.T) {
	simulate(t, func(t *testing.T) {
		d := newDialer(resolvingTo("10.0.0.1"))
		d.resolve(background, "lock.test", time.Second)
		d.lookUp = func(ctx context.Context, _ string) ([]string, error) {
			sleep(time.Second, ctx.Done(), nil)
			return []string{"10.0.0.2"}, ctx.Err()
		}
		ctx, cancel := context.WithCancel(background)
		d.resolve(ctx, "lock.test", time.Second)
		cancel()
		<-d.names["lock.test"].lookup.done
		equal(t, d.names["lock.test"].addresses[0], "10.0.0.2")
	})
}

func TestTheConnectTimeoutStartsAgainWhenTheConnectionIsEstablished(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newSimulatedScript(t, longTTL)
		d := s.client.link.dialer
		connect := d.connect
		d.connect = func(ctx context.Context, network, address string) (net.Conn, error) {
			time.Sleep(500 * time.Millisecond)
			return connect(ctx, network, address)
		}
		s.takeOver("hello")
		opened := inBackground(func() error {
			c, err := d.dial(background, s.address, "", 1250*time.Millisecond, anyStage)
			if err == nil {
				c.close(ErrClosed)
			}
			return err
		})
		hello := s.expect("hello")
		time.Sleep(2 * time.Second) // The handshake also gets twice the time that the connection took.
		hello.answer(fields{"peer": "p1", "level": levelMin, "cluster": "one"})
		must(t, await(t, opened))
	})
}

func TestAPeerBelowTheLowestLevelIsNamedAndAnotherIsUsed(t *testing.T) {
	simulate(t, func(t *testing.T) {
		old, current := newScriptedPeerAt(t, "old.test:1"), newScriptedPeerAt(t, "current.test:1")
		old.level, current.grants = 9, true
		route := func(address string) *scriptedPeer {
			return map[string]*scriptedPeer{old.address: old, current.address: current}[address]
		}
		_, err := newSimulatedClient(t, Config{Endpoints: []string{old.address}}, route).Acquire(background, "a", Wait(time.Second))
		is(t, err, ErrUnavailable)
		mentions(t, err, "p1 supports only feature level 9, and this client needs 10; upgrade the peers")
		_, err = newSimulatedClient(t, Config{Endpoints: []string{old.address, current.address}}, route).Acquire(background, "a")
		must(t, err)
		old.set(func() { equal(t, len(old.seen), len(old.sent("hello"))) })
	})
}
