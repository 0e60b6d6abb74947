package holdfast

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"slices"
)

var (
	serverAuthentication = asn1.ObjectIdentifier{1, 3, 6, 1, 5, 5, 7, 3, 1}
	anyPurpose           = asn1.ObjectIdentifier{2, 5, 29, 37, 0}
)

// A pemCertificate is rejected if its trust settings do not allow servers.
type pemCertificate struct {
	*x509.Certificate
	isRejected bool
}

// cutTrustSettings splits OpenSSL's TRUSTED CERTIFICATE, which may list the only trusted purposes
// and the rejected ones after the certificate.
func cutTrustSettings(der []byte) (certificate []byte, isRejected bool) {
	var first asn1.RawValue
	rest, err := asn1.Unmarshal(der, &first)
	if err != nil || len(rest) == 0 {
		return der, false
	}
	var settings struct {
		Trusted  []asn1.ObjectIdentifier `asn1:"optional"`
		Rejected []asn1.ObjectIdentifier `asn1:"optional,tag:0"`
	}
	hasServers := func(list []asn1.ObjectIdentifier) bool {
		return slices.ContainsFunc(list, serverAuthentication.Equal) || slices.ContainsFunc(list, anyPurpose.Equal)
	}
	_, err = asn1.Unmarshal(rest, &settings)
	return first.FullBytes, err != nil || hasServers(settings.Rejected) || settings.Trusted != nil && !hasServers(settings.Trusted)
}

// parseCertificates reads certificates in a row, or those of a PKCS #7 bundle (RFC 2315, section 9.1).
func parseCertificates(der []byte) ([]*x509.Certificate, error) {
	var bundle struct {
		Type   asn1.ObjectIdentifier
		Signed struct {
			Version          int
			Digests, Content asn1.RawValue
			Certificates     asn1.RawValue `asn1:"tag:0"`
		} `asn1:"explicit,tag:0"`
	}
	if _, err := asn1.Unmarshal(der, &bundle); err == nil {
		der = bundle.Signed.Certificates.Bytes
	}
	return x509.ParseCertificates(der)
}

// certificates fails if a CERTIFICATE block is damaged, which the standard library would skip.
func (f *file) certificates() ([]pemCertificate, error) {
	text, err := f.text()
	if err != nil {
		return nil, err
	}
	var all []pemCertificate
	blocks, warnings := f.pemBlocks(text, certificateLabel)
	if len(blocks) == 0 {
		blocks = []pem.Block{{Bytes: text}} // It may be DER.
	}
	for _, block := range blocks {
		isRejected := false
		if block.Type == "TRUSTED CERTIFICATE" {
			block.Bytes, isRejected = cutTrustSettings(block.Bytes)
		}
		found, err := parseCertificates(block.Bytes)
		if block.Type == "CERTIFICATE" && block.Bytes == nil {
			return nil, invalid("%s has an incomplete certificate", f.name)
		} else if block.Type == "CERTIFICATE" && err != nil {
			return nil, invalid("%s has an invalid certificate: %v", f.name, err)
		}
		for _, certificate := range found {
			all = append(all, pemCertificate{certificate, isRejected})
		}
	}
	if len(all) == 0 && len(warnings) > 0 {
		return nil, invalid("%s has no PEM certificate: %s", f.name, warnings[0])
	} else if len(all) == 0 {
		return nil, invalid("%s has no PEM certificate", f.name)
	}
	return all, nil
}

// authorities are the certificates at which a chain may end, and the CAs that it must not pass.
type authorities struct {
	trusted  *x509.CertPool
	rejected []*x509.Certificate
}

// roots applies the first settings of a repeated certificate, as OpenSSL does.
func (f *file) roots() (authorities, error) {
	certificates, err := f.certificates()
	roots, seen := authorities{trusted: x509.NewCertPool()}, map[string]bool{}
	for _, it := range certificates {
		switch {
		case seen[string(it.Raw)]:
		case it.isRejected:
			roots.rejected = append(roots.rejected, it.Certificate)
		default:
			roots.trusted.AddCert(it.Certificate)
		}
		seen[string(it.Raw)] = true
	}
	if err == nil && len(roots.rejected) == len(seen) {
		err = invalid("%s has no certificate whose trust settings allow TLS servers", f.name)
	}
	return roots, err
}

func (a authorities) applyTo(config *tls.Config) {
	config.RootCAs = a.trusted
	next := config.VerifyConnection
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if chains := state.VerifiedChains; len(chains) > 0 && !slices.ContainsFunc(chains, a.allow) {
			return fmt.Errorf("the CA file rejects an intermediate CA of the certificate %q", chains[0][0].Subject)
		}
		if next != nil {
			return next(state)
		}
		return nil
	}
}

// allow compares names and keys, because a CA may have several certificates.
func (a authorities) allow(chain []*x509.Certificate) bool {
	for i := 1; i < len(chain)-1; i++ {
		for _, ca := range a.rejected {
			if bytes.Equal(ca.RawSubject, chain[i].RawSubject) && bytes.Equal(ca.RawSubjectPublicKeyInfo, chain[i].RawSubjectPublicKeyInfo) {
				return false
			}
		}
	}
	return true
}

func keyPair(chainFile, keyFile *file) (none tls.Certificate, err error) {
	certificates, err := chainFile.certificates()
	if err != nil {
		return none, err
	}
	text, err := keyFile.text()
	if err != nil {
		return none, err
	}
	var chain, key []byte
	for _, certificate := range certificates {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
	}
	blocks, _ := keyFile.pemBlocks(text, keyLabel)
	for _, block := range blocks {
		if block.Bytes != nil {
			key = append(key, pem.EncodeToMemory(&block)...)
		}
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil { // A key that is disabled by indentation may precede the one that is meant.
		if strict, err := tls.X509KeyPair(chain, text); err == nil {
			return strict, nil
		}
	}
	switch {
	case err == nil:
		return pair, nil
	case bytes.Contains(text, []byte("ENCRYPTED")):
		return none, invalid("%s has an encrypted key; remove its password", keyFile.name)
	}
	return none, invalid("%s has no key for %s: %v", keyFile.name, chainFile.name, err)
}
