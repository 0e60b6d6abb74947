package holdfast

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// selfSigned returns a certificate for 127.0.0.1 and its key, as PEM.
func selfSigned(t *testing.T, name string) (certificate, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: name},
		NotAfter:     time.Now().Add(time.Hour),
		IPAddresses:  []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	must(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	encode := func(kind string, content []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}))
	}
	return encode("CERTIFICATE", der), encode("PRIVATE KEY", keyDER)
}

// replace swaps the file, as Kubernetes does.
func replace(t *testing.T, path, content string) {
	must(t, os.WriteFile(path+".new", []byte(content), 0o600))
	must(t, os.Rename(path+".new", path))
}

func written(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	replace(t, path, content)
	return path
}

func scriptWithFiles(t *testing.T, peer *scriptedPeer, files Files) script {
	log := make(testLog, 1000)
	client, err := NewWithFiles(Config{Endpoints: []string{peer.address}, TTL: longTTL, Timeout: longTTL, Logger: log.logger()}, files)
	must(t, err)
	beSlowToSuspect(client)
	if files.CA == "" { // The tests of TLS have sockets.
		client.link.dialer.connect = connectSimulated
	}
	t.Cleanup(func() { peer.takeOver(); client.Close() })
	return script{peer, client, log}
}

// reconnect breaks the connection, and returns the hello of the next one, which it accepts.
func (s script) reconnect() received {
	s.t.Helper()
	s.takeOver("hello", "keepAlive")
	s.disconnect()
	hello := await(s.t, s.requests)
	for hello.Op != "hello" {
		hello = await(s.t, s.requests)
	}
	hello.answer(fields{"peer": "p1", "level": levelMin, "cluster": "one"})
	s.expect("keepAlive").answer(nil)
	return hello
}

func TestEachConnectionHasTheLastValidTokenOfTheFile(t *testing.T) {
	simulate(t, func(t *testing.T) {
		path := written(t, "first\n")
		s := scriptWithFiles(t, newScriptedPeer(t), Files{Token: path})
		lease := s.lease("a", 1)
		expect := func(token string) { t.Helper(); equal(t, string(s.reconnect().AnyToken), `"`+token+`"`) }
		expect("first")
		replace(t, path, "second\n")
		expect("second")
		replace(t, path, "")
		expect("second")
		expect("second")
		s.log.expect(t, "is empty")
		must(t, os.Remove(path))
		expect("second")
		mentions(t, fmt.Errorf("%s", await(t, s.log)), "cannot be read") // so the same cause was logged once
		replace(t, path, "third")
		expect("third")
		s.client.SetToken("third")
		replace(t, path, "ignored")
		expect("third")
		must(t, lease.Context().Err())
	})
}

func TestARefusalOfATokenThatHasSinceBeenReplacedFailsNoCall(t *testing.T) {
	simulate(t, func(t *testing.T) {
		path := written(t, "old")
		s := scriptWithFiles(t, newScriptedPeer(t), Files{Token: path})
		s.takeOver("hello")
		acquiring := s.start(background, "a")
		hello := s.expect("hello")
		s.takeOver()
		replace(t, path, "new")
		hello.refuse("unauthorized")
		s.expect("acquire").answer(fields{"token": 1})
		s.granted(acquiring)
	})
}

func TestEachConnectionHasTheLastValidCertificatesOfTheFiles(t *testing.T) {
	t.Parallel()
	ca, serverKey := selfSigned(t, "peer")
	certificate, key := selfSigned(t, "first")
	files := Files{CA: written(t, ca), Certificate: written(t, certificate), Key: written(t, key)}
	server := written(t, ca+serverKey)
	s := scriptWithFiles(t, newScriptedPeerOn(t, tls.NewListener(listen(t, "127.0.0.1:0"), &tls.Config{
		ClientAuth: tls.RequireAnyClientCert,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			pair, err := tls.LoadX509KeyPair(server, server)
			return &pair, err
		},
	})), files)
	lease := s.lease("a", 1)
	subject := func() string {
		return s.reconnect().socket.(*tls.Conn).ConnectionState().PeerCertificates[0].Subject.CommonName
	}
	certificate, key = selfSigned(t, "second")
	replace(t, files.Certificate, certificate)
	equal(t, subject(), "first")
	s.log.expect(t, "does not match")
	replace(t, files.Key, key)
	equal(t, subject(), "second")

	renewed, serverKey := selfSigned(t, "renewed peer")
	replace(t, server, renewed+serverKey)
	replace(t, files.CA, ca+renewed)
	subject()
	replace(t, files.CA, ca+renewed[:100])
	subject()
	must(t, lease.Context().Err())
}

func TestFilesMayComeFromAnyEditorOrAPipe(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	for name, encode := range map[string]func(string) string{
		"plain":    func(text string) string { return text },
		"Windows":  func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") },
		"UTF-16LE": func(text string) string { return "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00" },
		"UTF-16BE": func(text string) string { return "\xfe\xff\x00" + strings.Join(strings.Split(text, ""), "\x00") },
	} {
		piped := func(t *testing.T, content string) string {
			reader, writer, err := os.Pipe()
			must(t, err)
			t.Cleanup(func() { reader.Close() })
			writer.WriteString(content)
			writer.Close()
			return fmt.Sprint("/dev/fd/", reader.Fd())
		}
		for _, store := range []func(*testing.T, string) string{written, piped} {
			t.Run(name, func(t *testing.T) {
				both := store(t, encode(key+"subject=client\n"+certificate))
				files := Files{Token: store(t, encode("secret\n")), CA: store(t, encode(certificate)), Certificate: both, Key: both}
				loaded, err := files.load(&logger{})
				must(t, err)
				equal(t, loaded.token.get(), "secret")
				equal(t, len(loaded.tlsConfig(nil).Certificates[0].Certificate), 1)
				equal(t, loaded.token.warned+loaded.roots.warned+loaded.certificate.warned, "")
			})
		}
	}
}

func TestABadFileIsNamedWithItsCauseButNotItsSecret(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	_, otherKey := selfSigned(t, "other")
	ca := written(t, certificate)
	for text, files := range map[string]Files{
		`"absent" cannot be read`: {Token: "absent"},
		"is a directory":          {Token: t.TempDir()},
		"is empty":                {Token: written(t, " \n")},
		"several lines":           {Token: written(t, "secret\nsecret\n")},
		"not valid UTF-8":         {Token: written(t, "secret\xff")},
		"nor UTF-16":              {Token: written(t, "\xff\xfea\x00\x00\xd8")},
		"more than 65536 bytes":   {Token: written(t, strings.Repeat("secret", 20_000))},
		"no PEM certificate":      {CA: written(t, key)},
		"incomplete or damaged":   {CA: written(t, certificate[:100]+"\n"+certificate)},
		"an invalid certificate":  {CA: written(t, strings.ReplaceAll(key, "PRIVATE KEY", "CERTIFICATE"))},
		"must be set together":    {CA: ca, Certificate: ca},
		"requires Files.CA":       {Certificate: ca, Key: written(t, key)},
		"does not match":          {CA: ca, Certificate: ca, Key: written(t, otherKey)},
		"an encrypted key":        {CA: ca, Certificate: ca, Key: written(t, strings.ReplaceAll(certificate, "CERTIFICATE", "ENCRYPTED PRIVATE KEY"))},
		"is PEM text":             {CA: ca, Certificate: ca, Key: key + "secret"},
	} {
		_, err := NewWithFiles(Config{Endpoints: []string{"127.0.0.1"}}, files)
		assertRefused(t, err, text)
		equal(t, strings.Contains(err.Error(), "secret"), false)
	}
	_, err := NewWithFiles(Config{Endpoints: []string{"127.0.0.1"}, Token: "one"}, Files{Token: written(t, "two")})
	assertRefused(t, err, "mutually exclusive")
}

func TestTheEnvironmentSuppliesWhatTheConfigurationOmits(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	set := func(variables ...string) {
		for _, name := range []string{"ENDPOINTS", "BEARER_TOKEN", "BEARER_TOKEN_FILE", "TLS_CA", "TLS_CERTIFICATE", "TLS_KEY"} {
			t.Setenv("HOLDFAST_"+name, "") // so that it is restored
			must(t, os.Unsetenv("HOLDFAST_"+name))
		}
		for _, variable := range append([]string{"ENDPOINTS= 127.0.0.1:1, ,127.0.0.1,", "TOKEN=17"}, variables...) {
			name, value, _ := strings.Cut(variable, "=")
			t.Setenv("HOLDFAST_"+name, value)
		}
	}
	describe := func(config Config) string {
		client, err := FromEnvironment(config)
		must(t, err)
		defer client.Close()
		described := fmt.Sprintf("%v %q", client.config.Endpoints, client.link.token.current())
		if used := client.link.dialer.files.tlsConfig(client.config.TLS); used != nil {
			described += fmt.Sprintf(" own CA: %v, certificates: %d", hasRoots(config.TLS) && used.RootCAs == config.TLS.RootCAs, len(used.Certificates))
		}
		return described
	}
	set()
	equal(t, describe(Config{}), `[127.0.0.1:1 127.0.0.1:7070] ""`)
	set("BEARER_TOKEN=plain\n")
	equal(t, describe(Config{Endpoints: []string{"127.0.0.1:2"}}), `[127.0.0.1:2] "plain"`)
	ca, keyFile := written(t, certificate), written(t, key)
	set("ENDPOINTS=127.0.0.1:1", "BEARER_TOKEN=plain", "BEARER_TOKEN_FILE="+written(t, "filed"), "TLS_CA="+ca, "TLS_CERTIFICATE="+ca, "TLS_KEY="+keyFile)
	equal(t, describe(Config{}), `[127.0.0.1:1] "filed" own CA: false, certificates: 1`)
	equal(t, describe(Config{Token: "own", TLS: &tls.Config{RootCAs: x509.NewCertPool()}}), `[127.0.0.1:1] "own" own CA: true, certificates: 1`)

	for text, variables := range map[string][]string{
		"HOLDFAST_ENDPOINTS is not set":           {"ENDPOINTS= ,"},
		"(in HOLDFAST_ENDPOINTS)":                 {"ENDPOINTS=http://127.0.0.1:1"},
		"HOLDFAST_BEARER_TOKEN has several lines": {"BEARER_TOKEN=a\nb"},
		"HOLDFAST_TLS_KEY must be set together":   {"TLS_CA=" + ca, "TLS_CERTIFICATE=" + ca},
		"HOLDFAST_TLS_CA is empty":                {"TLS_CA="},
		"HOLDFAST_TLS_KEY is empty":               {"TLS_KEY="},
		"requires HOLDFAST_TLS_CA":                {"TLS_CERTIFICATE=" + ca, "TLS_KEY=" + keyFile},
	} {
		set(variables...)
		_, err := FromEnvironment(Config{})
		assertRefused(t, err, text)
	}
}
