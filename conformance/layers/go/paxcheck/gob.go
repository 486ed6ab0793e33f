//go:build paxcheck

package paxcheck

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// Package gob decodes only into known types, but a stream describes its own. This file reads that
// description, so that a report can show values. The format is in package gob's documentation.

const (
	gobBool = iota + 1
	gobInt
	gobUint
	gobFloat
	gobBytes
	gobString
	gobComplex
	gobInterface
)

// A gobType is a struct, a map, a list, or else bytes from a type that encodes itself.
type gobType struct {
	name         string
	isStruct     bool
	fields       []gobField
	key, element int
}

type gobField struct {
	name   string
	typeID int
}

// gobTypes holds the types that a stream has defined so far.
type gobTypes map[int]gobType

// A gobValue is a value as text. A struct also has its type's name, and its fields as text.
type gobValue struct {
	typeName, text string
	fields         [][2]string
}

// read returns the values in the data, or none if that is not gob.
func (types gobTypes) read(data []byte) (values []gobValue) {
	defer func() {
		if recover() != nil {
			values = nil
		}
	}()
	for r := (&gobReader{slices.Clip(data), types}); len(r.data) > 0; {
		r.readCount()
		if id := r.readInt(); id < 0 {
			r.readDefinition(-id)
		} else {
			values = append(values, r.readOutermost(id))
		}
	}
	return values
}

// A gobReader panics if its data is malformed.
type gobReader struct {
	data  []byte
	types gobTypes
}

func (r *gobReader) take(count int) []byte {
	taken := r.data[:count]
	r.data = r.data[count:]
	return taken
}

func (r *gobReader) readUint() (number uint64) {
	first := r.take(1)[0]
	if first < 0x80 {
		return uint64(first)
	}
	for _, next := range r.take(-int(int8(first))) {
		number = number<<8 | uint64(next)
	}
	return number
}

func (r *gobReader) readInt() int {
	number := r.readUint()
	return int(number>>1) ^ -int(number&1)
}

func (r *gobReader) readFloat() float64 {
	return math.Float64frombits(bits.ReverseBytes64(r.readUint()))
}

// readCount reads a number of bytes or elements.
func (r *gobReader) readCount() int {
	count := r.readUint()
	if count > uint64(len(r.data)) {
		panic("too few bytes")
	}
	return int(count)
}

func (r *gobReader) readString() string { return string(r.take(r.readCount())) }

// readFields calls readField with the index of each field that is not zero.
func (r *gobReader) readFields(readField func(index int)) {
	for index, step := -1, r.readUint(); step != 0; step = r.readUint() {
		index += int(step)
		readField(index)
	}
}

// readNameAndID reads the head of a definition, or one of its fields.
func (r *gobReader) readNameAndID() (field gobField) {
	r.readFields(func(index int) {
		if index == 0 {
			field.name = r.readString()
		} else {
			field.typeID = r.readInt()
		}
	})
	return field
}

func (r *gobReader) readDefinition(id int) {
	const structKind, mapKind = 2, 3
	var defined gobType
	r.readFields(func(kind int) {
		defined.isStruct = kind == structKind
		r.readFields(func(index int) {
			switch {
			case index == 0:
				defined.name = r.readNameAndID().name
			case kind == structKind:
				for range r.readCount() {
					defined.fields = append(defined.fields, r.readNameAndID())
				}
			case kind == mapKind && index == 1:
				defined.key = r.readInt()
			case kind == mapKind || index == 1:
				defined.element = r.readInt()
			default:
				r.readInt() // an array's length
			}
		})
	})
	r.types[id] = defined
}

func (r *gobReader) readOutermost(id int) gobValue {
	if r.types[id].isStruct {
		return r.readStruct(r.types[id])
	} else if r.readUint() != 0 {
		panic("no single value")
	}
	return gobValue{text: r.readValue(id)}
}

func (r *gobReader) readStruct(of gobType) gobValue {
	texts := make([]string, len(of.fields))
	for index, field := range of.fields {
		switch field.typeID { // The stream leaves out zeros.
		case gobBool:
			texts[index] = "false"
		case gobInt, gobUint:
			texts[index] = "0"
		}
	}
	r.readFields(func(index int) { texts[index] = r.readValue(of.fields[index].typeID) })
	value, shown := gobValue{typeName: of.name}, []string{}
	for index, field := range of.fields {
		if texts[index] != "" {
			value.fields = append(value.fields, [2]string{field.name, texts[index]})
			shown = append(shown, field.name+":"+texts[index])
		}
	}
	value.text = "{" + strings.Join(shown, " ") + "}"
	return value
}

func (r *gobReader) readValue(id int) string {
	switch id {
	case gobBool:
		return strconv.FormatBool(r.readUint() != 0)
	case gobInt:
		return strconv.Itoa(r.readInt())
	case gobUint:
		return strconv.FormatUint(r.readUint(), 10)
	case gobFloat:
		return fmt.Sprint(r.readFloat())
	case gobComplex:
		return fmt.Sprint(complex(r.readFloat(), r.readFloat()))
	case gobString, gobBytes:
		return quoteIfText(r.take(r.readCount()))
	case gobInterface:
		return r.readInterface()
	}
	of, isDefined := r.types[id]
	switch {
	case !isDefined:
		panic("unknown type")
	case of.isStruct:
		return r.readStruct(of).text
	case of.element == 0:
		return r.readValue(gobBytes)
	}
	items := make([]string, r.readCount())
	for index := range items {
		if of.key != 0 {
			items[index] = r.readValue(of.key) + ":"
		}
		items[index] += r.readValue(of.element)
	}
	return "[" + strings.Join(items, " ") + "]"
}

func (r *gobReader) readInterface() string {
	if r.readString() == "" {
		return "nil"
	}
	id := r.readInt()
	for ; id < 0; id = r.readInt() {
		r.readDefinition(-id)
		r.readCount()
	}
	r.readCount()
	value := r.readOutermost(id)
	return value.typeName + value.text
}

func quoteIfText(data []byte) string {
	if !isText(data) {
		return fmt.Sprintf("(%d bytes)", len(data))
	}
	return strconv.Quote(string(data))
}
