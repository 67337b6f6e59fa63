package kit

// Derives the schema and the encoding of a type by reflection.

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"sort"
	"strings"
	"unicode"
)

type object = map[string]any

type codec struct {
	index  int // in the schema
	name   string
	encode func([]byte, reflect.Value) []byte
	decode func(*reader, reflect.Value) // into a zero value

	isNested bool // it contains a level of a type that contains itself
}

const mostElements = 1 << 20

var (
	declared []object
	codecs   = map[reflect.Type]*codec{} // nil while its parts are derived
	unions   = map[reflect.Type][]reflect.Type{}
	place    []string // the fields that are being derived
)

func typeOf[T any]() reflect.Type { return reflect.TypeOf((*T)(nil)).Elem() }

func read[T any](in *reader) (value T) {
	codecOf(typeOf[T]()).decode(in, reflect.ValueOf(&value).Elem())
	return value
}

func load[T any](data []byte) T { return read[T](&reader{data: data}) }

func codecOf(t reflect.Type) *codec {
	c, isKnown := codecs[t]
	if !isKnown {
		codecs[t] = nil
		if levels[t] > 0 {
			c = ofLevel(t)
			c.isNested = true
		} else {
			c = derive(t)
		}
		codecs[t] = c
	} else if c == nil {
		unsupported("%v contains itself; give its struct a depth with kit.Nested", t)
	}
	return c
}

func unsupported(format string, arguments ...any) {
	refuse("%s", strings.Join(append(place, fmt.Sprintf(format, arguments...)), ": "))
}

func declare(kind string, parts ...*codec) *codec {
	indexes, isNested := []int{}, false
	for _, part := range parts {
		indexes, isNested = append(indexes, part.index), isNested || part.isNested
	}
	declared = append(declared, object{"kind": kind, "parts": indexes})
	return &codec{index: len(declared) - 1, isNested: isNested}
}

// For another type of Go that is the same for Parley.
func (c *codec) alias() *codec {
	copied := *c
	return &copied
}

func (c *codec) named(name string, names []string) *codec {
	c.name, _, _ = strings.Cut(name, "[")
	if c.name == "" {
		c.name = "Struct"
	}
	declared[c.index]["name"], declared[c.index]["names"] = c.name, append([]string{}, names...)
	return c
}

func (c *codec) with(encode func([]byte, reflect.Value) []byte, decode func(*reader, reflect.Value)) *codec {
	c.encode, c.decode = encode, decode
	return c
}

// LastBlockID becomes last_block_id, as experiments spell their keys.
func snakeCase(name string) string {
	var out []rune
	letters := []rune(name)
	for at, letter := range letters {
		beginsWord := at > 0 && unicode.IsUpper(letter) &&
			(!unicode.IsUpper(letters[at-1]) || at+2 < len(letters) && unicode.IsLower(letters[at+1]))
		if beginsWord {
			out = append(out, '_')
		}
		out = append(out, unicode.ToLower(letter))
	}
	return string(out)
}

func derive(t reflect.Type) *codec {
	if c := ofConverted(t); c != nil {
		return c
	}
	switch kind := t.Kind(); {
	case kind == reflect.Bool:
		return declare("bool").with(
			func(out []byte, v reflect.Value) []byte { return append(out, byte(bit(v.Bool()))) },
			func(in *reader, v reflect.Value) { v.SetBool(in.below(2) == 1) })
	case kind >= reflect.Int && kind <= reflect.Uint64:
		return ofNumber(t)
	case kind == reflect.String:
		return declare("str").with(
			func(out []byte, v reflect.Value) []byte { return appendBlob(out, []byte(v.String())) },
			func(in *reader, v reflect.Value) { v.SetString(string(in.blob())) })
	case kind == reflect.Slice && t.Elem() == typeOf[byte]():
		return declare("bytes").with(
			func(out []byte, v reflect.Value) []byte { return appendBlob(out, v.Bytes()) },
			func(in *reader, v reflect.Value) { v.SetBytes(append([]byte(nil), in.blob()...)) })
	case kind == reflect.Array && t.ConvertibleTo(typeOf[Digest]()):
		return declare("digest").with(
			func(out []byte, v reflect.Value) []byte { return append(out, addressable(v).Bytes()...) },
			func(in *reader, v reflect.Value) { copy(v.Bytes(), in.take(len(Digest{}))) })
	case kind == reflect.Array || kind == reflect.Slice:
		return ofSequence(t)
	case kind == reflect.Pointer:
		return orNil(ofTarget(t))
	case kind == reflect.Map:
		return ofMap(t)
	case kind == reflect.Struct:
		return ofStruct(t)
	case len(unions[t]) > 0:
		return ofAlternatives(Map(unions[t], alternativeOf))
	case kind == reflect.Interface:
		unsupported("list the types that %v may hold with kit.OneOf", t)
	}
	unsupported("the type %v is not supported; convert it with kit.As, or leave its field out with kit.Omit", t)
	return nil
}

func bit(value bool) uint64 {
	if value {
		return 1
	}
	return 0
}

func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

func ofNumber(t reflect.Type) *codec {
	kind, get, set := "nat", reflect.Value.Uint, reflect.Value.SetUint
	isSigned := t.Kind() <= reflect.Int64
	if isSigned {
		kind = "int"
		get = func(v reflect.Value) uint64 { return uint64(v.Int()) }
		set = func(v reflect.Value, number uint64) { v.SetInt(int64(number)) }
	}
	if enum, isEnum := reflect.New(t).Interface().(interface{ Names() []string }); isEnum {
		names := enum.Names()
		return declare("enum").named(t.Name(), names).with(
			func(out []byte, v reflect.Value) []byte {
				if get(v) >= uint64(len(names)) {
					refuse("%v has no name for the value %d", t, get(v))
				}
				return binary.AppendUvarint(out, get(v))
			},
			func(in *reader, v reflect.Value) { set(v, uint64(in.below(len(names)))) })
	}
	if t == typeOf[ID]() {
		kind = "id"
	} else if t.Bits() < 64 {
		kind += fmt.Sprint(t.Bits())
	}
	switch {
	case t.Bits() == 8:
		return declare(kind).with(
			func(out []byte, v reflect.Value) []byte { return append(out, byte(get(v))) },
			func(in *reader, v reflect.Value) { set(v, uint64(in.take(1)[0])) })
	case isSigned:
		return declare(kind).with(
			func(out []byte, v reflect.Value) []byte { return binary.AppendVarint(out, v.Int()) },
			func(in *reader, v reflect.Value) { zigzag := in.number(); set(v, zigzag>>1^-(zigzag&1)) })
	}
	return declare(kind).with(
		func(out []byte, v reflect.Value) []byte { return binary.AppendUvarint(out, v.Uint()) },
		func(in *reader, v reflect.Value) { v.SetUint(in.number()) })
}

func (c *codec) isEmpty() bool {
	return declared[c.index]["kind"] == "struct" && len(declared[c.index]["parts"].([]int)) == 0
}

func ofSequence(t reflect.Type) *codec {
	element, isSlice := ofElement(t.Elem()), t.Kind() == reflect.Slice
	spare := mostElements * int(bit(t.Elem().Size() == 0 || element.isEmpty())) // such elements take no bytes
	kind, parts := "list", []*codec{element}
	if !isSlice {
		for kind, parts = "tuple", nil; len(parts) < t.Len(); {
			parts = append(parts, element)
		}
	}
	return declare(kind, parts...).with(
		func(out []byte, v reflect.Value) []byte {
			if isSlice {
				out = binary.AppendUvarint(out, uint64(v.Len()))
			}
			for index := 0; index < v.Len(); index++ {
				out = element.encode(out, v.Index(index))
			}
			return out
		},
		func(in *reader, v reflect.Value) {
			if isSlice {
				if count := in.below(len(in.data) + spare); count > 0 {
					v.Set(reflect.MakeSlice(t, count, count))
				}
			}
			for index := 0; index < v.Len(); index++ {
				element.decode(in, v.Index(index))
			}
		})
}

// Of a pointer that is never nil.
func ofTarget(t reflect.Type) *codec {
	target := ofPart(t.Elem())
	return target.alias().with(
		func(out []byte, v reflect.Value) []byte {
			if v.IsNil() {
				v = reflect.New(t.Elem())
			}
			return target.encode(out, v.Elem())
		},
		func(in *reader, v reflect.Value) {
			v.Set(reflect.New(t.Elem()))
			target.decode(in, v.Elem())
		})
}

// Protobuf never decodes a nil within a list or map, so the adversary must not send one.
func ofElement(t reflect.Type) *codec {
	if t.Kind() == reflect.Pointer && isProtobuf(t) && conversions[t] == nil {
		return ofTarget(t)
	}
	return ofPart(t)
}

// A decoder leaves an interface nil if its part is absent. A whole message or output is never nil.
func ofPart(t reflect.Type) *codec {
	if len(unions[t]) > 0 && conversions[t] == nil {
		return orNil(codecOf(t))
	}
	return codecOf(t)
}

func orNil(present *codec) *codec {
	return declare("optional", present).with(
		func(out []byte, v reflect.Value) []byte {
			if v.IsNil() {
				return append(out, 0)
			}
			return present.encode(append(out, 1), v)
		},
		func(in *reader, v reflect.Value) {
			if in.below(2) == 1 {
				present.decode(in, v)
			}
		})
}

func ofMap(t reflect.Type) *codec {
	key, mapped := ofPart(t.Key()), ofElement(t.Elem())
	kind, parts := "map", []*codec{key, mapped}
	if t.Elem().Size() == 0 {
		kind, parts = "set", parts[:1]
	}
	return declare(kind, parts...).with(
		func(out []byte, v reflect.Value) []byte {
			var entries [][]byte
			for entry := v.MapRange(); entry.Next(); {
				entries = append(entries, mapped.encode(key.encode(nil, entry.Key()), entry.Value()))
			}
			sort.Slice(entries, func(a, b int) bool { return bytes.Compare(entries[a], entries[b]) < 0 })
			return append(binary.AppendUvarint(out, uint64(v.Len())), bytes.Join(entries, nil)...)
		},
		func(in *reader, v reflect.Value) {
			v.Set(reflect.MakeMap(t))
			for left := in.below(len(in.data) + 1); left > 0; left-- {
				k, m := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
				key.decode(in, k)
				mapped.decode(in, m)
				v.SetMapIndex(k, m)
			}
		})
}
