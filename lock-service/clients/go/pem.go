package holdfast

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"regexp"
	"strings"
)

var (
	pemBegin = regexp.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----`)
	// A file that was copied out of JSON or an environment variable has its line ends escaped.
	unescapeLineEnds = strings.NewReplacer(`\r`, "", `\n`, "\n")
	headerOrLayout   = regexp.MustCompile(`(?m)^[\w-]+:.*$|[^A-Za-z0-9+/]`)
)

// pemBlocks reads PEM as a peer does, whatever its line ends and indentation. The Bytes of an
// incomplete block are nil.
func pemBlocks(content []byte) []pem.Block {
	var blocks []pem.Block
	text := string(content)
	for _, at := range pemBegin.FindAllStringSubmatchIndex(text, -1) {
		before := unescapeLineEnds.Replace(text[:at[0]])
		if strings.HasPrefix(strings.TrimSpace(before[strings.LastIndexAny(before, "\r\n")+1:]), "#") {
			continue // It is commented out.
		}
		block := pem.Block{Type: text[at[2]:at[3]]}
		body, rest, _ := strings.Cut(text[at[1]:], "-----")
		der, err := base64.RawStdEncoding.DecodeString(headerOrLayout.ReplaceAllString(unescapeLineEnds.Replace(body), ""))
		if err == nil && len(der) > 0 && strings.HasPrefix(rest, "END "+block.Type+"-----") {
			block.Bytes = der
		}
		blocks = append(blocks, block)
	}
	return blocks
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
func (f *file) certificates() ([]*x509.Certificate, error) {
	text, err := f.text()
	if err != nil {
		return nil, err
	}
	var all []*x509.Certificate
	blocks := pemBlocks(text)
	if len(blocks) == 0 {
		all, _ = parseCertificates(text) // It may be DER.
	}
	for _, block := range blocks {
		if !strings.HasSuffix(block.Type, "CERTIFICATE") && block.Type != "PKCS7" {
			continue
		}
		found, err := parseCertificates(block.Bytes)
		if block.Type == "CERTIFICATE" && block.Bytes == nil {
			return nil, invalid("%s has an incomplete certificate", f.name)
		} else if block.Type == "CERTIFICATE" && err != nil {
			return nil, invalid("%s has an invalid certificate: %v", f.name, err)
		}
		all = append(all, found...)
	}
	if len(all) == 0 {
		return nil, invalid("%s has no PEM certificate", f.name)
	}
	return all, nil
}

func (f *file) roots() (*x509.CertPool, error) {
	certificates, err := f.certificates()
	roots := x509.NewCertPool()
	for _, certificate := range certificates {
		roots.AddCert(certificate)
	}
	return roots, err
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
	for _, block := range pemBlocks(text) {
		if block.Bytes != nil {
			key = append(key, pem.EncodeToMemory(&block)...)
		}
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil { // A key that is commented out may precede the one that is meant.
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
