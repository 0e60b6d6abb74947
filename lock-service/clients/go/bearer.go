package holdfast

import "sync/atomic"

// A bearer has the token for new connections. An open connection keeps its token.
type bearer struct{ atomic.Pointer[bearerToken] }

type bearerToken struct {
	text string
	file *reloaded[string] // the source of text, if any
}

// current reads the token file, if there is one.
func (b *bearer) current() string {
	for {
		last := b.Load()
		if last.file == nil {
			return last.text
		}
		if text := last.file.get(); text == last.text || b.CompareAndSwap(last, &bearerToken{text, last.file}) {
			return text
		}
	}
}
