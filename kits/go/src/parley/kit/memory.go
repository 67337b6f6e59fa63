package kit

import (
	"encoding/binary"
	"math"
	"math/bits"
	"reflect"
	"sync"
	"time"
)

// A hash of 128 bits, which is not cryptographic.
type hasher struct{ low, high uint64 }

func (h hasher) word(word uint64) hasher {
	a, b := bits.Mul64(h.low^word^0x9e3779b97f4a7c15, 0xa0761d6478bd642f)
	c, d := bits.Mul64(h.high^word^0xc2b2ae3d27d4eb4f, 0xe7037ed1a0b428db)
	return hasher{(a ^ b) + bits.RotateLeft64(h.high, 23), (c ^ d) + bits.RotateLeft64(h.low, 41)}
}

func (h hasher) bytes(data []byte) hasher {
	for h = h.word(uint64(len(data))); len(data) >= 8; data = data[8:] {
		h = h.word(binary.LittleEndian.Uint64(data))
	}
	var rest [8]byte
	copy(rest[:], data)
	return h.word(binary.LittleEndian.Uint64(rest[:]))
}

func (h hasher) appendTo(out []byte) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(out, h.low), h.high)
}

// HashMemory is a fingerprint of all that root reaches, also through unexported fields. It leaves out values of the
// types of ignored, such as a logger. It cannot see the variables of closures and goroutines, what a channel holds,
// the order of a map, or whether two pointers to equal values are the same.
func HashMemory(root any, ignored ...any) Digest { return hashMemory(root, ignored, false) }

// HashMemoryInOrder also sees the order of each map, for a library that depends on it. It merges fewer states.
func HashMemoryInOrder(root any, ignored ...any) Digest { return hashMemory(root, ignored, true) }

func hashMemory(root any, ignored []any, isOrdered bool) (digest Digest) {
	w := memoryWalk{isOrdered: isOrdered, ignored: []reflect.Type{typeOf[*Context](), typeOf[*time.Location](), typeOf[sync.Pool]()}}
	for _, value := range ignored {
		w.ignored = append(w.ignored, reflect.TypeOf(value))
	}
	w.add(hasher{}, reflect.ValueOf(root)).appendTo(digest[:0])
	return digest
}

type reference struct {
	address uintptr
	to      reflect.Type
}

type memoryWalk struct {
	ignored   []reflect.Type
	path      []reference // to cut cycles
	visits    int
	isOrdered bool
}

func (w *memoryWalk) add(h hasher, v reflect.Value) hasher {
	if !v.IsValid() {
		return h.word(0)
	}
	t := v.Type()
	for _, ignored := range w.ignored {
		if t == ignored {
			return h
		}
	}
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		return h.word(bit(v.Bool()))
	case v.CanInt():
		return h.word(uint64(v.Int()))
	case v.CanUint():
		return h.word(v.Uint())
	case v.CanFloat():
		return h.word(math.Float64bits(v.Float()))
	case v.CanComplex():
		return h.word(math.Float64bits(real(v.Complex()))).word(math.Float64bits(imag(v.Complex())))
	case kind == reflect.String:
		return h.bytes([]byte(v.String()))
	case kind == reflect.Struct:
		for index, count := 0, v.NumField(); index < count; index++ {
			h = w.add(h, v.Field(index))
		}
		return h
	case kind == reflect.Array:
		return w.addElements(h, v)
	case v.IsNil():
		return h.word(0)
	case kind == reflect.UnsafePointer:
		refuse("HashMemory cannot follow an unsafe pointer, as in atomic.Pointer or sync.Map; ignore that type and pass its contents")
	case kind == reflect.Func:
		return h.word(1)
	case kind == reflect.Chan:
		return h.word(1 + uint64(v.Len()))
	case kind == reflect.Interface:
		return w.add(h.bytes([]byte(v.Elem().Type().String())), v.Elem())
	}
	return w.addTarget(h, v)
}

func (w *memoryWalk) addElements(h hasher, v reflect.Value) hasher {
	if (v.Kind() == reflect.Slice || v.CanAddr()) && v.Type().Elem().Kind() == reflect.Uint8 {
		return h.bytes(v.Bytes())
	}
	h = h.word(uint64(v.Len()))
	for index, count := 0, v.Len(); index < count; index++ {
		h = w.add(h, v.Index(index))
	}
	return h
}

// Of a pointer, slice or map.
func (w *memoryWalk) addTarget(h hasher, v reflect.Value) hasher {
	here := reference{v.Pointer(), v.Type()}
	for depth, above := range w.path {
		if above == here {
			return h.word(2 + uint64(depth))
		}
	}
	if w.visits++; w.visits > mostElements {
		refuse("HashMemory has followed a million pointers, lately a %v; ignore a type", v.Type())
	}
	h, w.path = h.word(1), append(w.path, here)
	switch v.Kind() {
	case reflect.Pointer:
		h = w.add(h, v.Elem())
	case reflect.Slice:
		h = w.addElements(h, v)
	default:
		var sum hasher
		for entry := v.MapRange(); entry.Next(); {
			one := w.add(w.add(hasher{}, entry.Key()), entry.Value()).word(0).word(0)
			sum = hasher{sum.low + one.low, sum.high + one.high}
			if w.isOrdered {
				sum = sum.word(0)
			}
		}
		h = h.word(sum.low).word(sum.high)
	}
	w.path = w.path[:len(w.path)-1]
	return h
}
