package holdfast

import "sync"

// A bearer has the token for new connections. An open connection keeps its token.
type bearer struct {
	mu    sync.Mutex
	token string
	file  *reloaded[string] // the source of token, if any
}

func (b *bearer) set(token string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.token, b.file = token, nil
}

func (b *bearer) hasFile() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.file != nil
}

// last returns the token without reading the file.
func (b *bearer) last() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.token
}

// current reads the token file, if there is one.
func (b *bearer) current() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if file := b.file; file != nil {
		b.mu.Unlock()
		token := file.get()
		if b.mu.Lock(); b.file != nil {
			b.token = token
		}
	}
	return b.token
}
