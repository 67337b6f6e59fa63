package kit

// Structs as a library declares them.

import (
	"reflect"
	"strings"
)

var (
	omitted = map[reflect.Type][]string{}
	levels  = map[reflect.Type]int{}
	entered = map[reflect.Type]int{} // of those with levels
)

// Omit leaves fields of the struct T out, such as a cache that its real encoding lacks. Call it before Serve.
func Omit[T any](fields ...string) { omitted[typeOf[T]()] = append(omitted[typeOf[T]()], fields...) }

// Nested lets the struct T contain itself, to so many levels in all. Call it before Serve.
func Nested[T any](most int) { levels[typeOf[T]()] = most }

func isProtobuf(t reflect.Type) bool { return t.Implements(typeOf[interface{ ProtoMessage() }]()) }

// A struct that embeds a message inherits its methods, but not its generator's private fields.
func isBookkeeping(owner reflect.Type, field reflect.StructField) bool {
	if !isProtobuf(reflect.PointerTo(owner)) {
		return false
	}
	switch field.Name {
	case "state", "sizeCache", "unknownFields", "weakFields", "extensionFields":
		for index := 0; index < owner.NumField(); index++ {
			if owner.Field(index).Anonymous {
				return false
			}
		}
		return true
	}
	if strings.HasPrefix(field.Name, "xxx_hidden_") {
		unsupported("%v has Protobuf's opaque API; convert it with kit.As", owner)
	}
	return strings.HasPrefix(field.Name, "XXX_")
}

// As Protobuf's decoders leave the field, so that the adversary sends nothing else.
func ofField(owner reflect.Type, field reflect.StructField) *codec {
	tag := field.Tag.Get("protobuf") + ","
	isOneof := strings.Contains(tag, ",oneof,") // so is a field that proto3 declares optional
	switch {
	case fieldConversions[owner][field.Name] != nil:
		return fieldConversions[owner][field.Name]()
	case field.Tag.Get("protobuf_oneof") != "":
		return ofOneof(owner, field.Type)
	case isOneof && !isProtobuf(reflect.PointerTo(owner)):
		return ofElement(field.Type)
	case field.Type == typeOf[[]byte]() && strings.Contains(tag, ",opt,") && (isOneof || !strings.Contains(tag, ",proto3,")):
		plain := codecOf(field.Type)
		return orNil(plain.alias().with(plain.encode, func(in *reader, v reflect.Value) {
			v.SetBytes(append([]byte{}, in.blob()...))
		}))
	}
	return ofPart(field.Type)
}

func travels(owner reflect.Type, field reflect.StructField) bool {
	for _, name := range omitted[owner] {
		if name == field.Name {
			return false
		}
	}
	isLock := hasAnyPrefix(field.Type.String(), "sync.Mutex", "sync.RWMutex", "sync.Once")
	return !isBookkeeping(owner, field) && !isLock && field.Name != "_"
}

// Also of a private one. REQUIRES: v is addressable.
func fieldOf(v reflect.Value, index int) reflect.Value {
	field := v.Field(index)
	if field.CanSet() {
		return field
	}
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func fieldsOf(t reflect.Type) (indexes []int, parts []*codec, names []string) {
	require := func(function, name string) {
		if field, exists := t.FieldByName(name); !exists || len(field.Index) > 1 {
			unsupported("%s names %s, which is no field of %v", function, name, t)
		}
	}
	for _, name := range omitted[t] {
		require("kit.Omit", name)
	}
	for name := range fieldConversions[t] {
		require("a conversion", name)
	}
	isTaken := map[string]bool{}
	for index := 0; index < t.NumField(); index++ {
		field, name := t.Field(index), snakeCase(t.Field(index).Name)
		if !travels(t, field) {
			continue
		}
		place = append(place, t.Name()+"."+field.Name)
		parts = append(parts, ofField(t, field))
		for isTaken[name] {
			name += "_"
		}
		indexes, names, isTaken[name], place = append(indexes, index), append(names, name), true, place[:len(place)-1]
	}
	return indexes, parts, names
}

func ofStruct(t reflect.Type) *codec {
	isOwn := t.PkgPath() == typeOf[ID]().PkgPath()
	if isOwn && strings.HasPrefix(t.Name(), "Claimed[") {
		return ofClaimed(t)
	}
	indexes, parts, names := fieldsOf(t)
	var c *codec
	var signature []byte
	if !isOwn || !strings.HasPrefix(t.Name(), "Signed[") {
		c = declare("struct", parts...).named(t.Name(), names)
	} else if c, signature = declare("signed", parts[0]), []byte{0}; declared[parts[0].index]["kind"] != "struct" {
		unsupported("only a struct can be signed, not %v", t.Field(0).Type)
	} else {
		c.name = "Signed_" + parts[0].name
	}
	return c.with(
		func(out []byte, v reflect.Value) []byte {
			v = addressable(v)
			for at, part := range parts {
				out = part.encode(out, fieldOf(v, indexes[at]))
			}
			return append(out, signature...)
		},
		func(in *reader, v reflect.Value) {
			for at, part := range parts {
				part.decode(in, fieldOf(v, indexes[at]))
			}
			if signature != nil {
				in.blob()
			}
		})
}

// Declares a struct with the encoding of base.
func renamed(base *codec, name string) *codec {
	c := declare("struct", base).named(name, []string{"body"})
	if given := declared[base.index]; given["kind"] == "struct" {
		declared[c.named(name, given["names"].([]string)).index]["parts"] = append([]int{}, given["parts"].([]int)...)
	}
	return c
}

func withField(base *codec, name string, last *codec) *codec {
	c := renamed(base, base.name)
	made := declared[c.index]
	made["names"], made["parts"] = append(made["names"].([]string), name), append(made["parts"].([]int), last.index)
	return c
}

// Each level is a type of its own for Parley, and so is every type on the way to it.
func ofLevel(t reflect.Type) *codec {
	if entered[t] == levels[t] {
		return declare("struct").named("TooDeep", nil).with(
			func([]byte, reflect.Value) []byte {
				refuse("a %v has more than the %d levels of kit.Nested", t, levels[t])
				return nil
			},
			func(in *reader, _ reflect.Value) { in.isImpossible = true })
	}
	outer := takeNestedCodecs()
	entered[t]++
	c := derive(t)
	entered[t]--
	takeNestedCodecs()
	for around, known := range outer {
		codecs[around] = known
	}
	return c
}

// Forgets the codecs that are unfinished or contain a level.
func takeNestedCodecs() map[reflect.Type]*codec {
	taken := map[reflect.Type]*codec{}
	for around, known := range codecs {
		if known == nil || known.isNested {
			taken[around] = known
			delete(codecs, around)
		}
	}
	return taken
}
