package holdfast

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The Java and Python clients have the same rules; ../pem-files has the cases of all three.
var (
	pemBegin         = regexp.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----`)
	pemComment       = regexp.MustCompile(`^\s*([#;%!*]|/[/*]|<!--|::|(--|(?i:rem))(\s|$))`)
	commentInBody    = regexp.MustCompile(`\n[ \t]*[#;]`)
	startOfValue     = regexp.MustCompile(`(^[\s,-]*|[=:]\s*|["'\x60]|\w>)$`)
	knownLabel       = regexp.MustCompile(`^((X509 |TRUSTED )?CERTIFICATE|PKCS7|.*PRIVATE KEY)$`)
	certificateLabel = regexp.MustCompile(`CERTIFICATE$|^PKCS7$`)
	keyLabel         = regexp.MustCompile(`PRIVATE KEY$`)
	headerOrLayout   = regexp.MustCompile(`(?m)^[\w-]+:.*$|[^A-Za-z0-9+/]`)
	plainText        = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "", "\u00a0", "")
	// A file that was copied out of JSON or an environment variable has its line ends escaped.
	unescapeLineEnds = strings.NewReplacer(`\r`, "\n", `\n`, "\n")
)

// A pemForm is how a block appears in its file.
type pemForm int

const (
	pemPlain    pemForm = iota // as OpenSSL reads it
	pemEmbedded                // indented, or in a value of JSON, YAML or a shell
	pemDoubtful                // after other text or with an unknown label, which may be meant to disable it
	pemCommented
)

type foundBlock struct {
	pem.Block
	line int
	form pemForm
}

// pemBlocks returns the blocks of one kind that are in use, and logs the warnings that are new. The
// Bytes of an incomplete block are nil.
func (f *file) pemBlocks(content []byte, kind *regexp.Regexp) (blocks []pem.Block, warnings []string) {
	found := slices.DeleteFunc(scanPEM(content), func(it foundBlock) bool { return !kind.MatchString(it.Type) })
	hasPlain := slices.ContainsFunc(found, func(it foundBlock) bool { return it.form == pemPlain })
	for _, it := range found {
		warn := func(text string) {
			warning := fmt.Sprintf("the %s in line %d %s", it.Type, it.line, text)
			if !slices.Contains(f.warned[kind], warning) && !slices.Contains(warnings, warning) {
				f.log.warn(warning, "file", f.path)
			}
			warnings = append(warnings, warning)
		}
		switch {
		case it.form == pemCommented:
			warn("is commented out, and is ignored")
			continue
		case it.form == pemDoubtful && hasPlain:
			warn("follows other text or has an unknown label, and is ignored")
			continue
		case it.form == pemDoubtful:
			warn("follows other text or has an unknown label, but is used")
		}
		blocks = append(blocks, it.Block)
	}
	f.warned[kind] = warnings
	return blocks, warnings
}

func scanPEM(content []byte) (found []foundBlock) {
	text := plainText.Replace(string(content))
	hasLines := strings.Contains(strings.TrimSpace(text), "\n")
	line, counted := 1, 0
	for _, at := range pemBegin.FindAllStringSubmatchIndex(text, -1) {
		line, counted = line+strings.Count(text[counted:at[0]], "\n"), at[0]
		block := pem.Block{Type: text[at[2]:at[3]]}
		body, rest, _ := strings.Cut(text[at[1]:], "-----")
		body = unescapeLineEnds.Replace(body)
		isComplete := strings.HasPrefix(rest, "END "+block.Type+"-----")
		der, err := base64.RawStdEncoding.DecodeString(headerOrLayout.ReplaceAllString(body, ""))
		if err == nil && len(der) > 0 && isComplete {
			block.Bytes = der
		}
		before := afterLast("\n", text[:at[0]])
		form := formOf(before, block.Type)
		if hasLines && pemComment.MatchString(before) || isComplete && commentInBody.MatchString(body) {
			form = pemCommented
		}
		found = append(found, foundBlock{block, line, form})
	}
	return found
}

func formOf(before, label string) pemForm {
	line := afterLast("\n", unescapeLineEnds.Replace(before))
	lead := afterLast("-----", line)
	switch {
	case pemComment.MatchString(line) || strings.HasSuffix(strings.TrimSpace(lead), "#"):
		return pemCommented
	case !startOfValue.MatchString(lead) || !knownLabel.MatchString(label):
		return pemDoubtful
	case before != "":
		return pemEmbedded
	}
	return pemPlain
}

func afterLast(separator, text string) string {
	if at := strings.LastIndex(text, separator); at >= 0 {
		return text[at+len(separator):]
	}
	return text
}
