package holdfast

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"
)

const (
	testTimeout = 30 * time.Second
	testSession = 7
)

type jobFields struct {
	Cron                              string
	RetryDelayMillis, LateAfterMillis int64
	ConfirmsStart                     bool
}

type received struct {
	jobFields
	ID, RequestID, Acknowledged, Session, TTLMillis, HoldMillis, KeepMillis, Watch int64
	WaitMillis                                                                     int64
	MaxHold                                                                        bool
	Outcome                                                                        RunOutcome
	At                                                                             string
	Op, Nonce, Lock, Waiter                                                        string
	Token                                                                          int64           `json:"-"`
	AnyToken                                                                       json.RawMessage `json:"token"` // a fencing token, or the bearer token of hello
	cluster                                                                        string          // at the hello of its connection
	socket                                                                         net.Conn
}

// A scriptedPeer lets the test choose answers, in orders that real peers rarely produce. It answers
// the requests of a session's upkeep itself, except the manual ones.
type scriptedPeer struct {
	t        *testing.T
	address  string
	requests chan received

	mu      sync.Mutex
	name    string
	leader  fields
	cluster string
	level   int
	manual  []string
	holds   []fields
	members []fields
	seen    []received
	socket  net.Conn // which the client uses
	cut     net.Conn // by the last disconnect
	fault   fault
	grants  bool       // every acquire
	probes  []received // which are not among the seen
	open    int        // connections
}

// A fault is how a scriptedPeer fails.
type fault string

const (
	hung       fault = "hung"       // It answers nothing.
	cutOff     fault = "cut off"    // It answers only what needs no quorum.
	leaderless fault = "leaderless" // It refuses what needs a quorum.
	// It refuses the token on every connection, as a real peer does. One scripted refusal is not
	// enough in real time: a call that starts to wait just after it gets that of the next connection.
	refusesToken fault = "refuses the token"
)

func simulateCase(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { simulate(t, test) })
}

func listen(t *testing.T, address string) net.Listener {
	listener, err := net.Listen("tcp", address)
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	return listener
}

func newScriptedPeer(t *testing.T) *scriptedPeer {
	return newScriptedPeerOn(t, listenSimulated(t, "127.0.0.1:0"))
}

// newScriptedPeerAt returns a peer that does not listen. Its connections come through serve.
func newScriptedPeerAt(t *testing.T, address string) *scriptedPeer {
	return &scriptedPeer{t: t, address: address, name: "p1", cluster: "one", level: levelMin, requests: make(chan received, 1000)}
}

func newScriptedPeerOn(t *testing.T, listener net.Listener) *scriptedPeer {
	p := newScriptedPeerAt(t, listener.Addr().String())
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			go p.serve(socket)
		}
	}()
	return p
}

func (p *scriptedPeer) set(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
}

func (p *scriptedPeer) await(holds func() bool) {
	p.t.Helper()
	eventually(p.t, func() (held bool) {
		p.set(func() { held = holds() })
		return held
	})
}

func (p *scriptedPeer) fail(how fault) { p.set(func() { p.fault = how }) }

// sent returns the requests of one kind. The caller holds p.mu.
func (p *scriptedPeer) sent(op string) []received {
	return slices.DeleteFunc(slices.Clone(p.seen), func(it received) bool { return it.Op != op })
}

func (p *scriptedPeer) takeOver(ops ...string) { p.set(func() { p.manual = ops }) }

func (p *scriptedPeer) disconnect() { p.set(func() { p.cut = p.socket; p.socket.Close() }) }

func (p *scriptedPeer) serve(socket net.Conn) {
	defer socket.Close()
	p.set(func() { p.open++ })
	defer p.set(func() { p.open-- })
	reader := bufio.NewReader(socket)
	if _, err := http.ReadRequest(reader); err != nil {
		return
	}
	io.WriteString(socket, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: holdfast/1\r\n\r\n")
	var cluster string
	for size := uint32(0); binary.Read(reader, binary.BigEndian, &size) == nil; {
		body, request := make([]byte, size), received{socket: socket}
		if _, err := io.ReadFull(reader, body); err != nil || json.Unmarshal(body, &request) != nil {
			return
		}
		request.Token, _ = strconv.ParseInt(string(request.AnyToken), 10, 64)
		p.set(func() {
			if request.Op == "hello" {
				cluster = p.cluster
			}
			request.cluster = cluster
			p.handle(request)
		})
	}
}

func (p *scriptedPeer) handle(request received) {
	isProbe := request.Op == "keepAlive" && request.Session == 1<<53-1
	if request.socket != p.cut && (p.socket == p.cut || request.Op != "hello" && !isProbe) {
		p.socket = request.socket
	}
	if isProbe {
		p.probes = append(p.probes, request)
	} else {
		p.seen = append(p.seen, request)
	}
	switch isLocal := slices.Contains([]string{"hello", "cluster", "watch", "unwatch"}, request.Op); {
	case p.fault == hung || p.fault == cutOff && !isLocal:
	case p.fault == leaderless && !isLocal:
		request.refuse("unavailable")
	case p.fault == refusesToken && request.Op == "hello":
		request.refuse("unauthorized")
	case isProbe:
		request.refuse("session-expired")
	case p.grants && request.Op == "acquire":
		request.answer(fields{"token": request.RequestID})
	default:
		p.answerUpkeep(request)
	}
}

func (p *scriptedPeer) answerUpkeep(request received) {
	reply, isUpkeep := map[string]fields{
		"hello":        {"peer": p.name, "leader": p.leader, "cluster": p.cluster, "level": p.level, "limits": fields{"requestsInFlightMax": 99}},
		"cluster":      {"result": "cluster", "peer": p.name, "leader": p.leader, "peers": p.members},
		"openSession":  {"session": testSession, "ttlMillis": request.TTLMillis},
		"attach":       {"holds": p.holds},
		"keepAlive":    nil,
		"closeSession": nil,
	}[request.Op]
	if isUpkeep && !slices.Contains(p.manual, request.Op) {
		request.answer(reply)
	} else {
		p.requests <- request
	}
}

func (p *scriptedPeer) expect(op string) received {
	p.t.Helper()
	request := await(p.t, p.requests)
	equal(p.t, request.Op, op)
	return request
}

func (p *scriptedPeer) event(event fields) {
	event["session"] = testSession
	p.set(func() { writeFrame(p.socket, []fields{event}) })
}

func (r received) answer(reply fields) {
	whole := fields{"id": r.ID, "ok": true}
	maps.Copy(whole, reply)
	writeFrame(r.socket, whole)
}

func (r received) refuse(code string) {
	definite := code != "outcome-unknown" && code != "request-too-old"
	r.answer(fields{"ok": false, "error": code, "definite": definite, "retry": code == "outcome-unknown" || code == "unavailable"})
}

func writeFrame(socket net.Conn, content any) {
	body, _ := json.Marshal(content)
	socket.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
}

func await[T any](t *testing.T, channel <-chan T) T {
	t.Helper()
	select {
	case value := <-channel:
		return value
	case <-time.After(testTimeout):
		t.Fatal("timed out")
		panic("unreachable")
	}
}

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
