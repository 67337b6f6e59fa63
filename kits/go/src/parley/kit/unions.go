package kit

// Interfaces: messages, those of OneOf, and the oneof fields of Protobuf.

import (
	"encoding/binary"
	"reflect"
)

// Its codec encodes what an interface holds, and decodes into the interface.
type alternative struct {
	held  reflect.Type
	takes func(reflect.Value) bool
	*codec
}

func alternativeOf(t reflect.Type) alternative {
	target := t
	if t != nil && t.Kind() == reflect.Pointer {
		target = t.Elem()
	}
	if t == nil || target.Kind() != reflect.Struct {
		unsupported("a message or an alternative must be a struct or a pointer to one, not %v", t)
	}
	part := codecOf(target)
	takes := func(v reflect.Value) bool { return v.Type() == t && (t == target || !v.IsNil()) }
	return alternative{t, takes, part.alias().with(
		func(out []byte, v reflect.Value) []byte { return part.encode(out, addressable(reflect.Indirect(v))) },
		func(in *reader, v reflect.Value) {
			held := reflect.New(target)
			if part.decode(in, held.Elem()); t == target {
				held = held.Elem()
			}
			v.Set(held)
		})}
}

type kinds func() []alternative

// Kinds takes the place of a value in Protocol.Messages, for a library whose messages all have the type T. kindOf gives an
// index into names. Faults are aimed by kind, and findings name it. An altered message keeps the name of its original.
func Kinds[T any](kindOf func(T) int, names ...string) any {
	return kinds(func() (all []alternative) {
		plain := alternativeOf(typeOf[T]())
		for index, name := range append(names[:len(names):len(names)], "Other"+plain.name) {
			index := index
			takes := func(v reflect.Value) bool {
				return plain.takes(v) && (index == len(names) || kindOf(v.Interface().(T)) == index)
			}
			all = append(all, alternative{plain.held, takes, renamed(plain.codec, name).with(plain.encode, plain.decode)})
		}
		return all
	})
}

func alternativesOf(message any) []alternative {
	if split, isSplit := message.(kinds); isSplit {
		return split()
	}
	return []alternative{alternativeOf(reflect.TypeOf(message))}
}

func ofAlternatives(all []alternative) *codec {
	return declare("union", Map(all, func(one alternative) *codec { return one.codec })...).with(
		func(out []byte, v reflect.Value) []byte {
			for index, one := range all {
				if !v.IsNil() && one.takes(v.Elem()) {
					return one.encode(binary.AppendUvarint(out, uint64(index)), v.Elem())
				}
			}
			if sealed, isSealed := v.Interface().(envelope); isSealed {
				refuse("expected one of Protocol.%s, found %T", map[bool]string{false: "Requests", true: "Replies"}[sealed.isReply], sealed.body)
			}
			refuse("expected a value of one of the types %v, found %T",
				Map(all, func(one alternative) reflect.Type { return one.held }), v.Interface())
			return nil
		},
		func(in *reader, v reflect.Value) { all[in.below(len(all))].decode(in, v) })
}

// The generators list the wrappers of all oneof fields of a message, each in its own way.
func ofOneof(message, field reflect.Type) *codec {
	var wrappers []any
	example := reflect.New(message)
	if old, isOld := example.Interface().(interface{ XXX_OneofWrappers() []any }); isOld {
		wrappers = old.XXX_OneofWrappers()
	} else if method := example.MethodByName("ProtoReflect"); method.IsValid() {
		info := method.Call(nil)[0].MethodByName("Type").Call(nil)[0].Elem().Elem()
		wrappers = info.FieldByName("OneofWrappers").Interface().([]any)
	}
	types := unions[field]
	for _, wrapper := range wrappers {
		if t := reflect.TypeOf(wrapper); t.Implements(field) && len(unions[field]) == 0 {
			types = append(types, t)
		}
	}
	if len(types) == 0 {
		unsupported("list the types that %v may hold with kit.OneOf", field)
	}
	return orNil(ofAlternatives(Map(types, alternativeOf)))
}
