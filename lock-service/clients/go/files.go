package holdfast

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	tokenFileBytesMax = 64 << 10
	pemFileBytesMax   = 4 << 20
)

// Files are the paths of credentials for [NewWithFiles]. Each is optional.
//
// The client reads them again for each connection, so they can be renewed while it runs. If a file
// is then missing or invalid, it logs a warning and uses the last valid content. A path that is no
// regular file, such as a pipe, is read once.
type Files struct {
	// Token contains a bearer token, alone on one line.
	Token string
	// CA contains the certificates to trust, as PEM. It turns TLS on.
	CA string
	// Certificate and Key contain the client's certificate chain and its unencrypted key, as PEM.
	// They may be the same file.
	Certificate, Key string
}

func hasRoots(config *tls.Config) bool { return config != nil && config.RootCAs != nil }

func hasCertificate(config *tls.Config) bool {
	return config != nil && (len(config.Certificates) > 0 || config.GetClientCertificate != nil)
}

func (f Files) check(config *Config) error {
	switch {
	case f.Token != "" && config.Token != "":
		return invalid("Files.Token and Config.Token are mutually exclusive")
	case f.CA != "" && hasRoots(config.TLS):
		return invalid("Files.CA and Config.TLS.RootCAs are mutually exclusive")
	case (f.Certificate == "") != (f.Key == ""):
		return invalid("Files.Certificate and Files.Key must be set together")
	case f.Key != "" && hasCertificate(config.TLS):
		return invalid("Files.Certificate and a certificate in Config.TLS are mutually exclusive")
	case f.Key != "" && f.CA == "" && config.TLS == nil:
		return invalid("Files.Certificate requires Files.CA or Config.TLS")
	case strings.Contains(f.CA+f.Certificate+f.Key, "-----BEGIN"): // Other errors would quote the key.
		return invalid("the CA, the certificate and the key must be paths; one of them is PEM text")
	}
	return nil
}

// credentials are the contents of Files. A field is nil without its file.
type credentials struct {
	token       *reloaded[string]
	roots       *reloaded[*x509.CertPool]
	certificate *reloaded[tls.Certificate]
}

func (f Files) load(log *logger) (loaded credentials, err error) {
	var tokenErr, rootsErr, certificateErr error
	if f.Token != "" {
		token := newFile("the token file", f.Token, tokenFileBytesMax)
		loaded.token, tokenErr = newReloaded(log, token.token)
	}
	if f.CA != "" {
		loaded.roots, rootsErr = newReloaded(log, newFile("the CA file", f.CA, pemFileBytesMax).roots)
	}
	if f.Key != "" {
		chain := newFile("the certificate file", f.Certificate, pemFileBytesMax)
		key := chain
		if f.Key != f.Certificate {
			key = newFile("the key file", f.Key, pemFileBytesMax)
		}
		loaded.certificate, certificateErr = newReloaded(log, func() (tls.Certificate, error) { return keyPair(chain, key) })
	}
	return loaded, errors.Join(tokenErr, rootsErr, certificateErr)
}

// tlsConfig returns the configuration of one connection, or nil without TLS.
func (c credentials) tlsConfig(template *tls.Config) *tls.Config {
	config := template.Clone()
	if c.roots != nil {
		if config == nil {
			config = new(tls.Config)
		}
		config.RootCAs = c.roots.get()
	}
	if c.certificate != nil {
		config.Certificates = []tls.Certificate{c.certificate.get()}
	}
	return config
}

// A reloaded is the last valid result of load.
type reloaded[T any] struct {
	log  *logger
	load func() (T, error)

	mu     sync.Mutex
	value  T
	warned string // the cause of the current failure
}

func newReloaded[T any](log *logger, load func() (T, error)) (*reloaded[T], error) {
	value, err := load()
	return &reloaded[T]{log: log, load: load, value: value}, err
}

// get reads files, so its caller must hold no mutex that a lease needs.
func (r *reloaded[T]) get() T {
	r.mu.Lock()
	defer r.mu.Unlock()
	if value, err := r.load(); err == nil {
		r.value, r.warned = value, ""
	} else if err.Error() != r.warned {
		r.warned = err.Error()
		r.log.warn("cannot reload credentials; using the previous ones", "error", err)
	}
	return r.value
}

// A file is read by its path each time, because a renewal may replace it or a link to it.
type file struct {
	name     string // for messages
	path     string
	bytesMax int64
	isRead   bool
	once     []byte // the content of what cannot be read again
}

func newFile(kind, path string, bytesMax int64) *file {
	f := &file{name: fmt.Sprintf("%s %q", kind, path), path: path, bytesMax: bytesMax}
	if absolute, err := filepath.Abs(path); err == nil { // The program may change its directory.
		f.path = absolute
	}
	return f
}

// text returns the content as UTF-8, without a byte order mark.
func (f *file) text() ([]byte, error) {
	content, err := f.read()
	if pathErr := (*os.PathError)(nil); errors.As(err, &pathErr) {
		err = pathErr.Err
	}
	if err != nil {
		return nil, invalid("%s cannot be read: %v", f.name, err)
	}
	text, isValid := decode(content)
	if !isValid {
		return nil, invalid("%s is binary, or it is not valid UTF-8, nor UTF-16 with a byte order mark", f.name)
	}
	return text, nil
}

// decode converts from the encoding that the byte order mark names, which is UTF-8 without one.
func decode(content []byte) (text []byte, isValid bool) {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(content) >= 2 && len(content)%2 == 0 && order.Uint16(content) == 0xfeff {
			units := make([]uint16, len(content)/2-1)
			for i := range units {
				units[i] = order.Uint16(content[2*i+2:])
			}
			runes := utf16.Decode(units) // It replaces half a surrogate pair.
			return []byte(string(runes)), slices.Equal(utf16.Encode(runes), units)
		}
	}
	return bytes.TrimPrefix(content, []byte("\ufeff")), utf8.Valid(content)
}

func (f *file) read() ([]byte, error) {
	if f.once != nil {
		return f.once, nil
	}
	info, err := os.Stat(f.path)
	if err != nil {
		return nil, err
	}
	if f.isRead && !info.Mode().IsRegular() { // Opening a pipe could block for ever.
		return nil, errors.New("it is no longer a regular file")
	}
	opened, err := os.Open(f.path)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	content, err := io.ReadAll(io.LimitReader(opened, f.bytesMax+1))
	if err == nil && int64(len(content)) > f.bytesMax {
		err = fmt.Errorf("it has more than %d bytes", f.bytesMax)
	}
	if f.isRead = true; !info.Mode().IsRegular() {
		f.once = content
	}
	return content, err
}

func (f *file) token() (string, error) {
	text, err := f.text()
	if err != nil {
		return "", err
	}
	return parseToken(f.name, string(text))
}

// parseToken never quotes the token in an error.
func parseToken(source, text string) (string, error) {
	token := strings.TrimSpace(text)
	switch {
	case token == "":
		return "", invalid("%s is empty", source)
	case strings.ContainsFunc(token, unicode.IsControl):
		return "", invalid("%s has several lines or a control character; it must contain the token alone", source)
	}
	return token, checkText(source, token, 1, tokenBytesMax)
}
