package main

import (
	"errors"
	"math"
	"math/big"
	"testing"
	"time"
)

// These have the shapes that the generations of protobuf's compiler write.
type (
	oldMessage struct {
		Value         string
		XXX_sizecache int32
	}
	openMessage struct {
		Value         string
		unknownFields []byte
		sizeCache     int32
	}
	opaqueMessage struct {
		xxx_hidden_Value *string `protobuf:"bytes,1,opt,name=value"`
		sizeCache        int32
	}
	lazyMessage struct {
		xxx_hidden_Count      int32        `protobuf:"varint,1,opt,name=count"`
		xxx_hidden_Nested     *lazyMessage `protobuf:"bytes,2,opt,name=nested"`
		XXX_lazyUnmarshalInfo *[]byte
	}
)

func (*oldMessage) ProtoMessage()    {}
func (*openMessage) ProtoMessage()   {}
func (*opaqueMessage) ProtoMessage() {}
func (*lazyMessage) ProtoMessage()   {}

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
	type plain struct{ sizeCache int }
	a, b := "a", "b"
	now := time.Now()
	for name, c := range map[string]struct{ result, same, other any }{
		"errors":          {errors.New("a"), errors.New("a"), errors.New("b")},
		"cycles":          {ringOf(1), ringOf(1), ringOf(2)},
		"array keys":      {map[[1]int]int{{1}: 1}, map[[1]int]int{{1}: 1}, map[[1]int]int{{2}: 1}},
		"local fields":    {response{nil, ringOf(1), "n1"}, response{nil, ringOf(2), "n2"}, response{error: errors.New("a")}},
		"empty slices":    {[]byte{}, []byte(nil), []byte{0}},
		"binary text":     {"\xfe", "\xfe", "\xff"},
		"times":           {now, now.In(time.FixedZone("", 3600)), now.Add(1)},
		"large numbers":   {big.NewInt(1 << 60), big.NewInt(1 << 60), big.NewInt(1<<60 + 1)},
		"NaN":             {math.NaN(), math.NaN(), 0.0},
		"channels":        {[]any{make(chan int), 1}, []any{make(chan int), 1}, []any{make(chan int), 2}},
		"old messages":    {&oldMessage{a, 0}, &oldMessage{a, 3}, &oldMessage{b, 0}},
		"open messages":   {&openMessage{a, nil, 0}, &openMessage{a, nil, 3}, &openMessage{b, nil, 0}},
		"unknown fields":  {openMessage{a, nil, 0}, openMessage{a, nil, 3}, openMessage{a, []byte{8, 1}, 0}},
		"opaque messages": {&opaqueMessage{&a, 0}, &opaqueMessage{&a, 3}, &opaqueMessage{&b, 0}},
		"lazy messages":   {&lazyMessage{1, &lazyMessage{}, nil}, &lazyMessage{1, nil, &[]byte{18, 0}}, &lazyMessage{2, nil, nil}},
		"no message":      {plain{1}, plain{1}, plain{2}},
	} {
		text := func(result any) string { return string(encodeJSON(resultContent(result))) }
		if text(c.result) != text(c.same) || text(c.result) == text(c.other) {
			t.Errorf("%s: %s must equal %s, but not %s", name, text(c.result), text(c.same), text(c.other))
		}
	}
}
