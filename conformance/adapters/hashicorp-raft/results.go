package main

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"
)

// resultContent turns a result of Apply into JSON data that replicas can compare. Package json would
// drop errors and unexported fields and reject some maps, while package fmt would print addresses.
func resultContent(result any) any { return resultAncestors{}.content(reflect.ValueOf(result)) }

// resultAncestors holds the references that lead to a value, so that a cycle ends.
type resultAncestors map[resultReference]bool

type resultReference struct {
	address uintptr
	target  reflect.Type
}

func (a resultAncestors) content(value reflect.Value) any {
	switch value.Kind() {
	case reflect.Invalid, reflect.Chan, reflect.Func, reflect.Uintptr, reflect.UnsafePointer:
		return nil
	case reflect.Interface:
		return a.content(value.Elem())
	case reflect.Pointer, reflect.Map, reflect.Slice:
		self := resultReference{value.Pointer(), value.Type()}
		// Many encodings of snapshots do not tell empty from nil.
		if value.IsNil() || a[self] || (value.Kind() != reflect.Pointer && value.Len() == 0) {
			return nil
		}
		a[self] = true
		defer delete(a, self)
	}
	if text, hasText := resultText(value.Interface()); hasText {
		return text
	}
	switch value.Kind() {
	case reflect.Pointer:
		return a.content(value.Elem())
	case reflect.Struct:
		return a.fields(value)
	case reflect.Map:
		entries := Fields{}
		for key, entry := range value.Seq2() {
			entries[fmt.Sprint(a.content(key))] = a.content(entry)
		}
		return entries
	case reflect.Slice, reflect.Array:
		items := make([]any, value.Len())
		for index := range items {
			items[index] = a.content(value.Index(index))
		}
		return items
	default:
		return fmt.Sprint(value) // JSON has neither NaN nor exact 64-bit integers.
	}
}

func resultText(value any) (text string, hasText bool) {
	// A struct that embeds a nil error has a method Error, which panics. Its fields are used instead.
	defer func() { _ = recover() }()
	switch value := value.(type) {
	case error:
		return value.Error(), true
	case string:
		return fmt.Sprintf("%q", value), !utf8.ValidString(value)
	case []byte:
		return fmt.Sprintf("%q", value), true
	case time.Time:
		return value.UTC().Format(time.RFC3339Nano), true
	case encoding.TextMarshaler:
		encoded, err := value.MarshalText()
		return string(encoded), err == nil
	default:
		return "", false
	}
}

// protobufCaches are the fields of a message that depend on whether a replica has encoded or decoded it.
var protobufCaches = []string{"sizeCache", "XXX_sizecache", "XXX_lazyUnmarshalInfo"}

// isContent leaves out unexported pointers, which tend to lead to a replica's own storage or caches.
func isContent(owner reflect.Type, field reflect.StructField) bool {
	_, isMessage := reflect.PointerTo(owner).MethodByName("ProtoMessage")
	if field.Tag.Get("json") == "-" || (isMessage && slices.Contains(protobufCaches, field.Name)) {
		return false
	}
	// Protobuf's opaque API hides a message's fields. A lazy one stays nil until it is read.
	_, isLazy := owner.FieldByName("XXX_lazyUnmarshalInfo")
	return field.IsExported() || field.Type.Kind() != reflect.Pointer || (field.Tag.Get("protobuf") != "" && !isLazy)
}

func (a resultAncestors) fields(value reflect.Value) Fields {
	// Unexported fields can be read only through their address, which a copy has.
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	fields := Fields{}
	for index := range value.NumField() {
		if field := value.Type().Field(index); isContent(value.Type(), field) {
			fields[field.Name] = a.content(reflect.NewAt(field.Type, copied.Field(index).Addr().UnsafePointer()).Elem())
		}
	}
	return fields
}
