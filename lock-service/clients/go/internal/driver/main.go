// Driver puts the Go client behind the driver protocol (docs/driver-protocol.md).
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"runtime"
	"sync"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

type request struct {
	ID, Call, Lease, AtMillis                   int64
	Op, Client, Lock, Owner, Mode, Value        string
	Token, CAFile, Every, Outcome               string
	Endpoints, Locks                            []string
	HoldMillis, BlockMillis                     time.Duration
	TTLMillis, RequestTimeoutMillis, WaitMillis time.Duration
	Limit, Permits                              int
	Scoped                                      bool
}

type answer map[string]any

// holding is a *holdfast.Lease or a group.
type holding interface {
	Token() int64
	Remaining() time.Duration
	AtRisk() <-chan struct{}
	Context() context.Context
	Release(context.Context) error
}

// group reports the token of one of its locks.
type group struct {
	*holdfast.Leases
	lock string
}

func (g group) Token() int64 { return g.Lease(g.lock).Token() }

var (
	clients sync.Map // name to *holdfast.Client
	leases  sync.Map // id to holding
	calls   sync.Map // id to context.CancelFunc
	scopes  sync.Map // id of a scoped lease to func() error, which ends its work
	output  sync.Mutex
)

func emit(message answer) {
	output.Lock()
	defer output.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message); err != nil {
		log.Fatal(err)
	}
}

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		r := request{Permits: 1}
		if err := input.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.Background())
		calls.Store(r.ID, cancel)
		if r.Op == "open" { // It does not block, and the next request may name the client.
			serve(ctx, r)
		} else {
			go serve(ctx, r)
		}
	}
}

func serve(ctx context.Context, r request) {
	reply, err := perform(ctx, r)
	calls.Delete(r.ID)
	if err != nil {
		reply = failure(err)
	}
	if _, ok := reply["ok"]; !ok {
		reply["ok"] = true
	}
	reply["id"] = r.ID
	lease, granted := leases.Load(r.ID)
	emit(reply)
	if granted {
		report(r.ID, lease.(holding))
	}
}

func perform(ctx context.Context, r request) (answer, error) {
	switch r.Op {
	case "hello":
		features := []string{"shared", "semaphore", "election", "read", "events", "tls", "token"}
		features = append(features, "scoped", "observe", "setToken", "resources", "stream", "maxHold", "acquireAll")
		features = append(features, "periods", "window", "overload", "block", "overtaking", "nonce", "hostName")
		return answer{"name": "holdfast-go", "protocol": 3, "features": features}, nil
	case "open":
		return answer{}, open(r)
	case "resources":
		descriptors, err := os.ReadDir("/dev/fd")
		return answer{"counts": answer{"goroutines": runtime.NumGoroutine(), "descriptors": len(descriptors)}}, err
	case "cancel":
		if cancel, ok := calls.Load(r.Call); ok {
			cancel.(context.CancelFunc)()
		}
		return answer{}, nil
	case "remaining":
		time.Sleep(r.BlockMillis * time.Millisecond)
		if lease, ok := leases.Load(r.Lease); ok {
			return answer{"remainingMillis": lease.(holding).Remaining().Milliseconds()}, nil
		}
		return answer{"remainingMillis": 0}, nil
	case "release":
		if lease, ok := leases.LoadAndDelete(r.Lease); ok {
			if finish, scoped := scopes.LoadAndDelete(r.Lease); scoped {
				return answer{}, finish.(func() error)()
			}
			switch r.Outcome {
			case "succeeded":
				return answer{}, lease.(*holdfast.Lease).Succeed(ctx)
			case "given-back":
				return answer{}, lease.(*holdfast.Lease).GiveBack(ctx)
			}
			return answer{}, lease.(holding).Release(ctx)
		}
		return nil, &holdfast.RefusedError{Code: "invalid-request", Message: "there is no such lease"}
	case "acquire", "campaign", "leader", "read", "close", "observe", "setToken":
		if client, ok := clients.Load(r.Client); ok {
			return use(ctx, client.(*holdfast.Client), r)
		}
		return nil, &holdfast.RefusedError{Code: "invalid-request", Message: "there is no client " + r.Client}
	}
	return nil, &holdfast.RefusedError{Code: "unsupported", Message: "op " + r.Op}
}

func open(r request) error {
	config := holdfast.Config{
		Endpoints:     r.Endpoints,
		TTL:           r.TTLMillis * time.Millisecond,
		Timeout:       r.RequestTimeoutMillis * time.Millisecond,
		Token:         r.Token,
		OnSessionLost: func() { emit(answer{"event": "sessionLost", "client": r.Client}) },
	}
	if r.CAFile != "" {
		pem, err := os.ReadFile(r.CAFile)
		if err != nil {
			return &holdfast.RefusedError{Code: "invalid-request", Message: err.Error()}
		}
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(pem)
	}
	client, err := holdfast.New(config)
	if err == nil {
		clients.Store(r.Client, client)
	}
	return err
}

func use(ctx context.Context, client *holdfast.Client, r request) (answer, error) {
	switch r.Op {
	case "close":
		_ = client.Close() // It is closed even if the service was not reached.
		return answer{}, nil
	case "setToken":
		client.SetToken(r.Token)
		return answer{}, nil
	case "leader":
		leader, err := client.Leader(ctx, r.Lock)
		return withLeader(answer{}, leader), err
	case "observe":
		err := client.Observe(ctx, r.Lock, func(leader holdfast.Leader) {
			emit(withLeader(answer{"event": "leader", "call": r.ID}, leader))
		})
		if errors.Is(err, context.Canceled) {
			err = nil
		}
		return answer{"result": "cancelled"}, err
	case "read":
		info, err := client.Read(ctx, r.Lock)
		reply := answer{"token": 0, "waiting": info.Waiting}
		if len(info.Holders) > 0 {
			reply["token"], reply["owner"] = info.Holders[0].Token, info.Holders[0].Owner
		}
		return reply, err
	}
	lease, err := acquire(ctx, client, r)
	var reason skip
	switch {
	case errors.As(err, &reason):
		return answer{"result": reason}, nil
	case errors.Is(err, holdfast.ErrBusy):
		return answer{"result": "busy"}, nil
	case errors.Is(err, context.Canceled):
		return answer{"result": "cancelled"}, nil
	case err != nil:
		return nil, err
	}
	leases.Store(r.ID, lease)
	reply := answer{"result": "granted", "token": lease.Token(), "renews": true, "remainingMillis": lease.Remaining().Milliseconds()}
	if run, ok := lease.(*holdfast.Lease); ok && r.Every != "" {
		reply["periodMillis"], reply["attempt"] = run.Period().UnixMilli(), run.Attempt()
	}
	return reply, nil
}

func withLeader(message answer, leader holdfast.Leader) answer {
	if message["token"] = leader.Token; leader.Value != "" {
		message["value"] = leader.Value
	}
	return message
}

func acquire(ctx context.Context, client *holdfast.Client, r request) (holding, error) {
	if r.Op == "campaign" {
		return client.Campaign(ctx, r.Lock, r.Value)
	}
	options := []holdfast.Option{holdfast.Owner(r.Owner)}
	if r.WaitMillis != -1 {
		options = append(options, holdfast.Wait(r.WaitMillis*time.Millisecond))
	}
	if r.HoldMillis != 0 {
		options = append(options, holdfast.MaxHold(r.HoldMillis*time.Millisecond))
	}
	switch r.Mode {
	case "exclusive":
	case "shared":
		options = append(options, holdfast.Shared())
	case "semaphore":
		options = append(options, holdfast.Semaphore(r.Limit, r.Permits))
	default:
		return nil, &holdfast.RefusedError{Code: "unsupported", Message: "mode " + r.Mode}
	}
	if r.Every != "" {
		return acquirePeriod(ctx, client, r, options)
	}
	if r.Locks != nil {
		all, err := client.AcquireAll(ctx, r.Locks, options...)
		return group{all, r.Lock}, err
	}
	if r.Scoped {
		return startWork(ctx, client, r, options)
	}
	return client.Acquire(ctx, r.Lock, options...)
}

// A skip is the reason why a period was not granted.
type skip holdfast.PeriodStatus

func (s skip) Error() string { return string(s) }

func acquirePeriod(ctx context.Context, client *holdfast.Client, r request, options []holdfast.Option) (*holdfast.Lease, error) {
	period := holdfast.Every(r.Every, "")
	if r.AtMillis != 0 {
		period = period.At(time.UnixMilli(r.AtMillis))
	}
	result, err := client.OncePer(r.Lock, period).Acquire(ctx, append(options, holdfast.StandBy())...)
	if err == nil && !result.Granted() {
		err = skip(result.Status)
	}
	return result.Lease, err
}

// startWork runs work that ignores its context, and returns nil when the harness releases it.
func startWork(ctx context.Context, client *holdfast.Client, r request, options []holdfast.Option) (*holdfast.Lease, error) {
	started, finished, ended := make(chan *holdfast.Lease), make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- client.Run(ctx, r.Lock, func(_ context.Context, lease *holdfast.Lease) error {
			started <- lease
			<-finished
			return nil
		}, options...)
	}()
	select {
	case err := <-ended:
		return nil, err
	case lease := <-started:
		scopes.Store(r.ID, func() error {
			close(finished)
			return <-ended
		})
		return lease, nil
	}
}

func report(id int64, lease holding) {
	ctx := lease.Context()
	select {
	case <-lease.AtRisk():
		emit(answer{"event": "atRisk", "lease": id})
		<-ctx.Done()
	case <-ctx.Done():
	}
	if lost := (*holdfast.LostError)(nil); errors.As(context.Cause(ctx), &lost) {
		emit(answer{"event": "lost", "lease": id, "reason": lost.Reason})
	}
}

func failure(err error) answer {
	code, definite := "outcome-unknown", false
	var refusal *holdfast.RefusedError
	switch {
	case errors.As(err, &refusal):
		code, definite = refusal.Code, true
	case errors.Is(err, holdfast.ErrLeaseLost):
		code = "lease-lost"
	case errors.Is(err, holdfast.ErrClosed):
		code = "closed"
	}
	return answer{"ok": false, "error": code, "definite": definite, "message": err.Error()}
}
