package holdfast

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// A peer must support this feature level. The enabled one lags after a restart.
const levelMin = 10

const (
	frameBytesMax   = 1 << 20
	problemBytesMax = 8 << 10
	// So many of the requests that a peer allows in flight are kept for keep-alives and the like.
	reservedInFlight = 8
	// No session has this id. Its keep-alive needs a quorum but no permission, and changes nothing.
	probeSession int64 = 1<<53 - 1
)

// fields are those of a request, without its id.
type fields map[string]any

// A grant names one hold.
type grant struct {
	Lock  string
	Token int64
}

// A message is an answer or an event.
type message struct {
	ID, Session, RequestID, Token        int64
	Event, Result, Reason, Lock          string
	OK, Definite, Retry, Repeated        bool
	Error, Message, Outcome              string
	Held                                 *bool
	Current                              bool
	Grants, Holds                        []grant
	Lost                                 []lostHold
	TTLMillis, LostOmitted, Index, Watch int64
	Holders                              json.RawMessage // a list or a number, by result
	Cycle                                []string
	CycleWaitMillis                      int64
	Period                               time.Time
	Unconfirmed                          bool
	Level                                int
	Attempt                              int
	Run                                  *JobRun
	Skipped                              *skip
	Waiting                              int
	Value                                string
	Peer, Cluster                        string
	Leader                               leaderHint
	Peers                                []struct{ ClientAddress string }
	Limits                               struct{ RequestsInFlightMax int }
}

type leaderHint struct{ Peer, ClientAddress string }

type lostHold struct {
	grant
	Reason string
}

// grants returns the holds that an outcome of an acquire reports. lock is that of a single acquire.
func (m *message) grants(lock string) []grant {
	if m.Token != 0 {
		return []grant{{lock, m.Token}}
	}
	return m.Grants
}

// An answer is a reply, with what it says about the peer.
type answer struct {
	*message
	kind    requestKind
	isFirst bool // in its frame
}

// isRefusal is false of an expired session, because only a quorum can say that.
func (m *message) isRefusal() bool { return !m.OK && m.Error != "session-expired" }

func kindOf(request fields) requestKind {
	if op := request["op"]; op == "cluster" || op == "watch" || op == "unwatch" {
		return kindLocal
	} else if request["session"] == probeSession {
		return kindProbe
	}
	return kindQuorum
}

// A conn is one connection to one peer. It matches answers to requests.
type conn struct {
	address         string
	token           string // the bearer token that it was opened with
	socket          net.Conn
	reader          *bufio.Reader
	welcome         *message
	slots           chan struct{} // one element for each request in flight that is not urgent
	unsent          chan struct{} // wakes the writer
	closed          chan struct{}
	early           []*message        // events that came with the welcome
	atFormerAddress bool              // its IP address is one that the name once had, and may have lost
	onRequest       func(requestKind) // before it is sent

	mu       sync.Mutex
	why      error // of the close
	lastID   int64
	inFlight map[int64]inFlight
	output   []byte
	watches  map[string]*watch
}

type inFlight struct {
	answer  chan *message
	kind    requestKind
	hasSlot bool
}

// A connRefusal ends a connection, but no call.
type connRefusal RefusedError

func (e *connRefusal) Error() string { return e.Message }

// newConn greets. The error is a *RefusedError if the peer refuses the credentials.
func newConn(ctx context.Context, socket net.Conn, address, token string) (*conn, error) {
	c := &conn{
		address:  address,
		token:    token,
		socket:   socket,
		reader:   bufio.NewReader(socket),
		unsent:   make(chan struct{}, 1),
		closed:   make(chan struct{}),
		inFlight: map[int64]inFlight{},
		watches:  map[string]*watch{},
	}
	stop := context.AfterFunc(ctx, func() { socket.Close() })
	err := c.greet()
	if !stop() {
		err = established.unfinished()
	}
	if err != nil {
		socket.Close()
		return nil, err
	}
	c.slots = make(chan struct{}, max(1, c.welcome.Limits.RequestsInFlightMax-reservedInFlight))
	return c, nil
}

func (c *conn) greet() error {
	const upgrade = "GET /v1/stream HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n"
	if _, err := fmt.Fprintf(c.socket, upgrade, c.address); err != nil {
		return err
	}
	response, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return fmt.Errorf("%w; a proxy may have no live peer, or only one side uses TLS", err)
	}
	if response.StatusCode >= http.StatusBadGateway && response.StatusCode <= http.StatusGatewayTimeout {
		problem := struct{ Error, Detail string }{Detail: fmt.Sprintf("the response is %q", response.Status)}
		if response.Status == "503 Cluster Overloaded" {
			problem.Error = "overloaded"
		}
		if response.ContentLength > 0 { // A proxy's body need not be JSON.
			_ = json.NewDecoder(io.LimitReader(response.Body, problemBytesMax)).Decode(&problem)
		}
		return &connRefusal{problem.Error, problem.Detail}
	}
	if response.StatusCode != http.StatusSwitchingProtocols || response.Header.Get("Upgrade") != "holdfast/1" {
		return fmt.Errorf("not a Holdfast client port; the response is %q", response.Status)
	}
	hello := fields{"op": "hello", "protocol": 1, "client": "go"}
	if c.token != "" {
		hello["token"] = c.token
	}
	if _, err := c.socket.Write(c.appendFrame(nil, hello)); err != nil {
		return err
	}
	for c.welcome == nil {
		messages, err := c.readFrame()
		if err != nil {
			return err
		}
		for _, m := range messages {
			if m.Event == "" {
				c.welcome = m
			} else if c.welcome != nil || m.Event == "goingAway" {
				c.early = append(c.early, m)
			}
		}
	}
	switch welcome := c.welcome; {
	case welcome.Error == "unauthorized" || welcome.Error == "forbidden":
		return &RefusedError{welcome.Error, welcome.Message}
	case !welcome.OK:
		return &connRefusal{welcome.Error, welcome.Message}
	case welcome.Level < levelMin:
		return fmt.Errorf("%s supports only feature level %d, and this client needs %d; upgrade the peers before the clients", welcome.Peer, welcome.Level, levelMin)
	case welcome.Cluster == "":
		return errors.New("the peer reports no cluster identity: it is starting or healing")
	}
	return nil
}

// appendFrame gives the request the next id.
func (c *conn) appendFrame(output []byte, request fields) []byte {
	c.lastID++
	body, _ := json.Marshal(request) // of strings and numbers, which cannot fail
	id := fmt.Sprintf(`{"id":%d,`, c.lastID)
	output = binary.BigEndian.AppendUint32(output, uint32(len(id)+len(body)-1))
	return append(append(output, id...), body[1:]...)
}

func (c *conn) readFrame() ([]*message, error) {
	var head [4]byte
	if _, err := io.ReadFull(c.reader, head[:]); err != nil {
		return nil, fmt.Errorf("the connection has ended: %w", err)
	}
	size := binary.BigEndian.Uint32(head[:])
	if size < 1 || size > frameBytesMax {
		return nil, fmt.Errorf("protocol error: a frame of %d bytes", size)
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(c.reader, body); err != nil {
		return nil, fmt.Errorf("the connection has ended: %w", err)
	}
	parts := []json.RawMessage{body}
	if body[0] == '[' {
		parts = nil
		if err := json.Unmarshal(body, &parts); err != nil {
			return nil, fmt.Errorf("protocol error: %w", err)
		}
	}
	messages := make([]*message, len(parts))
	for i, part := range parts {
		messages[i] = new(message)
		// An event of a later version may give a known field another type.
		if err := json.Unmarshal(part, messages[i]); err != nil && messages[i].Event == "" {
			return nil, fmt.Errorf("protocol error: %w", err)
		}
	}
	return messages, nil
}

// read dispatches messages until the connection ends.
func (c *conn) read(onEvent func(*message), onAnswer func(answer)) error {
	for _, event := range c.early {
		onEvent(event)
	}
	for {
		messages, err := c.readFrame()
		if err != nil {
			return err
		}
		for i, m := range messages {
			switch {
			case m.Event != "":
				onEvent(m)
			case m.ID == 0:
				return &connRefusal{m.Error, m.Message}
			default:
				if request, ok := c.answered(m); ok {
					onAnswer(answer{m, request.kind, i == 0})
					request.answer <- m
				}
			}
		}
	}
}

func (c *conn) answered(reply *message) (inFlight, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	request, ok := c.inFlight[reply.ID]
	delete(c.inFlight, reply.ID)
	if request.hasSlot {
		<-c.slots
	}
	return request, ok
}

// write sends frames until the connection ends, so that a stalled socket blocks no caller.
func (c *conn) write() {
	var batch []byte
	for {
		select {
		case <-c.unsent:
		case <-c.closed:
			return
		}
		c.mu.Lock()
		batch, c.output = c.output, batch[:0]
		c.mu.Unlock()
		if _, err := c.socket.Write(batch); err != nil {
			c.close(err)
		}
	}
}

// send never blocks. The channel yields the answer, or nil if the connection ends first.
func (c *conn) send(request fields, hasSlot bool) <-chan *message {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sendLocked(request, hasSlot)
}

func (c *conn) sendLocked(request fields, hasSlot bool) <-chan *message {
	answer := make(chan *message, 1)
	if c.why != nil {
		close(answer)
		return answer
	}
	kind := kindOf(request)
	if kind != kindProbe { // The search has counted its own request.
		c.onRequest(kind)
	}
	c.output = c.appendFrame(c.output, request)
	c.inFlight[c.lastID] = inFlight{answer, kind, hasSlot}
	signal(c.unsent)
	return answer
}

// close returns the reason of the first close.
func (c *conn) close(why error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.why == nil {
		c.why = why
		close(c.closed)
		for _, request := range c.inFlight {
			close(request.answer)
		}
		clear(c.inFlight)
		go c.socket.Close() // With TLS it writes, and so may block.
	}
	return c.why
}

// signal wakes the reader of a channel with a buffer of one, now or at its next read.
func signal(channel chan<- struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}
