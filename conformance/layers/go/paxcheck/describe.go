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

func describeSegment(s *segment, request string, types gobTypes) (kind, text string) {
	var data []byte
	var end ending
	for _, next := range s.Parts {
		data, end = append(data, next.Data...), cmp.Or(next.End, end)
	}
	switch {
	case len(data) > 0:
		return describe(data, request, types)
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
func describe(data []byte, request string, types gobTypes) (kind, text string) {
	if values := types.read(data); len(values) > 0 {
		return describeGob(values)
	}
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
		words := withoutRepeats(wordsOf(string(body[:min(len(body), 4*maxTextBytes)]), 3))
		text += fmt.Sprintf("(%s)", strings.TrimSuffix(fmt.Sprintf("%d bytes: %s", len(body), strings.Join(words, " ")), ": "))
	}
	if request != "" {
		kind = cmp.Or(kind, request) + " reply"
	} else if kind == "" {
		kind = append(wordsOf(string(body[:min(len(body), maxTextBytes)]), 3), "bytes")[0]
	}
	return kind, shorten(strings.TrimSpace(text))
}

// describeGob takes the kind from the first value. In net/rpc, a header precedes each argument and reply.
func describeGob(values []gobValue) (kind, text string) {
	var texts []string
	for index := 0; index < len(values); index++ {
		value := values[index]
		name, shown := cmp.Or(value.typeName, "gob"), value.typeName+value.text
		if method := value.field(isNamed("ServiceMethod")); method != "" && index+1 < len(values) {
			index++
			if name = method; value.typeName == "Response" {
				name += " reply"
			}
			shown = name + " " + cmp.Or(value.field(isNamed("Error")), values[index].text)
		} else if code := value.field(namesKind); code != "" {
			name += " " + code
		}
		kind, texts = cmp.Or(kind, name), append(texts, shown)
	}
	return kind, shorten(strings.Join(texts, "; "))
}

func isNamed(wanted string) func(string) bool {
	return func(name string) bool { return name == wanted }
}

// field returns the first such field without quotes, or "".
func (v gobValue) field(isWanted func(name string) bool) string {
	for _, field := range v.fields {
		if isWanted(field[0]) && !strings.ContainsAny(field[1][:1], "{[") {
			return strings.Trim(field[1], `"`)
		}
	}
	return ""
}

func shorten(text string) string {
	if len(text) > maxTextBytes {
		return strings.ToValidUTF8(text[:maxTextBytes], "") + "..."
	}
	return text
}

func isText(data []byte) bool {
	return utf8.Valid(data) && !bytes.ContainsFunc(data, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) })
}

// wordsOf leaves out numbers, so that a kind does not vary with ballots or slots.
func wordsOf(text string, minLength int) (words []string) {
	isSeparator := func(r rune) bool {
		return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '_'
	}
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if word = strings.TrimLeft(strings.TrimRight(word, "."), "._0123456789"); len(word) >= minLength {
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

func namesKind(field string) bool {
	field = strings.ToLower(field)
	return strings.HasSuffix(field, "type") || slices.Contains([]string{"kind", "method", "op", "phase"}, field)
}

// namedKind finds a JSON field such as "type": "prepare" or "Kind": 2.
func namedKind(text []byte) string {
	pieces := strings.Split(string(text), `"`)
	for index := 1; index+1 < len(pieces); index += 2 {
		name := strings.ToLower(pieces[index])
		rest, isField := strings.CutPrefix(strings.TrimSpace(pieces[index+1]), ":")
		if !isField || !namesKind(name) {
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
