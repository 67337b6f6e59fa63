package kit

// Numbers, blobs and items of the interface (docs/hosted.md).

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"syscall"
)

const (
	callValidate  = 0
	callStart     = 2
	callMessage   = 3
	callMonitor   = 5
	callInvariant = 7
	callSteps     = 8
	callFallible  = 9
	callBounds    = 10
	callAlphabet  = 11
	callOperation = 12
	callMeasures  = 13

	flagRechecks    = 2
	flagExplains    = 4
	flagEndsWithNew = 8

	itemRead        = 0
	itemChoose      = 1
	itemClock       = 2
	itemWrite       = 4
	itemSend        = 5
	itemBroadcast   = 6
	itemSetTimer    = 7
	itemCancelTimer = 8
	itemPersist     = 9
	itemEmit        = 10
	itemDigest      = 11
	itemResult      = 12
	itemLog         = 13
	itemThrow       = 14
	itemRefuse      = 16
	itemState       = 17
	itemChecksums   = 18
	itemToss        = 19
	itemRan         = 22
	itemCompared    = 23
)

// After a failure, a reader gives zeros.
type reader struct {
	data   []byte
	failed bool

	isImpossible bool // the bytes are well formed, but stand for no value of the library
}

func (in *reader) number() uint64 {
	number, size := binary.Uvarint(in.data)
	if size <= 0 {
		*in = reader{failed: true}
		return 0
	}
	in.data = in.data[size:]
	return number
}

func (in *reader) below(bound int) int {
	if number := in.number(); number < uint64(bound) {
		return int(number)
	}
	*in = reader{failed: true}
	return 0
}

func (in *reader) take(size int) (taken []byte) {
	if size > len(in.data) {
		*in = reader{failed: true}
		return make([]byte, size)
	}
	taken, in.data = in.data[:size], in.data[size:]
	return taken
}

func (in *reader) blob() []byte { return in.take(in.below(len(in.data))) }

func (in *reader) blobs() [][]byte {
	all := make([][]byte, in.below(len(in.data)))
	for index := range all {
		all[index] = in.blob()
	}
	return all
}

func appendBlob(out, blob []byte) []byte {
	return append(binary.AppendUvarint(out, uint64(len(blob))), blob...)
}

type request struct {
	call, flags, number uint64
	config, input       []byte
	fields, answers     [][]byte
}

func requestOf(frame []byte) request {
	in := reader{data: frame}
	return request{in.number(), in.number(), in.number(), in.blob(), in.blob(), in.blobs(), in.blobs()}
}

type items struct {
	count uint64
	data  []byte
}

var reply items

func (r *items) add(kind byte, number, other uint64, blob []byte) {
	r.count++
	r.data = appendBlob(binary.AppendUvarint(binary.AppendUvarint(append(r.data, kind), number), other), blob)
}

func (r *items) send() { send(append(binary.AppendUvarint(nil, r.count), r.data...)) }

var hasGreeted bool

// No recover of a library can hide a refusal.
func refuse(format string, arguments ...any) {
	text := fmt.Sprintf(format, arguments...)
	if !hasGreeted {
		panic(text)
	}
	reply = items{}
	reply.add(itemRefuse, 0, 0, []byte(text))
	reply.send()
	os.Exit(2)
}

func send(frame []byte) {
	if _, err := os.Stdin.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(frame))), frame...)); err != nil {
		os.Exit(0)
	}
}

var received = make([]byte, 1<<16)

// Parley waits for the reply to each frame, so a read never takes the beginning of the next.
func receive() []byte {
	count, err := io.ReadAtLeast(os.Stdin, received, 4)
	frame := make([]byte, binary.LittleEndian.Uint32(received))
	if err == nil {
		_, err = io.ReadFull(os.Stdin, frame[copy(frame, received[4:count]):])
	}
	if err != nil {
		os.Exit(0)
	}
	return frame
}

func isStartedByParley() bool {
	_, err := syscall.Getsockname(0)
	return err == nil
}
