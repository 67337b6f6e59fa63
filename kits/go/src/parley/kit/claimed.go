package kit

import "reflect"

// Claimed is a struct with a signature that the library must verify itself. The adversary may name any Signer, but has
// only the keys of faulty processes.
type Claimed[T any] struct {
	Body   T
	Signer ID // as the message says
	Key    ID // with whose key it was made
}

// Claim signs in this node's name.
func Claim[T any](c *Context, body T) Claimed[T] { return Claimed[T]{body, c.ID, c.ID} }

// IsValid is for the library's callback that verifies. An adapter that called it earlier would hide a forgotten check.
func (c Claimed[T]) IsValid() bool { return c.Signer == c.Key }

// Verify is that callback, where a signature is the encoding of a Claimed.
func Verify[T any](signer ID, body T, signature []byte) bool {
	return string(signature) == string(Encode(Claimed[T]{body, signer, signer}))
}

// Parley sees the body with the further field posing_as, signed by the owner of the key.
func ofClaimed(t reflect.Type) *codec {
	body := codecOf(t.Field(0).Type)
	if declared[body.index]["kind"] != "struct" {
		unsupported("only a struct can be signed, not %v", t.Field(0).Type)
	}
	c := declare("signed", withField(body, "posing_as", codecOf(typeOf[*ID]())))
	c.name = "Signed_" + body.name
	return c.with(
		func(out []byte, v reflect.Value) []byte {
			signer, key := ID(v.Field(1).Uint()), ID(v.Field(2).Uint())
			var posingAs *ID
			if signer != key {
				posingAs = &signer
			}
			return append(append(append(body.encode(out, v.Field(0)), Encode(posingAs)...), Encode(key)...), 0)
		},
		func(in *reader, v reflect.Value) {
			body.decode(in, v.Field(0))
			posingAs, key := read[*ID](in), read[ID](in)
			if in.blob(); posingAs == nil {
				posingAs = &key
			} else if *posingAs == key {
				in.isImpossible = true // it could not be sent on as it came
			}
			v.Field(1).SetUint(uint64(*posingAs))
			v.Field(2).SetUint(uint64(key))
		})
}
