package kit

// Types that Parley sees in another form.

import (
	"encoding"
	"math"
	"math/big"
	"reflect"
	"time"
)

var conversions = map[reflect.Type]func() *codec{}

// As lets Parley see each T as a Form, such as a bit set as a list, or a vote with its signature as a Claimed. If back
// reports false, the message is dropped, as by a real decoder. Call it before Serve.
func As[T, Form any](forth func(T) Form, back func(Form) (T, bool)) {
	conversions[typeOf[T]()] = func() *codec { return convertedBy(forth, back) }
}

func convertedBy[T, Form any](forth func(T) Form, back func(Form) (T, bool)) *codec {
	return converted(func(v reflect.Value) Form {
		return forth(*addressable(v).Addr().Interface().(*T))
	}, func(form Form, v reflect.Value) (ok bool) {
		*v.Addr().Interface().(*T), ok = back(form)
		return ok
	})
}

func converted[Form any](forth func(reflect.Value) Form, back func(Form, reflect.Value) bool) *codec {
	inner := codecOf(typeOf[Form]())
	return inner.alias().with(
		func(out []byte, v reflect.Value) []byte {
			form := forth(v)
			return inner.encode(out, reflect.ValueOf(&form).Elem())
		},
		func(in *reader, v reflect.Value) {
			var form Form
			if inner.decode(in, reflect.ValueOf(&form).Elem()); in.failed || in.isImpossible || !back(form, v) {
				in.isImpossible = true
			}
		})
}

// Nil if t has no other form.
func ofConverted(t reflect.Type) *codec {
	switch {
	case conversions[t] != nil:
		return conversions[t]()
	case t.Kind() == reflect.Float32 || t.Kind() == reflect.Float64:
		return ofFloat()
	case t.Kind() != reflect.Struct:
		return nil
	case t.ConvertibleTo(typeOf[time.Time]()):
		return ofTime()
	case t.ConvertibleTo(typeOf[big.Int]()):
		return ofBigInt()
	}
	return ofOpaque(t)
}

func pointerTo[T any](v reflect.Value) *T { return (*T)(addressable(v).Addr().UnsafePointer()) }

// The zero time is none. The zone does not travel.
func ofTime() *codec {
	type Time struct {
		Seconds     int64
		Nanoseconds uint32
	}
	return converted(func(v reflect.Value) *Time {
		if at := pointerTo[time.Time](v); !at.IsZero() {
			return &Time{at.Unix(), uint32(at.Nanosecond())}
		}
		return nil
	}, func(form *Time, v reflect.Value) bool {
		if form == nil {
			return true
		}
		*pointerTo[time.Time](v) = time.Unix(form.Seconds, int64(form.Nanoseconds))
		return form.Nanoseconds < 1e9 && !pointerTo[time.Time](v).IsZero()
	})
}

func ofFloat() *codec {
	ordered := func(bits int64) int64 { return bits ^ bits>>63&math.MaxInt64 }
	return declare("float").with(
		func(out []byte, v reflect.Value) []byte {
			return append(out, Encode(ordered(int64(math.Float64bits(v.Float()))))...)
		},
		func(in *reader, v reflect.Value) {
			bits := uint64(ordered(read[int64](in)))
			v.SetFloat(math.Float64frombits(bits))
			in.isImpossible = in.isImpossible || math.Float64bits(v.Float()) != bits
		})
}

func ofBigInt() *codec {
	return declare("integer").with(
		func(out []byte, v reflect.Value) []byte {
			zigzag := new(big.Int).Lsh(pointerTo[big.Int](v), 1)
			if zigzag.Sign() < 0 {
				zigzag.Not(zigzag)
			}
			for ; zigzag.BitLen() > 7; zigzag.Rsh(zigzag, 7) {
				out = append(out, byte(zigzag.Bits()[0])|0x80)
			}
			return append(out, byte(zigzag.Uint64()))
		},
		func(in *reader, v reflect.Value) {
			number := pointerTo[big.Int](v)
			for shift, group := uint(0), byte(0x80); group >= 0x80; shift += 7 {
				group = in.take(1)[0]
				number.Or(number, new(big.Int).Lsh(big.NewInt(int64(group&0x7f)), shift))
			}
			if number.Bit(0) == 1 {
				number.Not(number)
			}
			number.Rsh(number, 1)
		})
}

type marshals interface {
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

// A struct that hides all its fields may depend on them being consistent. If it has its own bytes, those travel.
func ofOpaque(t reflect.Type) *codec {
	if t.NumField() == 0 || !reflect.PointerTo(t).Implements(typeOf[marshals]()) {
		return nil
	}
	for _, field := range reflect.VisibleFields(t) {
		if field.IsExported() {
			return nil
		}
	}
	return converted(func(v reflect.Value) *[]byte {
		if v.IsZero() {
			return nil
		}
		data, err := addressable(v).Addr().Interface().(marshals).MarshalBinary()
		if err != nil {
			refuse("cannot marshal a %v: %v", t, err)
		}
		return &data
	}, func(data *[]byte, v reflect.Value) bool {
		return data == nil || v.Addr().Interface().(marshals).UnmarshalBinary(*data) == nil
	})
}
