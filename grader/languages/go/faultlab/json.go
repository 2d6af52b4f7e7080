package faultlab

import (
	"encoding"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

var (
	// decoding follows the package encoding/json. Its legacy errors would take a second pass.
	decoding = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsonv1.ReportErrorsWithLegacySemantics(false))

	// strictEncoding writes strings as JavaScript does, and never changes one silently.
	strictEncoding = json.JoinOptions(decoding,
		json.FormatNilSliceAsNull(false), json.FormatNilMapAsNull(false),
		jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false), jsontext.AllowInvalidUTF8(false))
)

// Encode returns the JSON in which a value would travel. A nil slice or map becomes an empty one.
// It panics where JSON would lose something: an unexported field, or a string that is not UTF-8.
func Encode(value any) []byte {
	requireExportedFields(reflect.TypeOf(value))
	text, err := json.Marshal(value, strictEncoding)
	if err == nil {
		return text
	}
	if strings.Contains(err.Error(), "invalid UTF-8") {
		panic(fmt.Sprintf("a string is not UTF-8: cut text between runes, and keep other data in a []byte (%v)", err))
	}
	panic(fmt.Sprintf("a %T cannot be written as JSON: %v", value, err))
}

// Decode is the reverse of Encode, and stores the value in target, which is a pointer. It panics if
// the text does not fit. For a file that a crash may have torn, use encoding/json.
func Decode(text []byte, target any) {
	// JSON alone would keep stale fields of a reused target, and overwrite the arrays of its slices.
	if old := reflect.Indirect(reflect.ValueOf(target)); old.CanSet() && old.Kind() != reflect.Interface {
		old.SetZero()
	}
	if err := json.Unmarshal(text, target, decoding); err != nil {
		panic(fmt.Sprintf("the JSON %#.200q cannot be stored in a %T: %v", text, target, err))
	}
}

var checkedTypes []reflect.Type

// requireExportedFields refuses a type with a field, at any depth, that JSON would leave out.
func requireExportedFields(checked reflect.Type) {
	if checked == nil || slices.Contains(checkedTypes, checked) {
		return
	}
	checkedTypes = append(checkedTypes, checked)
	if encodesItself(checked) {
		return
	}
	switch checked.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		requireExportedFields(checked.Elem())
	case reflect.Struct:
		for field := range checked.Fields() {
			if field.Tag.Get("json") == "-" {
				continue
			}
			if !field.IsExported() && !field.Anonymous {
				panic(fmt.Sprintf("%s.%s would not be sent: begin its name with a capital letter, or tag it `json:\"-\"`",
					checked.Name(), field.Name))
			}
			requireExportedFields(field.Type)
		}
	}
}

func encodesItself(checked reflect.Type) bool {
	pointer := reflect.PointerTo(checked)
	return pointer.Implements(reflect.TypeFor[json.Marshaler]()) ||
		pointer.Implements(reflect.TypeFor[json.MarshalerTo]()) ||
		pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}
