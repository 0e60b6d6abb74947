package holdfast

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"math/big"
	"os/exec"
	"path/filepath"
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

func TestTheSharedPEMFilesMeanWhatTheyMeanToOpenSSLOrAreRefusedWithTheCause(t *testing.T) {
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
	outcome := func(loaded credentials) string {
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
		name, expected, cause := columns[0], columns[1], columns[2]
		t.Run(name, func(t *testing.T) {
			loaded, err := filesOf(name).load(&logger{})
			if cause != "" {
				assertRefused(t, err, cause)
				return
			}
			must(t, err)
			equal(t, outcome(loaded), expected)
		})
	}
}
