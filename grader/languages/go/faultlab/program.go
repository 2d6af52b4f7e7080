package faultlab

import (
	"bytes"
	"encoding/json/jsontext"
	"reflect"
)

// Program is what the grader calls on a node. A given file of each lab fills it in.
type Program struct {
	// Inspect is called after each event, and must not block. It is nil if the node shows no state.
	Inspect func() any
	Methods Methods
}

// Methods are functions by the names under which the grader calls them. A function returns nothing,
// a result, or a result and whether there is one: if there is none, the grader gets null. Where the
// lab's contract lets a method block, each call has a goroutine of its own.
type Methods map[string]any

// call returns the JSON of the result, or nil if the method has none.
func (methods Methods) call(name string, texts []jsontext.Value) []byte {
	if methods[name] == nil {
		panic("the program of this node has no method " + name)
	}
	method := reflect.ValueOf(methods[name])
	args := make([]reflect.Value, method.Type().NumIn())
	for i := range args {
		arg := reflect.New(method.Type().In(i))
		Decode(texts[i], arg.Interface())
		args[i] = arg.Elem()
	}
	switch results := method.Call(args); {
	case len(results) == 0:
		return nil
	case len(results) == 2 && !results[1].Bool():
		return Encode(nil)
	default:
		return Encode(results[0].Interface())
	}
}

// reportStates sends the state after each event that has changed it.
func reportStates(inspect func() any) {
	var state, last any
	var lastText []byte
	for range inspections {
		if inspect == nil {
			continue
		}
		AtOnce("Inspect", func() { state = inspect() })
		// Comparing is much cheaper than encoding.
		if last != nil && state == last {
			continue
		}
		if last != nil || isFlat(reflect.TypeOf(state)) {
			last = state
		}
		if text := Encode(state); !bytes.Equal(text, lastText) {
			perform(effect{kind: "state", payload: text})
			lastText = text
		}
	}
}

// isFlat says whether == sees all that a value of this type holds.
func isFlat(state reflect.Type) bool {
	switch state.Kind() {
	case reflect.Struct:
		for field := range state.Fields() {
			if !isFlat(field.Type) {
				return false
			}
		}
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map, reflect.Interface:
		return false
	}
	return true
}
