package holdfast

// A searchState is a state of the search. The zero value is none.
type searchState int

const (
	// No connection is in use. The client dials, and uses the first peer that welcomes it.
	stateConnecting searchState = iota + 1
	// The peer in use has only welcomed the client, so the other attempts stay open.
	stateUnproven
	// The peer in use serves.
	stateServing
	// An answer is overdue. The client probes the peer in use.
	stateProbing
	// The probe is overdue too. The client goes on probing, and dials other connections.
	stateSearching
	// The peer in use has sent the client away. The client dials other connections.
	stateDraining
)

// A searchSignal is what happens to the connection in use.
type searchSignal int

const (
	onMoved    searchSignal = iota // An attempt has become the connection in use.
	onServed                       // The peer has served.
	onTimeout                      // The time that the state allows for an answer has passed.
	onSentAway                     // The peer has sent the client away, or has served shortly after that.
	onIdle                         // No call, session or observer needs a peer.
	onLost                         // The connection has ended.
)

// transitions has a row for each state and a column for each signal. Zero keeps the state.
var transitions = [...][6]searchState{
	//                moved, served, timeout, sent away, idle, lost
	stateConnecting: {stateUnproven, 0, 0, 0, 0, 0},
	stateUnproven:   {stateUnproven, stateServing, stateProbing, stateDraining, stateServing, stateConnecting},
	stateServing:    {stateUnproven, 0, stateProbing, stateDraining, 0, stateConnecting},
	stateProbing:    {stateUnproven, stateServing, stateSearching, stateDraining, stateServing, stateConnecting},
	stateSearching:  {stateUnproven, stateServing, 0, stateDraining, stateServing, stateConnecting},
	stateDraining:   {stateUnproven, stateServing, stateSearching, 0, 0, stateConnecting},
}

// probes reports whether the client probes the peer in use.
func (s searchState) probes() bool { return s == stateProbing || s == stateSearching }

// dials reports whether the client dials, provided that it needs a peer.
func (s searchState) dials() bool {
	return s == stateConnecting || s == stateSearching || s == stateDraining
}
