package holdfast

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"io"
	"math/big"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func pemOf(label string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}))
}

func derOf(text string) []byte {
	block, _ := pem.Decode([]byte(text))
	return block.Bytes
}

func assertChain(t *testing.T, certificates, key string, length int) {
	t.Helper()
	chain := written(t, certificates)
	loaded, err := Files{CA: chain, Certificate: chain, Key: written(t, key)}.load(&logger{})
	must(t, err)
	equal(t, len(loaded.certificate.get().Certificate), length)
}

func TestEveryLayoutOfPEMThatAPeerReadsIsRead(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	issuer, _ := selfSigned(t, "issuer")
	for _, lineEnd := range []string{`\n`, `\r\n`, "\r", "\r\n", " ", "", "\n    "} {
		text := `"` + strings.ReplaceAll(key+certificate+issuer, "\n", lineEnd) + `"`
		assertChain(t, text, text, 2)
		utf16 := "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"
		assertChain(t, utf16, utf16, 2)
	}
}

func TestEveryEncodingOfCertificatesThatAPeerReadsIsRead(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	issuer, _ := selfSigned(t, "issuer")
	both := slices.Concat(derOf(certificate), derOf(issuer))
	encode := func(value any) []byte {
		der, err := asn1.Marshal(value)
		must(t, err)
		return der
	}
	tagged := func(content []byte) asn1.RawValue {
		return asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: content}
	}
	emptySet := asn1.RawValue{Tag: asn1.TagSet, IsCompound: true}
	signed := encode([]any{1, emptySet, []any{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}}, tagged(both), emptySet})
	bundle := encode([]any{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}, tagged(signed)})
	for _, text := range []string{
		string(both), string(bundle), pemOf("PKCS7", bundle),
		pemOf("X509 CERTIFICATE", derOf(certificate)) + pemOf("TRUSTED CERTIFICATE", derOf(issuer)),
	} {
		assertChain(t, text, key, 2)
	}
}

func TestTraditionalKeysAreRead(t *testing.T) {
	certificate, key := selfSigned(t, "client")
	private, err := x509.ParsePKCS8PrivateKey(derOf(key))
	must(t, err)
	sec1, err := x509.MarshalECPrivateKey(private.(*ecdsa.PrivateKey))
	must(t, err)
	assertChain(t, certificate, pemOf("EC PARAMETERS", []byte{6, 0})+pemOf("EC PRIVATE KEY", sec1), 1)

	rsaKey, err := rsa.GenerateKey(rand.Reader, 1024)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, rsaKey.Public(), rsaKey)
	must(t, err)
	assertChain(t, pemOf("CERTIFICATE", der), pemOf("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(rsaKey)), 1)
}

func TestABlockThatIsCommentedOutIsIgnored(t *testing.T) {
	blocks, _ := newFile(&logger{}, "a file", "", 0).pemBlocks([]byte("# -----BEGIN OLD-----\n# AAAA\n# -----END OLD-----\n-----BEGIN NEW-----\nAAAA\n-----END NEW-----\n"), regexp.MustCompile(""))
	if len(blocks) != 1 || blocks[0].Type != "NEW" {
		t.Fatalf("read %v", blocks)
	}
}

func TestTheSharedPEMFilesMeanWhatTheyMeanToOpenSSL(t *testing.T) {
	folder := t.TempDir()
	cases, err := exec.Command("../pem-files/generate", folder).Output()
	must(t, err)
	filesOf := func(name string) Files {
		own := filepath.Join(folder, name, "own.pem")
		return Files{CA: filepath.Join(folder, name, "ca.pem"), Certificate: own, Key: own}
	}
	plain, err := filesOf("plain").load(&logger{})
	must(t, err)
	server := plain.tlsConfig(nil)
	server.ClientAuth, server.ClientCAs = tls.RequireAndVerifyClientCert, server.RootCAs
	listener := tls.NewListener(listen(t, "127.0.0.1:0"), server)
	defer listener.Close()
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			io.WriteString(socket, "accepted")
			socket.Close()
		}
	}()
	outcome := func(files Files, log *logger) string {
		loaded, err := files.load(log)
		if err != nil {
			return "unusable"
		}
		socket, err := tls.Dial("tcp", listener.Addr().String(), loaded.tlsConfig(nil))
		if err != nil {
			return "refused"
		}
		defer socket.Close()
		if answer, err := io.ReadAll(socket); err == nil {
			return string(answer)
		}
		return "refused"
	}
	for _, line := range strings.Split(strings.TrimSpace(string(cases)), "\n") {
		columns := strings.Split(line, "|")
		name, expected, warning := columns[0], columns[1], columns[3]
		t.Run(name, func(t *testing.T) {
			lines := make(testLog, 100)
			log := &logger{target: lines.logger()}
			equal(t, outcome(filesOf(name), log), expected)
			if warning != "" {
				lines.expect(t, warning)
			}
			log.flush()
			equal(t, len(lines), 0)
		})
	}
}
