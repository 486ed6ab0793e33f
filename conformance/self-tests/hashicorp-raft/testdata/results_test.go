package main

import (
	"errors"
	"math"
	"math/big"
	"testing"
	"time"
)

func TestResultContent(t *testing.T) {
	type ring struct {
		Next  *ring
		value int
	}
	ringOf := func(value int) *ring {
		r := &ring{value: value}
		r.Next = r
		return r
	}
	type response struct {
		error
		owner *ring
		Node  string `json:"-"`
	}
	now := time.Now()
	for name, c := range map[string]struct{ result, same, other any }{
		"errors":        {errors.New("a"), errors.New("a"), errors.New("b")},
		"cycles":        {ringOf(1), ringOf(1), ringOf(2)},
		"array keys":    {map[[1]int]int{{1}: 1}, map[[1]int]int{{1}: 1}, map[[1]int]int{{2}: 1}},
		"local fields":  {response{nil, ringOf(1), "n1"}, response{nil, ringOf(2), "n2"}, response{error: errors.New("a")}},
		"empty slices":  {[]byte{}, []byte(nil), []byte{0}},
		"binary text":   {"\xfe", "\xfe", "\xff"},
		"times":         {now, now.In(time.FixedZone("", 3600)), now.Add(1)},
		"large numbers": {big.NewInt(1 << 60), big.NewInt(1 << 60), big.NewInt(1<<60 + 1)},
		"NaN":           {math.NaN(), math.NaN(), 0.0},
		"channels":      {[]any{make(chan int), 1}, []any{make(chan int), 1}, []any{make(chan int), 2}},
	} {
		text := func(result any) string { return string(encodeJSON(resultContent(result))) }
		if text(c.result) != text(c.same) || text(c.result) == text(c.other) {
			t.Errorf("%s: %s must equal %s, but not %s", name, text(c.result), text(c.same), text(c.other))
		}
	}
}
