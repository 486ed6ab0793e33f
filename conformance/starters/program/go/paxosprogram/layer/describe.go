//go:build paxcheck

package paxcheck

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const maxTextBytes = 240

func describeSegment(s *segment, request string) (kind, text string) {
	var data []byte
	var end ending
	for _, next := range s.Parts {
		data, end = append(data, next.Data...), cmp.Or(next.End, end)
	}
	switch {
	case len(data) > 0:
		return describe(data, request)
	case end != "":
		return "tcp-close", "(connection closed)"
	case s.To != nil:
		return "tcp-connect", "(connect)"
	case s.WantsAnswer:
		return "tcp-probe", "(keep-alive)"
	}
	return "tcp-ack", "(acknowledgement)"
}

// describe guesses a short kind for data, and makes it readable. Neither affects a verdict.
func describe(data []byte, request string) (kind, text string) {
	body := data
	if head, rest, found := bytes.Cut(data, []byte("\n")); found && bytes.Contains(head, []byte("HTTP/1.")) {
		if _, body, found = bytes.Cut(data, []byte("\r\n\r\n")); !found {
			body = rest
		}
		words := slices.DeleteFunc(strings.Fields(string(head)), func(word string) bool { return strings.HasPrefix(word, "HTTP/1.") })
		if text = strings.Join(words, " ") + " "; len(words) == 2 && strings.HasPrefix(words[1], "/") {
			kind = strings.Join(wordsOf(strings.Split(words[1], "?")[0], 2), "/")
		}
	}
	if isText(body) {
		text += strings.Join(strings.Fields(string(body)), " ")
		kind = cmp.Or(namedKind(body), kind)
	} else {
		words := wordsOf(string(body[:min(len(body), 4*maxTextBytes)]), 3)
		if index := slices.IndexFunc(words, isMethod); index >= 0 {
			kind = words[index]
			text += kind + " "
			words = slices.DeleteFunc(words, func(word string) bool { return word == kind || slices.Contains(rpcWords, word) })
		}
		words = withoutRepeats(words)
		text += fmt.Sprintf("(%s)", strings.TrimSuffix(fmt.Sprintf("%d bytes: %s", len(body), strings.Join(words, " ")), ": "))
	}
	if request != "" {
		if kind == request && strings.HasPrefix(text, kind) {
			text = kind + " reply" + text[len(kind):]
		}
		kind = cmp.Or(kind, request) + " reply"
	} else if kind == "" {
		kind = append(wordsOf(string(body[:min(len(body), maxTextBytes)]), 3), "bytes")[0]
	}
	if len(text) > maxTextBytes {
		text = strings.ToValidUTF8(text[:maxTextBytes], "") + "..."
	}
	return kind, strings.TrimSpace(text)
}

// rpcWords are in every call or reply of net/rpc.
var rpcWords = []string{"Request", "Response", "ServiceMethod", "Error"}

func isText(data []byte) bool {
	return utf8.Valid(data) && !bytes.ContainsFunc(data, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) })
}

// wordsOf leaves out numbers, so that a kind does not vary with ballots or slots.
func wordsOf(text string, minLength int) (words []string) {
	isSeparator := func(r rune) bool {
		return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '_'
	}
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if word = strings.TrimLeft(strings.Trim(word, "."), "0123456789"); len(word) >= minLength {
			words = append(words, word)
		}
	}
	return words
}

func withoutRepeats(words []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(words, func(word string) bool {
		isRepeat := seen[word]
		seen[word] = true
		return isRepeat
	})
}

// isMethod matches a name such as Paxos.Prepare.
func isMethod(word string) bool {
	service, method, found := strings.Cut(word, ".")
	return found && len(service) > 1 && len(method) > 1 && unicode.IsUpper(rune(method[0]))
}

// namedKind finds a JSON field such as "type": "prepare" or "Kind": 2.
func namedKind(text []byte) string {
	pieces := strings.Split(string(text), `"`)
	for index := 1; index+1 < len(pieces); index += 2 {
		name := strings.ToLower(pieces[index])
		rest, isField := strings.CutPrefix(strings.TrimSpace(pieces[index+1]), ":")
		if !isField || !strings.HasSuffix(name, "type") && !slices.Contains([]string{"kind", "method", "op", "phase"}, name) {
			continue
		}
		if code := strings.Trim(rest, " ,{}\n"); code != "" {
			return name + " " + code
		} else if index+2 < len(pieces) {
			return pieces[index+2]
		}
	}
	return ""
}
