package kit

// Single fields that Parley sees in another form. Libraries keep signatures and inner messages as bytes, of which the
// adversary could change only the bits.

import (
	"bytes"
	"reflect"
)

var fieldConversions = map[reflect.Type]map[string]func() *codec{}

// FieldAs is As for one field of the struct T. Call it before Serve.
func FieldAs[T, Field, Form any](name string, forth func(Field) Form, back func(Form) (Field, bool)) {
	owner := typeOf[T]()
	if fieldConversions[owner] == nil {
		fieldConversions[owner] = map[string]func() *codec{}
	}
	fieldConversions[owner][name] = func() *codec {
		if field, _ := owner.FieldByName(name); field.Type != typeOf[Field]() {
			unsupported("expected the type %v, found %v", typeOf[Field](), field.Type)
		}
		return convertedBy(forth, back)
	}
}

// Encoded says that a field of bytes is empty or has what Encode gives for a Form, such as a Claimed.
func Encoded[T, Form any](field string) {
	bytesAs[T](field, func(form *Form) ([]byte, error) { return Encode(*form), nil }, func(data []byte, form *Form) error {
		*form, _ = Decode[Form](data)
		return nil
	})
}

// Marshalled is Encoded for the library's own encoding, such as proto.Marshal and proto.Unmarshal. These get a *Form.
func Marshalled[T, Form, Any any](field string, marshal func(Any) ([]byte, error), unmarshal func([]byte, Any) error) {
	given := func(form *Form) Any {
		accepted, isAccepted := any(form).(Any)
		if !isAccepted {
			refuse("kit.Marshalled for %s: a %T is no %v", field, form, typeOf[Any]())
		}
		return accepted
	}
	bytesAs[T](field, func(form *Form) ([]byte, error) { return marshal(given(form)) },
		func(data []byte, form *Form) error { return unmarshal(data, given(form)) })
}

// The receiver must get the very bytes that were sent, since they may be signed or hashed.
func bytesAs[T, Form any](field string, marshal func(*Form) ([]byte, error), unmarshal func([]byte, *Form) error) {
	FieldAs[T](field, func(data []byte) *Form {
		if len(data) == 0 {
			return nil
		}
		form := new(Form)
		if unmarshal(data, form) == nil {
			if again, err := marshal(form); err == nil && bytes.Equal(again, data) {
				return form
			}
		}
		refuse("%v.%s has the bytes %.40x, which are not the encoding of a %v", typeOf[T](), field, data, typeOf[Form]())
		return nil
	}, func(form *Form) ([]byte, bool) {
		if form == nil {
			return nil, true
		}
		data, err := marshal(form)
		return data, err == nil && len(data) > 0
	})
}
